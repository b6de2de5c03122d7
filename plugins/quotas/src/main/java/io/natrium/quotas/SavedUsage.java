package io.natrium.quotas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.intercept.PublishLimiter.Client;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.Handover;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * What tenants have used, on its way from one limiter to the next. Its times are readings of the
 * server's monotonic clock. Thread: the plugin's control thread.
 */
record SavedUsage(Handover handover) {

  private static final String NAME = "quotas.usage.1";

  void save(QuotaLimiter limiter) {
    JsonOut out = new JsonOut();
    limiter.save(out);
    handover.exchange(NAME, List.of(ByteBuffer.wrap(out.bytes())));
  }

  /** Leaves the usage where it is, because the former build needs it if this start fails. */
  void restore(QuotaLimiter limiter) {
    List<ByteBuffer> saved = handover.exchange(NAME, List.of());
    handover.exchange(NAME, saved);
    for (ByteBuffer buffer : saved) {
      limiter.restore(JsonObject.read(UTF_8.decode(buffer.duplicate()).toString()));
    }
  }

  static void write(Client client, JsonOut out) {
    out.beginObject().name("id").value(client.id()).name("account").value(client.account());
    out.name("user").value(client.user()).name("host").value(client.host()).endObject();
  }

  static Client client(JsonObject saved) {
    return new Client(
        saved.number("id"), saved.text("account"), saved.text("user"), saved.text("host"));
  }
}
