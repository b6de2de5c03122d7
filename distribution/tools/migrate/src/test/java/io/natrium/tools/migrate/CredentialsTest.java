package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class CredentialsTest {
  private static final String SECRET = "s3cr@t+é";

  @TempDir private Path folder;

  private static Run run(Map<String, String> environment, String... arguments) {
    Run run = Run.of(List.of(arguments), environment, line -> {});
    assertFalse(run.output().contains("s3cr"), run.output());
    return run;
  }

  @Test
  void passwordsTokensAndContextsWorkAndAreKeptNowhere() throws IOException {
    try (Side origin =
            new Side(folder.resolve("a"), "authorization { user: u, password: '" + SECRET + "' }");
        Side target = new Side(folder.resolve("b"), "authorization { token: '" + SECRET + "' }")) {
      origin.stream("S", "'storage':'memory'");
      String from = "--from=nats://u:s3cr%40t+%C3%A9@" + origin.address();
      run(Map.of("NATRIUM_TO_TOKEN", SECRET), "copy", from, "--to", target.address()).expect(0);
      Files.writeString(
          Files.createDirectories(folder.resolve("nats/context")).resolve("new.json"),
          "\uFEFF{\"url\":\"%s\",\r\n\"token\":\"env://T\",\"tls_first\":false}"
              .formatted(target.address()));
      run(
              Map.of("XDG_CONFIG_HOME", folder.toString(), "T", SECRET),
              "status",
              from,
              "--to-context",
              "new")
          .expect(0, "on standby");
      run(Map.of(), "status", from, "--to", "s3cr@" + target.address())
          .expect(1, "Authorization Violation");
      String data =
          target
              .api("STREAM.MSG.GET.NATRIUM_MIGRATION", "{'seq':1,'next_by_subj':'>'}")
              .object("message")
              .text("data");
      assertFalse(new String(Base64.getDecoder().decode(data), UTF_8).contains("s3cr"));
    }
  }

  @Test
  void refusesAPasswordFileThatIsNotUtf8() throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "grün", ISO_8859_1);
    try (Side side = new Side(folder.resolve("a"), "")) {
      run(
              Map.of(),
              "status",
              "--to=" + side.address(),
              "--to-user=u",
              "--to-password=file://" + password)
          .expect(1, "--to-password: line 1 is not valid UTF-8");
    }
  }

  @Test
  void followReadsARenewedPassword() throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "old");
    String login = "authorization { user: u, password: %s }";
    try (Side origin = new Side(folder.resolve("a"), login.formatted("old"));
        Side target = new Side(folder.resolve("b"), "")) {
      origin.stream("S", "'storage':'file'");
      String flags = " --timeout 50ms --from-user u --from-password file://" + password;
      try (Following following = new Following(origin.address(), target, flags)) {
        following.awaitCurrent();
        origin.reconfigure("password: old", "password: new");
        following.awaitLine("Authorization Violation");
        Files.writeString(password, "new");
        origin.fill("S", 1);
        following.awaitCurrent();
      }
      assertEquals(1, target.state("S", "messages"));
    }
  }

  @Test
  void errorsNameTheFlagAndNotItsValue() {
    Map<String, String> sides = Map.of("NATRIUM_FROM_URL", "a", "NATRIUM_TO_URL", "b");
    run(sides, "copy", "--from", "ws://u:" + SECRET + "@a").expect(1, "--from: expected nats://");
    run(sides, "copy", "--to-creds", SECRET).expect(1, "--to-creds: there is no such file");
    run(sides, "copy", "--to-pasword=" + SECRET).expect(2, "no flag --to-pasword");
    run(sides, "copy", SECRET).expect(2, "not a flag");
    run(sides, "copy", "--rate", "fast").expect(2, "--rate must be");
    run(sides, "copy", "--timeout", "soon").expect(2, "--timeout must be");
    run(sides, "abort", "--verify").expect(2, "abort has no flag");
    run(Map.of(), "copy", "--from", "a").expect(2, "--to is missing");
    run(Map.of()).expect(2, "usage:");
  }
}
