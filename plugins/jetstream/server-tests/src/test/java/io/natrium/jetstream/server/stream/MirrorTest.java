package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.KeyValue;
import io.nats.client.Nats;
import io.nats.client.api.External;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.Mirror;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.Source;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamInfoOptions;
import io.nats.client.api.SubjectTransform;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors and sources of a stream in the same account, in another one, and by its domain. */
@Timeout(60)
@Tag("slow")
class MirrorTest {

  private static final String ACCOUNTS =
      """
      port: -1
      authorization { timeout: 30 }
      accounts {
        A {
          jetstream: enabled, users: [ { user: a, password: a } ]
          exports: [
            { service: "$JS.API.CONSUMER.>" }, { service: "$JS.FC.>" }, { stream: "to.b.>" }
          ]
        }
        B {
          jetstream: enabled, users: [ { user: b, password: b } ]
          imports: [
            { service: { account: A, subject: "$JS.API.CONSUMER.>" }, to: "of.a.CONSUMER.>" }
            { service: { account: A, subject: "$JS.FC.>" } }
            { stream: { account: A, subject: "to.b.>" } }
          ]
        }
      }
      """;

  @TempDir Path directory;

  private EmbeddedServer start() throws Exception {
    return EmbeddedServer.start(
        ACCOUNTS + "jetstream { domain: hub, store_dir: '" + directory + "' }\n",
        builder -> builder.plugin("jetstream", new JetStreamPlugin()));
  }

  private static Connection connect(EmbeddedServer server, String user) throws Exception {
    return Nats.connect(server.clientOptions().userInfo(user, user).build());
  }

  private static StreamInfo await(
      JetStreamManagement streams, String name, Predicate<StreamInfo> condition) throws Exception {
    while (true) {
      StreamInfo info = streams.getStreamInfo(name, StreamInfoOptions.allSubjects());
      if (condition.test(info)) {
        return info;
      }
      Thread.sleep(10);
    }
  }

  private static Predicate<StreamInfo> has(long messages, long last) {
    return info ->
        info.getStreamState().getMsgCount() == messages
            && info.getStreamState().getLastSequence() == last;
  }

  @Test
  void copiesGoOnAfterARestartAndNothingComesTwice() throws Exception {
    try (EmbeddedServer server = start();
        Connection a = connect(server, "a");
        Connection b = connect(server, "b")) {
      JetStreamManagement origin = a.jetStreamManagement();
      origin.addStream(
          StreamConfiguration.builder()
              .name("O")
              .subjects("o.>")
              .storageType(StorageType.Memory)
              .build());
      origin.addStream(
          StreamConfiguration.builder()
              .name("WQ")
              .subjects("w.>")
              .retentionPolicy(RetentionPolicy.WorkQueue)
              .build());
      for (int i = 1; i <= 300; i++) {
        a.jetStream().publishAsync("o." + i % 3, new byte[i]);
        a.jetStream().publishAsync("w." + i % 3, new byte[i]);
      }
      origin.deleteMessage(
          "O", await(origin, "O", has(300, 300)).getStreamState().getFirstSequence() + 9);
      External external = External.builder().api("of.a").deliver("to.b").build();
      JetStreamManagement copies = b.jetStreamManagement();
      copies.addStream(
          StreamConfiguration.builder()
              .name("M")
              .mirror(Mirror.builder().name("O").external(external).build())
              .build());
      copies.addStream(
          StreamConfiguration.builder()
              .name("S")
              .sources(
                  Source.builder().name("WQ").external(external).filterSubject("w.1").build(),
                  Source.builder()
                      .name("O")
                      .external(external)
                      .subjectTransforms(
                          SubjectTransform.builder().source("o.2").destination("two").build())
                      .build())
              .build());
      await(copies, "M", has(299, 300));
      StreamInfo sourced = await(copies, "S", has(200, 200));
      assertEquals(Map.of("w.1", 100L, "two", 100L), sourced.getStreamState().getSubjectMap());
      await(origin, "WQ", has(200, 300));
    }
    try (EmbeddedServer server = start();
        Connection a = connect(server, "a");
        Connection b = connect(server, "b")) {
      a.jetStream().publish("w.1", new byte[1]);
      // The origin in memory is gone, which a mirror must not pass over.
      a.jetStreamManagement()
          .addStream(
              StreamConfiguration.builder()
                  .name("O")
                  .subjects("o.>")
                  .storageType(StorageType.Memory)
                  .build());
      a.jetStream().publish("o.2", "new".getBytes(UTF_8));
      JetStreamManagement copies = b.jetStreamManagement();
      await(copies, "S", has(202, 202));
      // Until its next attempt, the mirror still says that the origin is missing.
      StreamInfo mirror =
          await(
              copies,
              "M",
              info ->
                  info.getMirrorInfo().getError() != null
                      && info.getMirrorInfo().getError().getDescription().contains("created anew"));
      assertEquals(299, mirror.getStreamState().getMsgCount());
    }
  }

  @Test
  void bucketsAreMirroredByTheirDomain() throws Exception {
    try (EmbeddedServer server = start();
        Connection client = connect(server, "a")) {
      KeyValueConfiguration.Builder config = KeyValueConfiguration.builder().name("CFG");
      client.keyValueManagement().create(config.build());
      client.keyValue("CFG").put("color", "red");
      Mirror mirror = Mirror.builder().name("CFG").domain("hub").build();
      client
          .keyValueManagement()
          .create(KeyValueConfiguration.builder().name("COPY").mirror(mirror).build());
      await(client.jetStreamManagement(), "KV_COPY", has(1, 1));
      KeyValue copy = client.keyValue("COPY");
      assertEquals("red", copy.get("color").getValueAsString());
      copy.put("size", "9");
      await(client.jetStreamManagement(), "KV_COPY", has(2, 2));
      assertEquals(
          List.of("color", "size"), client.keyValue("CFG").keys().stream().sorted().toList());
    }
  }
}
