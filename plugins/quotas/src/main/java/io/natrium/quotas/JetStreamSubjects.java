package io.natrium.quotas;

import io.natrium.quotas.StreamLists.Usage;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Tells the refused messages that JetStream would have answered from those for a service. A stream
 * may be on any server, so it lists the streams of an account, but only while requests are refused
 * there. Thread: any.
 */
final class JetStreamSubjects {

  /** Who would have answered a message. */
  enum Responder {
    JETSTREAM,
    OTHER,
    /** The streams are being listed; ask again. */
    PENDING
  }

  private static final SubjectSet RESERVED = new SubjectSet(List.of("$JS.>", "$KV.>", "$O.>"));

  /** These also give away a stream of another account or domain. */
  private static final Pattern HEADERS =
      Pattern.compile("\r\nNats-(Batch-Id:|Expected-)", Pattern.CASE_INSENSITIVE);

  /** For so long a list proves that a subject has no stream. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The subjects of the streams of one account that send PubAcks. */
  private static final class Listed {
    final AtomicBoolean isAsking = new AtomicBoolean();
    volatile SubjectSet subjects = new SubjectSet(List.of());
    volatile long askedAt;
    volatile long answeredAt;

    Listed(long now) {
      askedAt = now;
      answeredAt = now - FRESH_NANOS;
    }
  }

  private final StreamLists lists;
  private final LongSupplier nanoTime;
  private final Map<String, Listed> byAccount = new ConcurrentHashMap<>();

  JetStreamSubjects(StreamLists lists, LongSupplier nanoTime) {
    this.lists = lists;
    this.nanoTime = nanoTime;
  }

  Responder responder(String account, Message message, long now) {
    if (RESERVED.matches(message)
        || (message.headerLength() > 0 && HEADERS.matcher(HeaderBlock.of(message)).find())) {
      return Responder.JETSTREAM;
    }
    if (message.replyLength() == 0) {
      return Responder.OTHER;
    }
    Listed listed = byAccount.computeIfAbsent(account, any -> new Listed(now));
    boolean isFresh = now - listed.answeredAt < FRESH_NANOS;
    if (!isFresh && listed.isAsking.compareAndSet(false, true)) {
      listed.askedAt = now;
      lists.list(account, streams -> note(listed, streams));
    }
    if (listed.subjects.matches(message)) {
      return Responder.JETSTREAM;
    }
    return isFresh || now - listed.askedAt >= PATIENCE_NANOS ? Responder.OTHER : Responder.PENDING;
  }

  private void note(Listed listed, Optional<List<Usage>> streams) {
    if (streams.isPresent()) {
      listed.subjects =
          new SubjectSet(
              streams.get().stream()
                  .filter(Usage::acknowledges)
                  .flatMap(stream -> stream.subjects().stream())
                  .toList());
    }
    listed.answeredAt = nanoTime.getAsLong();
    listed.isAsking.set(false);
  }

  /** Forgets the accounts in which nothing is refused any more. */
  void sweep(long now) {
    byAccount.values().removeIf(listed -> now - listed.askedAt > KEPT_NANOS);
  }
}
