package io.natrium.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.jetstream.JetStreams;
import io.natrium.http.jetstream.ObjectInfo;
import io.natrium.http.jetstream.StreamClient;
import io.natrium.http.login.Caller;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Response;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** A request that is let in. Owner: its loop. */
record ApiRequest(
    Caller caller,
    List<String> names,
    Map<String, String> query,
    Router.Rules rules,
    JetStreams jetStreams) {
  private static final Pattern NAME = Pattern.compile("[^\\p{Cntrl}\\p{Z}.*>/\\\\]+");
  private static final int MAX_NAME_BYTES = 255;
  private static final int ID_BYTES = 18;

  /** A stream with a valid name, of the domain that the request names. */
  StreamClient stream(String name) {
    String domain = query.getOrDefault("js_domain", "");
    jetStreams.checkDomain(caller, domain.isEmpty() ? "" : checked("js_domain", domain), name);
    return new StreamClient(caller, jetStreams, domain, name);
  }

  static String checked(String what, String name) {
    if (name.getBytes(UTF_8).length > MAX_NAME_BYTES || !NAME.matcher(name).matches()) {
      throw new Problem(400, what + " is not valid");
    }
    return name;
  }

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
    return rules.headers().toMessage(exchange().request().headers());
  }

  /** The headers for a message that a stream may store. */
  Headers headersWithId() {
    String key = rules.headers().idempotencyKey(exchange());
    return key.isEmpty() ? headers() : headers().with("Nats-Msg-Id", key);
  }

  /**
   * The message ID for a write of a key or object, of which a bucket has one set for all; empty for
   * none.
   */
  String writeId() {
    String key = rules.headers().idempotencyKey(exchange());
    if (key.isEmpty()) {
      return "";
    }
    byte[] hash =
        ObjectInfo.newDigest()
            .digest((method() + '\n' + key + '\n' + names.get(1)).getBytes(UTF_8));
    return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, ID_BYTES));
  }

  CompletableFuture<byte[]> payload() {
    return exchange().body().readAll(caller.maxPayload());
  }

  CompletableFuture<Void> respond(int status, Message message) {
    return response()
        .send(
            status,
            HeaderMapping.toResponse(
                HeaderMapping.byName(HeaderBlock.of(message)), response().headers()),
            Response.payloadOf(message));
  }
}
