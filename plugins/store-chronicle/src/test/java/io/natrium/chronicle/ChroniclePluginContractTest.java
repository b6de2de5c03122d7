package io.natrium.chronicle;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.spi.session.InternalClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ChroniclePluginContractTest extends PluginContractTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir private Path store;

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("store-chronicle", ChroniclePlugin.class)
        .libraryOf(ApiPrefix.class)
        .libraries("chronicle-", "posix-")
        .write(folder(), "store-chronicle.jar");
  }

  @Override
  protected String configuration() {
    return "jetstream { store_dir: '" + store + "' }\n";
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.plugin("jetstream", new JetStreamPlugin()).withoutListener();
  }

  /** A stream that writes to a journal of the plugin. */
  @Override
  protected void use(NatsServer server) throws Exception {
    try (InternalClient client = server.client("$G")) {
      ask(client, "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s\"]}");
      ask(client, "s", "message");
    }
  }

  private static void ask(InternalClient client, String subject, String body) throws Exception {
    client
        .request(subject, body.getBytes(StandardCharsets.UTF_8), PATIENCE)
        .toCompletableFuture()
        .get();
  }
}
