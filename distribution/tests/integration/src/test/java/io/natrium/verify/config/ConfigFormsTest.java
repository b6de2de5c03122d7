package io.natrium.verify.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.auth.jwt.JwtAuthPlugin;
import io.natrium.cluster.ClusterPlugin;
import io.natrium.gateway.GatewayPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.store.JournalProvider;
import io.natrium.tcp.TcpPlugin;
import io.natrium.websocket.WebsocketPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@code -t} with the verdicts that {@code record_config_forms.py} has recorded. */
@Tag("slow")
class ConfigFormsTest {

  private static final Path FOLDER = Path.of("src/test/resources/config").toAbsolutePath();
  private static final Path CERTIFICATES =
      Path.of("../testkit/src/main/resources/tls").toAbsolutePath();

  /** What nats-server finds only when it starts, and the bound on routes. */
  private static final Pattern CANNOT_START =
      Pattern.compile(
          "(port|listen|https?) value is too big|port \\d+ is out of range"
              + "|TLS cert and key required for HTTPS|requires TLS verify"
              + "|pool_size value is too big|connections to each server");

  private static final String NO_CYCLE =
      """
      accounts {
        A { exports [ { service: * } ], imports [ { service { subject: help, account: B } } ] }
        B { exports [ { service: help } ], imports [ { service { subject: other, account: C } } ] }
        C { exports [ { service: * } ], imports [ { service { subject: *, account: A } } ] }
      }
      """;

  private static final String CYCLE =
      """
      accounts {
        A { exports [ { stream: * } ], imports [ { stream { subject: other, account: B } } ] }
        B { exports [ { stream: other } ], imports [ { stream { subject: other, account: C } } ] }
        C { exports [ { stream: * } ], imports [ { stream { subject: *, account: A } } ] }
      }
      """;

  @TempDir Path scratch;

  @Test
  void shouldTakeASampleOfTheFormsThatTheReferenceTakes() throws IOException {
    List<String> configs = validForms();
    Collections.shuffle(configs, new Random(1));
    assertEquals(List.of(), refused(configs.subList(0, 100)));
  }

  @Test
  @Tag("long")
  void shouldTakeEveryFormThatTheReferenceTakes() throws IOException {
    assertEquals(List.of(), refused(validForms()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster { name: c, port: -1, authorization { timeout: 0.5 } }",
        "cluster { name: c, port: -1, authorization { user: u, password: p, timeout: 2 } }",
        "cluster { name: c, port: -1, compression: \"\" }",
        "gateway { name: c, port: -1, authorization { timeout: 0.75 } }",
        "websocket { port: -1, no_tls: true, authorization { timeout: \"2s\" } }",
        "leafnodes { remotes: [ { hub: true } ] }",
        "prof_port: 6060, prof_block_rate: 1",
        "max_connections: 5000000000, max_subscriptions: 8G",
        "mappings { \"a.*\": \"b.{{left(1,3)}}.{{Right(1,2)}}\" }",
        NO_CYCLE
      })
  void shouldPassAndStart(String config) {
    assertEquals("", objection(config));
    start(config);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cluster { port: -1, accounts: [A, A] }, accounts { A {} } | duplicate account name \"A\"",
        "cluster { port: -1, permissions { export: \"a q\" } } | cluster export allow",
        "cluster { port: -1, authorization { timeout: \"2m\" } } | 120 seconds is high",
        "leafnodes { port: -1, authorization { timeout: 1m } } | 1000000 seconds is high"
      })
  void shouldFailTheTestAndStillStart(String config, String reason) {
    assertTrue(objection(config).contains(reason), objection(config));
    start(config);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cluster { port: -1, permissions { export { deny: \"a q\" } } } | cluster export deny",
        "cluster { port: -1, permissions { import: a }, authorization { permissions { export: b } } } | join the two",
        "cluster { port: -1, authorization { password: p } } | add its user",
        "gateway { name: A, port: -1, authorization { password: p } } | add its user",
        "leafnodes { port: -1, authorization { password: p } } | add its user",
        "websocket { port: -1, no_tls: true, authorization { password: p } } | add its user",
        "leafnodes { remotes: [{ url: \"nats://127.0.0.1:1\", deny_exports: [“a.>”] }] } | U+201C"
      })
  void shouldRefuseARestrictionThatWouldNotHold(String config, String reason) {
    assertTrue(objection(config).contains(reason), objection(config));
    assertThrows(RuntimeException.class, () -> start(config));
  }

  @Test
  void shouldReportACycleWithWhichEarlierReleasesStartAndEndItsLoop() throws InterruptedException {
    assertTrue(objection(CYCLE).contains("import forms a cycle"), objection(CYCLE));
    try (NatsServer server = server("listen: \"127.0.0.1:-1\"\n" + CYCLE).build().start()) {
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      server.client("A").subscribe("*", null, message -> seen.add(message.subject()));
      InternalClient publisher = server.client("A");
      publisher.publish("other", new byte[0]);
      publisher.publish("end", new byte[0]);
      int copies = 0;
      while (seen.poll(10, TimeUnit.SECONDS).equals("other")) {
        copies++;
      }
      assertTrue(copies >= 1 && copies <= 2, copies + " copies");
    }
  }

  /** Not those rings whose verdict depends on the random order in which nats-server reads them. */
  @Test
  void shouldJudgeRingsOfImportsAsTheReferenceDoes() throws IOException {
    List<String> wrong = new ArrayList<>();
    for (String line : Files.readAllLines(FOLDER.resolve("cycles.tsv"))) {
      if (line.charAt(0) != '?'
          && objection(line.substring(2)).isEmpty() != (line.charAt(0) == '+')) {
        wrong.add(line);
      }
    }
    assertEquals(List.of(), wrong);
  }

  @Test
  void shouldRefuseAJournalThatNoPluginCanOffer() {
    assertEquals("", objection("jetstream { journal: file }"));
    for (String kind : List.of("fiel", "chronicle")) {
      String said = objection("jetstream { journal: " + kind + " }");
      assertTrue(said.contains("no plugin offers the journal \"" + kind + '"'), said);
    }
    ServerPlugin journals =
        new ServerPlugin() {
          @Override
          public void declare(Declaration declaration) {
            declaration.provides(JournalProvider.class);
          }

          @Override
          public void start(PluginContext context) {}
        };
    List<String> advice =
        server("jetstream { journal: own }").plugin("own", journals).test().advice();
    assertTrue(advice.toString().contains("only a start can tell"), advice::toString);
  }

  private static List<String> validForms() throws IOException {
    List<String> lines = Files.readAllLines(FOLDER.resolve("forms.tsv"));
    String[] forms = lines.get(0).split("\t", -1);
    List<String> configs = new ArrayList<>();
    for (String line : lines.subList(1, lines.size())) {
      for (int at = 0; at < forms.length; at++) {
        if (line.charAt(at) == '+') {
          configs.add(line.substring(forms.length + 1).replace("@", forms[at]));
        }
      }
    }
    return configs;
  }

  private List<String> refused(List<String> configs) {
    List<String> refused = new ArrayList<>();
    for (String config : configs) {
      String said = objection(config);
      if (!said.isEmpty() && !CANNOT_START.matcher(said).find()) {
        refused.add(config + ": " + said);
      }
    }
    return refused;
  }

  private String objection(String config) {
    try {
      server(config).test();
      return "";
    } catch (ConfigRejectedException e) {
      return e.getMessage();
    }
  }

  private void start(String config) {
    String local = config.replace("port: -1", "host: 127.0.0.1, port: -1");
    server("listen: \"127.0.0.1:-1\"\n" + local).build().start().close();
  }

  private NatsServer.Builder server(String config) {
    return NatsServer.builder()
        .configText(
            config
                .replace("%TLS%", CERTIFICATES.toString())
                .replace("%CONFIG%", FOLDER.toString())
                .replace("%DIR%", scratch.toString()))
        .plugin("tcp", new TcpPlugin())
        .plugin("auth-basic", new BasicAuthPlugin())
        .pluginWhenConfigured("auth-jwt", new JwtAuthPlugin())
        .pluginWhenConfigured("cluster", new ClusterPlugin())
        .pluginWhenConfigured("gateway", new GatewayPlugin())
        .pluginWhenConfigured("jetstream", new JetStreamPlugin())
        .pluginWhenConfigured("leafnode", new LeafNodePlugin())
        .pluginWhenConfigured("monitoring", new MonitoringPlugin())
        .pluginWhenConfigured("mqtt", new MqttPlugin())
        .pluginWhenConfigured("websocket", new WebsocketPlugin());
  }
}
