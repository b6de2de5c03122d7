package io.natrium.verify.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.ethlo.time.ITU;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.re2j.Pattern;
import com.networknt.schema.Schema;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.schemas.SchemasPlugin;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.spi.session.InternalClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;

@Tag("slow")
class SchemasPluginContractTest extends PluginContractTest {

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("schemas", SchemasPlugin.class)
        .libraryOf(ApiPrefix.class)
        .libraryOf(Schema.class)
        .libraryOf(ITU.class)
        .libraryOf(Pattern.class)
        .libraryOf(JsonParser.class)
        .libraryOf(JsonNode.class)
        .libraryOf(JsonProperty.class)
        .write(folder(), "schemas.jar");
  }

  @Override
  protected String configuration() {
    return "jetstream { store_dir: '%s' }".formatted(folder().resolve("store"));
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.withoutListener().plugin("jetstream", new JetStreamPlugin());
  }

  /** The streams stay, and must not hold the plugin. */
  @Override
  protected void use(NatsServer server) {
    try (InternalClient client = server.client("$G")) {
      ask(
          client,
          "$JS.API.STREAM.CREATE.KV_schemas",
          "{'name':'KV_schemas','subjects':['$KV.schemas.>'],'storage':'memory'}");
      ask(client, "$KV.schemas.id", "{'pattern':'^a'}");
      ask(
          client,
          "$JS.API.STREAM.CREATE.S",
          "{'name':'S','storage':'memory','metadata':{'natrium.schema':'id'}}");
      assertTrue(ask(client, "S", "'b'").contains("(pattern)"));
      assertTrue(ask(client, "S", "b").contains("not JSON"));
    }
  }

  private static String ask(InternalClient client, String subject, String body) {
    byte[] request = body.replace('\'', '"').getBytes(UTF_8);
    return new String(
        client
            .request(subject, request, Duration.ofSeconds(30))
            .toCompletableFuture()
            .join()
            .payload(),
        UTF_8);
  }
}
