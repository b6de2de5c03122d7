package io.natrium.jetstream.api;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.spi.subject.AccountHash;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What is particular about the consumers by which other streams copy one. Thread: any. */
final class SourcingConsumers {

  private static final String IDENTITY = "Nats-Stream-Identity";

  private SourcingConsumers() {}

  /**
   * Adapts what another server asks for. A stream that deletes what is acknowledged gets a durable
   * consumer, so that it deletes no message before the copy is stored. Elsewhere each request has a
   * consumer of its own, although all come with one name.
   */
  static ConsumerConfig adapt(ConsumerConfig wanted, StreamConfig stream) {
    if (!wanted.direct() || !wanted.sourcing() || wanted.name().isEmpty()) {
      return wanted;
    }
    if (stream.retention() == Retention.LIMITS) {
      String id = AccountHash.of(UUID.randomUUID().toString());
      return wanted.toBuilder().name(wanted.name() + '-' + id).build();
    }
    return wanted.toBuilder()
        .direct(false)
        .durableName(wanted.name())
        .ackPolicy(AckPolicy.FLOW_CONTROL)
        .ackWait(Duration.ZERO)
        .maxDeliver(0)
        .inactiveThreshold(Duration.ZERO)
        .build();
  }

  /**
   * Tells which stream the consumer is of, so that a copy notices when that is created anew.
   *
   * @return fails if the request expects another one
   */
  static CompletionStage<Void> identify(ApiCall call, ConsumerConfig wanted) {
    if (!wanted.direct() && !wanted.sourcing()) {
      return CompletableFuture.completedStage(null);
    }
    return tellIdentity(call, call.request().header(IDENTITY));
  }

  /** Tells the same to a reset that has the header, whichever stream it expects (CON-30). */
  static CompletionStage<Void> identifyIfAsked(ApiCall call) {
    return call.request().header(IDENTITY) == null
        ? CompletableFuture.completedStage(null)
        : tellIdentity(call, "");
  }

  private static CompletionStage<Void> tellIdentity(ApiCall call, String expected) {
    return call.served()
        .streams()
        .info(call.stream())
        .thenAccept(
            info -> {
              // The time as Go writes it, so that an imported stream keeps its identity.
              String identity =
                  AccountHash.of(
                      DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                          info.created().atOffset(ZoneOffset.UTC)));
              ErrorCode.CONSUMER_STREAM_IDENTITY_MISMATCH.when(
                  expected != null && !expected.isEmpty() && !expected.equals(identity), identity);
              call.extras().headers().put(IDENTITY, identity);
            });
  }
}
