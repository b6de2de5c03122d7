package io.natrium.auth.basic.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ReloadException;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restriction in the configuration is enforced, or the file is refused with its line. */
@Timeout(60)
@Tag("slow")
class WrittenRestrictionsTest {

  private static final String DENY = "permissions { publish { deny: \"admin.>\" } }";
  private static final String REFUSED = "-ERR 'Permissions Violation for Publish to \"admin.x\"'";

  @TempDir private Path folder;

  private Path write(String config) throws IOException {
    return Files.writeString(folder.resolve("server.conf"), TestServers.LISTEN + config);
  }

  private static String publish(RawClient client, String subject) throws IOException {
    client.sendLines("PUB " + subject + " 0", "");
    return client.settle();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          user: app, password: p | "user":"app","pass":"p"
          token: p               | "auth_token":"p"
          """)
  void shouldEnforcePermissionsBesideASingleLogin(String login, String shown) throws Exception {
    String restricted = "authorization { " + login + ", " + DENY + " }";
    try (NatsServer server = TestServers.start(write("authorization { " + login + " }"));
        RawClient client = RawClient.greeted(server)) {
      client.sendLines("CONNECT {\"verbose\":false," + shown + "}");
      assertEquals("", publish(client, "admin.x"));
      write(restricted);
      server.reload();
      assertEquals(REFUSED, publish(client, "admin.x"));
      assertEquals("", publish(client, "orders.new"));
    }
    assertTrue(TestServers.check(restricted).advice().toString().contains("Safer than"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          permissions { publish { allow: [] } }                            | empty allow list
          permissions { publish: [] }                                      | empty allow list
          permissions { subscribe: [], allow_responses: true }             | empty allow list
          allowed_connection_types: []                                     | would allow all
          permissions { publish { deny: [“admin.>”] } }                    | U+201C
          permissions { publish { deny: ‘admin.>’ } }                      | U+2018
          permissions { publish { deny: "admin.“reset”.>" } }              | U+201C
          permissions { subscribe { deny: "admin.>\u200b" } }              | U+200B
          permissions { subscribe { deny: ["a", "ad\u00admin.>"] } }       | U+00AD
          permissions { subscribe { deny: "admin.>\u00a0workers" } }       | U+00A0
          permissions { subscribe { deny: "a.>, b.>" } }                   | as a list
          permissions { publish { deny: "a.*,b" } }                        | as a list
          permissions { publish { deny: "admin.>", deny: "x" } }           | deny rule admin.>
          permissions { publish { deny: "admin.>", Deny: "x" } }           | another spelling
          permissions { pub { deny: "admin.>" }, publish: "x" }            | another spelling
          permissions { publish: "x" }, permissions { subscribe: "x" }     | allow list for publish
          """)
  void shouldRefuseAnAmbiguousRuleOfAUser(String rule, String said) throws Exception {
    assertRefused("authorization { users: [{ user: app, password: p, " + rule + " }] }", said);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          authorization { password: p }                                           | add its user
          authorization { token: "" }                                             | token is empty
          authorization { proxy_required: true }                                  | for nobody
          authorization { permissions { publish: "x" } }                          | for nobody
          authorization { permissions { publish: "x" } }, accounts { A { users: [{ user: a }] } } | for nobody
          authorization { token: t }, authorization { timeout: 2 }                | drop the login
          accounts { A { exports: [{ stream: "x", accounts: [] }] } }             | would allow all
          tls { pinned_certs: [] }                                                | would allow all
          verified_sender: [{ subjects: [“orders.>”] }]                           | U+201C
          """)
  void shouldRefuseARestrictionWithoutEffect(String config, String said) throws Exception {
    assertRefused(config, said);
  }

  private void assertRefused(String config, String said) throws IOException {
    Path file = write("authorization { user: app, password: p, " + DENY + " }");
    try (NatsServer server = TestServers.start(file);
        RawClient client = RawClient.login(server, "app", "p")) {
      write(config);
      for (Exception refusal :
          List.of(
              assertThrows(ReloadException.class, server::reload),
              assertThrows(RuntimeException.class, () -> TestServers.start(file).close()),
              assertThrows(
                  RuntimeException.class,
                  () -> TestServers.withPlugins(NatsServer.builder().configFile(file)).test()))) {
        String message = refusal.getMessage();
        assertTrue(message.contains("server.conf:2:") && message.contains(said), message);
      }
      assertEquals(REFUSED, publish(client, "admin.x"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "permissions { publish: [], allow_responses: true }",
        "permissions { publish { deny: [] } }",
        "permissions { publish { allow: [], deny: \">\" } }",
        "permissions { publish { deny: [\"l’eau.>\", \"Zürich.*\", \"\u2764\ufe0f.>\"] } }",
        "permissions { subscribe { deny: \"\u0645\u06cc\u200c\u0631\u0648\u0645 workers\" } }",
        "permissions { publish { deny: a, deny: [a, b] } }",
        "permissions { publish: a, publish: b }"
      })
  void shouldAcceptARuleWithOneMeaning(String rule) {
    String config = "authorization { users: [{ user: app, password: p, " + rule + " }] }";
    assertEquals(List.of(), TestServers.check(config).advice());
  }

  @Test
  void shouldLetALaterBlockReplaceTheLogin() throws Exception {
    String config = "authorization { token: t }\nauthorization { user: app, password: p }";
    try (NatsServer server = TestServers.start(config);
        RawClient client = RawClient.login(server, "app", "p")) {
      assertEquals("", publish(client, "admin.x"));
    }
  }
}
