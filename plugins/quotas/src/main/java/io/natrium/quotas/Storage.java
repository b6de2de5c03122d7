package io.natrium.quotas;

import io.natrium.quotas.StreamLists.Usage;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * What the streams of a tenant hold. Publishes since the last measurement give an estimate. An
 * estimate over the limit only slows the publisher and asks for a measurement, because consumers
 * and limits of the streams may have removed messages. If the measurement is late, as while
 * JetStream reloads, the publisher waits for it. Thread: any.
 */
final class Storage {

  /** About the time that a measurement takes. */
  private static final long MEASURING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** How long the estimate is kept, and publishers wait, while JetStream does not answer. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** What a stored record takes beside its subject, headers and payload, at most. */
  private static final int RECORD_OVERHEAD = 64;

  /**
   * The sums are without the free part of a migration's ledger.
   *
   * @param allowance the bytes that the ledger may still grow by for free; 0 without a ledger
   */
  private record Measured(
      long messages, long bytes, long allowance, SubjectSet subjects, Map<String, Usage> streams) {}

  private final String account;
  private final Quota.Amount limit;
  private final List<String> names;
  private final StreamLists lists;
  private final AtomicBoolean measuring = new AtomicBoolean();
  private final AtomicLong newMessages = new AtomicLong();
  private final AtomicLong newBytes = new AtomicLong();

  private final AtomicLong newRecordBytes = new AtomicLong();

  /** Whether a restore has ended, and nobody has asked for a measurement since. */
  private final AtomicBoolean isRestored = new AtomicBoolean();

  /** How many measurements have ended, and how many must before a publish is judged. */
  private final AtomicLong measurements = new AtomicLong();

  private volatile long requiredMeasurements;

  /** Null before the first measurement. */
  private volatile Measured measured;

  /** When the oldest question without a full answer was asked; empty if there is none. */
  private volatile OptionalLong askedAt = OptionalLong.empty();

  /** Follows the streams with the names, or all of the account if there is no name. */
  Storage(String account, Quota.Amount limit, List<String> names, StreamLists lists) {
    this.account = account;
    this.limit = limit;
    this.names = names;
    this.lists = lists;
  }

  /** True if the limit is reached and one of the streams would store the message. */
  boolean refuses(Message message) {
    Measured last = measured;
    return last != null
        && reaches(last.messages(), last.bytes())
        && last.subjects().matches(message);
  }

  /** True if one of the streams is known to store the message. */
  boolean covers(Message message) {
    Measured last = measured;
    return last != null && last.subjects().matches(message);
  }

  /** True if a record of a migration fits into the free part of its ledger, which it then takes. */
  boolean takesForFree(Message record, int size) {
    Measured last = measured;
    long bytes = (long) size + record.subjectLength() + RECORD_OVERHEAD;
    if (last == null || newRecordBytes.get() + bytes > last.allowance()) {
      return false;
    }
    newRecordBytes.addAndGet(bytes);
    return true;
  }

  /** Adds a batch of a copy to the estimate. */
  void noteCopied(int size) {
    if (limit.isSet()) {
      newBytes.addAndGet(size);
    }
  }

  /** A restored stream is hidden until its end, and then has all its bytes at once. */
  void noteRestored() {
    isRestored.set(limit.isSet());
  }

  /** True until a measurement has ended that began after the first publish behind a restore. */
  boolean awaitsRestored(long now) {
    if (isRestored.get() && isRestored.compareAndSet(true, false)) {
      requiredMeasurements = (measuring.get() ? 2 : 1) + measurements.get();
    }
    if (measurements.get() >= requiredMeasurements) {
      return false;
    }
    measure(now);
    return true;
  }

  /** Gives whether a message that it {@link #refuses} only deletes something that is stored. */
  CompletableFuture<Boolean> deletes(Message message) {
    Optional<DeleteMarker> marker = DeleteMarker.of(message);
    if (marker.isPresent()) {
      for (Usage stream : measured.streams().values()) {
        if (new SubjectSet(stream.subjects()).matches(message)) {
          return lists
              .lastMessage(account, stream.name(), message.subject())
              .thenApply(marker.get()::deletes)
              .exceptionally(unknown -> false);
        }
      }
    }
    return CompletableFuture.completedFuture(false);
  }

  /** True if the message may exceed the limit, and the measurement that would tell is late. */
  boolean awaitsMeasurement(Message message, long now) {
    long late = now - askedAt.orElse(now);
    if (late < MEASURING_NANOS || late >= PATIENCE_NANOS) {
      return false;
    }
    Measured last = measured;
    return last == null
        || (reaches(last.messages() + newMessages.get(), last.bytes() + newBytes.get())
            && last.subjects().matches(message));
  }

  /** Adds a message to the estimate; gives the nanoseconds that it has to wait. */
  long charge(Message message, int size, long now) {
    Measured last = measured;
    if (!limit.isSet() || (last != null && !last.subjects().matches(message))) {
      return 0;
    }
    long messages = newMessages.getAndIncrement();
    long bytes = newBytes.getAndAdd((long) size + message.subjectLength());
    if (last != null && !reaches(last.messages() + messages, last.bytes() + bytes)) {
      return 0;
    }
    measure(now);
    return MEASURING_NANOS;
  }

  private boolean reaches(long messages, long bytes) {
    return (limit.messages() > 0 && messages >= limit.messages())
        || (limit.bytes() > 0 && bytes >= limit.bytes());
  }

  /** Asks JetStream, unless a question is under way. Without an answer the last one stays. */
  void measure(long now) {
    if (!limit.isSet() || !measuring.compareAndSet(false, true)) {
      return;
    }
    long messages = newMessages.get();
    long bytes = newBytes.get();
    long recordBytes = newRecordBytes.get();
    long since = askedAt.orElse(now);
    askedAt = OptionalLong.of(since);
    lists.list(
        account,
        streams -> {
          List<Usage> own = own(streams.orElse(List.of()));
          if (streams.isPresent() || measured == null) {
            measured = sum(own.stream().map(this::lastKnown).toList());
          }
          boolean isComplete = streams.isPresent() && own.stream().allMatch(Usage::isKnown);
          if (isComplete || now - since >= PATIENCE_NANOS) {
            newMessages.addAndGet(-messages);
            newBytes.addAndGet(-bytes);
            newRecordBytes.addAndGet(-recordBytes);
          }
          if (isComplete) {
            askedAt = OptionalLong.empty();
          }
          measurements.incrementAndGet();
          measuring.set(false);
        });
  }

  private List<Usage> own(List<Usage> all) {
    return all.stream().filter(stream -> names.isEmpty() || names.contains(stream.name())).toList();
  }

  private Usage lastKnown(Usage stream) {
    Measured last = measured;
    return stream.isKnown() || last == null
        ? stream
        : last.streams().getOrDefault(stream.name(), stream);
  }

  private static Measured sum(List<Usage> own) {
    Optional<Usage> ledger = own.stream().filter(Recovery::isLedger).findAny();
    long freeBytes = Math.min(Recovery.ALLOWANCE, ledger.map(Usage::bytes).orElse(0L));
    long freeMessages =
        ledger.filter(it -> it.bytes() <= Recovery.ALLOWANCE).map(Usage::messages).orElse(0L);
    return new Measured(
        own.stream().mapToLong(Usage::messages).sum() - freeMessages,
        own.stream().mapToLong(Usage::bytes).sum() - freeBytes,
        ledger.isPresent() ? Recovery.ALLOWANCE - freeBytes : 0,
        new SubjectSet(own.stream().flatMap(stream -> stream.subjects().stream()).toList()),
        own.stream()
            .collect(Collectors.toMap(Usage::name, stream -> stream, (older, newer) -> newer)));
  }

  void save(JsonOut out) {
    out.beginObject().name("messages").value(newMessages.get()).name("bytes").value(newBytes.get());
    Measured last = measured;
    if (last != null) {
      out.name("streams").beginArray();
      for (Usage stream : last.streams().values()) {
        out.beginObject().name("name").value(stream.name()).optional("subjects", stream.subjects());
        out.name("messages").value(stream.messages()).name("bytes").value(stream.bytes());
        out.endObject();
      }
      out.endArray();
    }
    out.endObject();
  }

  void restore(JsonObject saved) {
    if (limit.isSet() && saved.has("streams")) {
      measured = sum(own(saved.objects("streams").stream().map(Storage::usage).toList()));
      newMessages.set(saved.number("messages"));
      newBytes.set(saved.number("bytes"));
    }
  }

  private static Usage usage(JsonObject saved) {
    return new Usage(
        saved.text("name"),
        saved.texts("subjects"),
        saved.number("messages"),
        saved.number("bytes"),
        true);
  }

  void addTo(Map<String, Long> figures) {
    Measured last = measured;
    if (last != null) {
      figures.put("stored_messages", last.messages());
      figures.put("stored_bytes", last.bytes());
    }
    figures.put("max_stored_messages", limit.messages());
    figures.put("max_stored_bytes", limit.bytes());
  }
}
