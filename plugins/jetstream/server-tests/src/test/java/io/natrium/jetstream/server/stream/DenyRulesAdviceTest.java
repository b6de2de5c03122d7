package io.natrium.jetstream.server.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a test of the configuration says about deny rules that hold for stored messages. */
@Tag("slow")
class DenyRulesAdviceTest {

  private static final String USERS = "users: [{ user: a, password: p,\n permissions: { %s } }]";
  private static final String DENYING = USERS.formatted("subscribe: { deny: x }");

  @TempDir Path directory;

  private static List<String> advice(String config) {
    return NatsServer.builder()
        .configText(config)
        .plugin("auth-basic", new BasicAuthPlugin())
        .plugin("jetstream", new JetStreamPlugin())
        .test()
        .advice()
        .stream()
        .filter(line -> line.contains("check_subscribe_denies: false"))
        .toList();
  }

  private String withStreams(String rest) {
    return "jetstream { store_dir: '%s' }\n%s".formatted(directory, rest);
  }

  @Test
  void shouldNameTheLineOfEachRule() {
    for (String users : List.of("authorization { %s }", "accounts { A { %s } }")) {
      List<String> advice = advice(withStreams(users.formatted(DENYING)));

      assertEquals(1, advice.size(), advice::toString);
      assertTrue(advice.get(0).matches(".*\\b3:\\d+: Safer than nats-server: .*"), advice.get(0));
    }
  }

  @Test
  void shouldSayNothingOfAFileThatItDoesNotAffect() {
    String checked = "accounts { A { jetstream { check_subscribe_permissions: true }, %s } }";
    for (String config :
        List.of(
            "authorization { " + DENYING + " }",
            withStreams("check_subscribe_denies: true\nauthorization { " + DENYING + " }"),
            withStreams(checked.formatted(DENYING)),
            withStreams("authorization { " + USERS.formatted("subscribe: x") + " }"),
            withStreams("authorization { " + USERS.formatted("publish: { deny: x }") + " }"))) {
      assertEquals(List.of(), advice(config), config);
    }
  }
}
