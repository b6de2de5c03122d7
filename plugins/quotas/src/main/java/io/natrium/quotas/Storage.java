package io.natrium.quotas;

import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the streams of a tenant hold. Publishes since the last measurement give an estimate. An
 * estimate over the limit only slows the publisher and asks for a measurement, because consumers
 * and limits of the streams may have removed messages. Thread: any.
 */
final class Storage {

  /** About the time that a measurement takes. */
  private static final long MEASURING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private record Measured(long messages, long bytes, SubjectSet subjects) {}

  private final String account;
  private final Quota.Amount limit;
  private final List<String> names;
  private final StreamLists lists;
  private final AtomicBoolean measuring = new AtomicBoolean();
  private final AtomicLong newMessages = new AtomicLong();
  private final AtomicLong newBytes = new AtomicLong();

  /** Null before the first measurement. */
  private volatile Measured measured;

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

  /** Adds a message to the estimate; gives the nanoseconds that it has to wait. */
  long charge(Message message, int size) {
    Measured last = measured;
    if (!limit.isSet() || (last != null && !last.subjects().matches(message))) {
      return 0;
    }
    long messages = newMessages.getAndIncrement();
    long bytes = newBytes.getAndAdd((long) size + message.subjectLength());
    if (last != null && !reaches(last.messages() + messages, last.bytes() + bytes)) {
      return 0;
    }
    measure();
    return MEASURING_NANOS;
  }

  private boolean reaches(long messages, long bytes) {
    return (limit.messages() > 0 && messages >= limit.messages())
        || (limit.bytes() > 0 && bytes >= limit.bytes());
  }

  /** Asks JetStream, unless a question is under way. Without an answer the last one stays. */
  void measure() {
    if (!limit.isSet() || !measuring.compareAndSet(false, true)) {
      return;
    }
    long messages = newMessages.get();
    long bytes = newBytes.get();
    lists.list(
        account,
        streams -> {
          if (streams.isPresent() || measured == null) {
            measured = sum(streams.orElse(List.of()));
          }
          newMessages.addAndGet(-messages);
          newBytes.addAndGet(-bytes);
          measuring.set(false);
        });
  }

  private Measured sum(List<StreamLists.Usage> all) {
    List<StreamLists.Usage> own =
        all.stream().filter(stream -> names.isEmpty() || names.contains(stream.name())).toList();
    return new Measured(
        own.stream().mapToLong(StreamLists.Usage::messages).sum(),
        own.stream().mapToLong(StreamLists.Usage::bytes).sum(),
        new SubjectSet(own.stream().flatMap(stream -> stream.subjects().stream()).toList()));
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
