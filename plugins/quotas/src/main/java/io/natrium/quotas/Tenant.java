package io.natrium.quotas;

import io.natrium.spi.intercept.PublishLimiter.Client;
import io.natrium.spi.intercept.PublishLimiter.Verdict;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.Metric;
import io.natrium.spi.session.Message;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** The budget and the counters of one account, user or address. Thread: any. */
final class Tenant {

  /** Who has the budget; the account is {@link Quota#ANY} for a budget across accounts. */
  record Id(Quota.Kind kind, String account, String name) {}

  /** What a record of a migration counts at least, which bounds their number. */
  private static final int MIN_RECORD_BYTES = 1024;

  private final Id id;
  private final Quota quota;

  /** One of its clients, by which other options find its quota. */
  private final Client member;

  private final Rate messageRate;
  private final Rate byteRate;
  private final Rate recordRate;
  private final Storage storage;
  private final Verdict tooManyMessages;
  private final Verdict tooManyBytes;
  private final Verdict full;
  private final LongAdder messages = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder slowed = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private volatile long seen;

  Tenant(Id id, Quota quota, Client member, Storage storage, long now) {
    this.id = id;
    this.quota = quota;
    this.member = member;
    this.storage = storage;
    this.messageRate = new Rate(quota.perSecond().messages(), now);
    this.byteRate = new Rate(quota.perSecond().bytes(), now);
    this.recordRate = new Rate(Recovery.ALLOWANCE, now);
    this.tooManyMessages = exceeded("messages_per_second");
    this.tooManyBytes = exceeded("bytes_per_second");
    this.full = exceeded("storage");
    this.seen = now;
  }

  private Verdict exceeded(String limit) {
    return Verdict.refuse(id.kind().key() + " quota exceeded (" + limit + ")");
  }

  Storage storage() {
    return storage;
  }

  /** Whether a message of a restore or migration passes beside the budget. */
  boolean exempts(Recovery kind, Message message, int size, long now) {
    return switch (kind) {
      case NONE -> false;
      case RECORD -> {
        int tokens = Math.max(size, MIN_RECORD_BYTES);
        boolean isFree =
            recordRate.delay(tokens, now) == 0
                && (!storage.covers(message) || storage.takesForFree(message, size));
        if (isFree) {
          recordRate.take(tokens, now);
        }
        yield isFree;
      }
      // An ordinary stream may have been given these subjects.
      case HISTORY, END_OF_RESTORE -> {
        if (kind == Recovery.END_OF_RESTORE) {
          storage.noteRestored();
        }
        storage.noteCopied(size);
        yield !storage.covers(message);
      }
    };
  }

  /** Nanoseconds until the rates allow a message. */
  long delay(int size, long now) {
    return Math.max(messageRate.delay(1, now), byteRate.delay(size, now));
  }

  Verdict refuseForRate(int size, long now) {
    refused.increment();
    return messageRate.delay(1, now) >= byteRate.delay(size, now) ? tooManyMessages : tooManyBytes;
  }

  Verdict refuseForStorage() {
    refused.increment();
    return full;
  }

  /** Charges a message; gives the nanoseconds that it has to wait. */
  long charge(Message message, int size, boolean isDeletion, long now) {
    long delay = Math.max(delay(size, now), isDeletion ? 0 : storage.charge(message, size, now));
    messageRate.take(1, now);
    byteRate.take(size, now);
    messages.increment();
    bytes.add(size);
    if (delay > 0) {
      slowed.increment();
    }
    return delay;
  }

  void touch(long now) {
    seen = now;
  }

  /** True if nobody has used the budget for some nanoseconds, and it has no debt. */
  boolean isIdle(long nanos, long now) {
    return now - seen > nanos && delay(0, now) == 0;
  }

  void save(JsonOut out) {
    out.beginObject().name("kind").value(id.kind().name());
    out.name("account").value(id.account()).name("name").value(id.name());
    out.name("messages").value(messages.sum()).name("bytes").value(bytes.sum());
    out.name("slowed").value(slowed.sum()).name("refused").value(refused.sum());
    out.name("seen").value(seen);
    SavedUsage.write(member, out.name("member"));
    messageRate.save(out.name("message_rate"));
    byteRate.save(out.name("byte_rate"));
    storage.save(out.name("storage"));
    out.endObject();
  }

  void restore(JsonObject saved) {
    messages.add(saved.number("messages"));
    bytes.add(saved.number("bytes"));
    slowed.add(saved.number("slowed"));
    refused.add(saved.number("refused"));
    seen = saved.number("seen");
    messageRate.restore(saved.object("message_rate"));
    byteRate.restore(saved.object("byte_rate"));
    storage.restore(saved.object("storage"));
  }

  void write(JsonOut out) {
    out.beginObject().name("kind").value(id.kind().key());
    out.name("account").value(id.account()).name("name").value(id.name());
    figures().forEach((name, value) -> out.name(name).value(value.longValue()));
    out.endObject();
  }

  Stream<Metric> metrics() {
    var labels = Map.of("kind", id.kind().key(), "account", id.account(), "name", id.name());
    return figures().entrySet().stream()
        .map(one -> new Metric("quota_" + one.getKey(), labels, one.getValue().doubleValue()));
  }

  /** The counters, and the limits that are set. */
  private Map<String, Long> figures() {
    Map<String, Long> figures = new LinkedHashMap<>();
    figures.put("messages", messages.sum());
    figures.put("bytes", bytes.sum());
    figures.put("slowed", slowed.sum());
    figures.put("refused", refused.sum());
    figures.put("max_messages_per_second", quota.perSecond().messages());
    figures.put("max_bytes_per_second", quota.perSecond().bytes());
    storage.addTo(figures);
    figures.entrySet().removeIf(one -> one.getKey().startsWith("max_") && one.getValue() == 0);
    return figures;
  }
}
