package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Requests get the answers that nats-server gave to them. */
class RecordedApiTest {

  private static final Pattern WORDS =
      Pattern.compile("[>+?] (\\S+) ?((?:[A-Z][A-Za-z-]*:\\S+ ?)*)(.*)");

  @TempDir private static Path directory;
  private static NatsServer server;
  private static InternalClient client;

  @BeforeAll
  static void start() {
    server =
        NatsServer.builder()
            .configText("jetstream { store_dir: '" + directory + "' }")
            .withoutListener()
            .plugin("jetstream", new JetStreamPlugin())
            .build()
            .start();
    client = server.client();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static final List<String> HIDDEN =
      List.of(
          "natrium.waits_for", // nats-server does not say
          "waits_for",
          "created",
          "ts",
          "time",
          "first_ts",
          "last_ts",
          "last_active",
          "pause_remaining",
          "cluster");

  /** Requests that depend on each other, and the answers. */
  private record Scenario(String name, List<String> lines) {}

  private static List<Scenario> scenarios(String file) throws IOException {
    List<Scenario> scenarios = new ArrayList<>();
    try (InputStream in = RecordedApiTest.class.getResourceAsStream("/api/" + file)) {
      for (String line : new String(in.readAllBytes(), UTF_8).split("\n")) {
        if (line.startsWith("== ")) {
          scenarios.add(new Scenario(line.substring(3), new ArrayList<>()));
        } else if (!line.isEmpty() && !line.startsWith("#")) {
          scenarios.get(scenarios.size() - 1).lines().add(line);
        }
      }
    }
    return scenarios;
  }

  @TestFactory
  Stream<DynamicTest> shouldAnswerAboutStreams() throws IOException {
    return tests("streams.txt");
  }

  @TestFactory
  Stream<DynamicTest> shouldAnswerAboutMessages() throws IOException {
    return tests("messages.txt");
  }

  @TestFactory
  Stream<DynamicTest> shouldAnswerAboutConsumers() throws IOException {
    return tests("consumers.txt");
  }

  @TestFactory
  Stream<DynamicTest> shouldAnswerToPublishers() throws IOException {
    return tests("publishing.txt");
  }

  private Stream<DynamicTest> tests(String file) throws IOException {
    return scenarios(file).stream()
        .map(scenario -> DynamicTest.dynamicTest(scenario.name(), () -> play(scenario)));
  }

  private static String lines(String headers) {
    return Stream.of(headers.split(" "))
        .map(each -> each.replaceFirst(":", ": ").replace('~', ' ') + "\r\n")
        .collect(Collectors.joining());
  }

  private String ask(String subject, String headers, String body) throws Exception {
    byte[] head =
        headers.isEmpty() ? null : ("NATS/1.0\r\n" + lines(headers) + "\r\n").getBytes(UTF_8);
    Message request = Message.of(subject, null, head, body.getBytes(UTF_8));
    return new String(
        client.request(request, Duration.ofSeconds(20)).toCompletableFuture().get().payload(),
        UTF_8);
  }

  private void play(Scenario scenario) throws Exception {
    for (String name : JsonObject.read(ask("$JS.API.STREAM.NAMES", "", "")).texts("streams")) {
      ask("$JS.API.STREAM.DELETE." + name, "", "");
    }
    String request = "";
    String answer = "";
    for (String line : scenario.lines()) {
      if (line.startsWith("< ")) {
        assertEquals(shown(line.substring(2)), shown(answer), request);
        continue;
      }
      request = line;
      Matcher words = WORDS.matcher(line);
      assertTrue(words.matches(), line);
      String prefix = line.startsWith(">") ? "$JS.API." : "";
      answer = ask(prefix + words.group(1), words.group(2), words.group(3));
      assumeFalse(answer.contains("not supported yet"), answer);
    }
  }

  private static Object shown(String json) {
    return shown(JsonObject.read(json.isEmpty() ? "{}" : json).members());
  }

  /** A value without what differs from run to run. Errors are told by their number and text. */
  private static Object shown(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(RecordedApiTest::shown).toList();
    }
    if (!(value instanceof Map<?, ?> map)) {
      return value;
    }
    if (map.containsKey("error")) {
      return map.get("error");
    }
    Map<Object, Object> shown = new LinkedHashMap<>(map);
    shown.keySet().removeAll(HIDDEN);
    shown.replaceAll((name, inner) -> shown(inner));
    return shown;
  }
}
