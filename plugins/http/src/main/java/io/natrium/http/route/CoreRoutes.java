package io.natrium.http.route;

import io.natrium.http.jetstream.ApiErrors;
import io.natrium.http.wire.Problem;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.session.Headers;
import java.time.Duration;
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
              return request.respond(reply);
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
              EventStream events = new EventStream(request.exchange());
              return events.run(
                  () ->
                      mailbox
                          .take(EventStream.KEEPALIVE)
                          .thenAccept(messages -> messages.forEach(events::add)));
            });
  }
}
