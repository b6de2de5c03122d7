package io.natrium.http.route;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Response;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A request that is let in. Owner: its loop. */
record ApiRequest(
    Caller caller, List<String> names, Map<String, String> query, HeaderMapping mapping) {

  Exchange exchange() {
    return caller.exchange();
  }

  Response response() {
    return exchange().response();
  }

  String method() {
    return exchange().request().method().name();
  }

  Headers headers() {
    return mapping.toMessage(exchange().request().headers());
  }

  /** The headers for a message that a stream may store. */
  Headers headersWithId() {
    String key = exchange().header("Idempotency-Key");
    if (key == null) {
      return headers();
    }
    // The IETF's draft has it in quotes, and most senders without.
    String id =
        key.length() > 1 && key.startsWith("\"") && key.endsWith("\"")
            ? key.substring(1, key.length() - 1)
            : key;
    if (id.isBlank()) {
      throw new Problem(400, "Idempotency-Key is empty");
    }
    return headers().with("Nats-Msg-Id", HeaderMapping.text(id));
  }

  CompletableFuture<byte[]> payload() {
    return exchange().body().readAll(caller.maxPayload());
  }

  CompletableFuture<Void> respond(Message message) {
    return response()
        .send(
            200,
            HeaderMapping.toResponse(
                HeaderMapping.byName(HeaderBlock.of(message)), response().headers()),
            message.payload());
  }
}
