package io.natrium.http.route;

import io.natrium.http.jetstream.ApiErrors;
import io.natrium.http.wire.Problem;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Publish, request and subscribe. */
final class CoreRoutes {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

  private CoreRoutes() {}

  static CompletableFuture<Void> publish(ApiRequest request) {
    String subject = Target.subject(request.names().get(0));
    Headers headers = request.headersWithId();
    return request
        .payload()
        .thenCompose(payload -> request.caller().publish(subject, headers, payload, null))
        .thenCompose(routed -> request.response().send(204));
  }

  static CompletableFuture<Void> request(ApiRequest request) {
    String subject = Target.subject(request.names().get(0));
    Headers headers = request.headersWithId();
    Duration timeout =
        Optional.ofNullable(request.query().get("timeout"))
            .map(CoreRoutes::timeout)
            .orElse(DEFAULT_TIMEOUT);
    return request
        .payload()
        .thenCompose(payload -> request.caller().request(subject, headers, payload, timeout))
        .thenCompose(
            reply -> {
              if (subject.startsWith("$JS.")) {
                ApiErrors.checkReadable(reply);
              }
              return request.respond(statusOf(reply), reply);
            });
  }

  /** A service of the clients' micro framework says in headers that it has failed (ADR-32). */
  private static int statusOf(Message reply) {
    String headers = HeaderBlock.of(reply);
    String code =
        Objects.requireNonNullElse(HeaderBlock.value(headers, "Nats-Service-Error-Code"), "");
    if (code.matches("[45][0-9][0-9]")) {
      return Integer.parseInt(code);
    }
    return code.isEmpty()
            && Objects.requireNonNullElse(HeaderBlock.value(headers, "Nats-Service-Error"), "")
                .isEmpty()
        ? 200
        : 502;
  }

  /** Consents to a sender of CloudEvents, if its credentials may publish to the route's subject. */
  static CompletableFuture<Void> consent(ApiRequest request, String sender) {
    return request
        .caller()
        .requirePublish(Target.subject(request.names().get(request.names().size() - 1)))
        .thenCompose(
            may -> {
              request
                  .response()
                  .headers()
                  .set("WebHook-Allowed-Origin", sender)
                  .set("WebHook-Allowed-Rate", "*");
              return request.response().send(200, "text/plain", new byte[0]);
            });
  }

  private static Duration timeout(String text) {
    Duration timeout;
    try {
      timeout = GoDuration.parse(text);
    } catch (IllegalArgumentException malformed) {
      throw new Problem(400, "timeout must be a duration such as 500ms or 10s");
    }
    if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new Problem(400, "timeout must be above zero, and at most 60s");
    }
    return timeout;
  }

  static CompletableFuture<Void> subscribe(ApiRequest request) {
    String queue = request.query().get("queue");
    return request
        .caller()
        .subscribe(
            Target.filter(request.names().get(0)), queue == null ? null : Target.subject(queue))
        .thenCompose(
            mailbox -> {
              EventStream events = new EventStream(request.exchange(), Optional.empty());
              return events.run(
                  () ->
                      mailbox
                          .take(EventStream.KEEPALIVE)
                          .thenAccept(messages -> messages.forEach(events::add)));
            });
  }
}
