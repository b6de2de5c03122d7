package io.natrium.verify.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.raft.ReplicatedLog;
import io.natrium.shared.s2.S2InputStream;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class JetStreamPluginContractTest extends PluginContractTest {

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("jetstream", JetStreamPlugin.class)
        .libraryOf(S2InputStream.class)
        .libraryOf(JournalLog.class)
        .libraryOf(ReplicatedLog.class)
        .write(folder(), "jetstream.jar");
  }

  @Override
  protected String configuration() {
    return "jetstream { store_dir: '" + folder().resolve("store") + "' }\n";
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.withoutListener();
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted("jetstream: enabled"),
        ConfigCase.accepted("jetstream { sync_interval: always, max_mem: 64M }"),
        ConfigCase.refused(
            "jetstream: 7",
            "1:11: Expected map, bool or string to define JetStream, got an integer"),
        ConfigCase.refused("jetstream { stor: x }", "1:12: unknown field \"stor\""));
  }

  private static String ask(InternalClient client, String subject, String body) throws Exception {
    Message answer =
        client
            .request(subject, body.getBytes(UTF_8), Duration.ofSeconds(10))
            .toCompletableFuture()
            .get();
    return new String(answer.payload(), UTF_8);
  }

  /** Streams in memory and in files, and a client that waits for the next message. */
  @Override
  protected void use(NatsServer server) throws Exception {
    try (InternalClient client = server.client("$G")) {
      for (String storage : List.of("file", "memory")) {
        String stream =
            "{\"name\":\"%1$s\",\"subjects\":[\"%1$s.>\"],\"storage\":\"%1$s\"}".formatted(storage);
        assertFalse(ask(client, "$JS.API.STREAM.CREATE." + storage, stream).contains("error"));
        assertFalse(ask(client, storage + ".a", "x").contains("error"));
        String consumer =
            "{\"stream_name\":\"%s\",\"config\":{\"durable_name\":\"c\",\"name\":\"c\",\"ack_policy\":\"explicit\"}}"
                .formatted(storage);
        String create = "$JS.API.CONSUMER.CREATE." + storage + ".c";
        assertFalse(ask(client, create, consumer).contains("error"));
        Message pull =
            Message.of("$JS.API.CONSUMER.MSG.NEXT." + storage + ".c", "in", null, new byte[0]);
        client.publish(pull);
        client.publish(pull);
      }
    }
  }
}
