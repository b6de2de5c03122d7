package io.natrium.audit;

import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.AuditEvent;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Records the first login, refusal or failure of its kind in an interval at once, and sums its
 * repeats. Thread: any.
 */
final class EventSums {

  private static final class Sum {
    private long count;
    private long first;
    private long last;
  }

  /**
   * @param isOverflow whether the event stands for all further ones of its owner
   */
  private record Key(AuditEvent event, boolean isOverflow) {}

  private final RecordFormat format;
  private final Backlog backlog;
  private final int maxKeys;
  private Map<Key, Sum> sums = new LinkedHashMap<>();
  private KeyQuota quota;

  EventSums(RecordFormat format, Backlog backlog, int maxKeys) {
    this.format = format;
    this.backlog = backlog;
    this.maxKeys = maxKeys;
    quota = new KeyQuota(maxKeys);
  }

  synchronized void add(AuditEvent event) {
    Key key = new Key(event, false);
    if (!sums.containsKey(key)) {
      Actor owner = ownerOf(event.actor());
      if (quota.take(owner.json())) {
        sums.put(key, new Sum());
        backlog.add(format.of(event, out -> {}), 1);
        return;
      }
      key =
          new Key(
              new AuditEvent(
                  event.kind(), event.action(), event.outcome(), owner, event.account(), Map.of()),
              true);
      if (!sums.containsKey(key) && !quota.takeOverflow()) {
        backlog.lose(1, format.now());
        return;
      }
    }
    Sum sum = sums.computeIfAbsent(key, absent -> new Sum());
    sum.last = format.now();
    if (sum.count++ == 0) {
      sum.first = sum.last;
    }
  }

  /** The part of a client that it cannot vary: its user, or its address until it is let in. */
  private static Actor ownerOf(Actor actor) {
    return actor.account().isEmpty()
        ? new Actor("", "", actor.host(), "", "")
        : new Actor(actor.account(), actor.user(), "", "", "");
  }

  /** Records the repeats, and begins a new interval. */
  void flush() {
    Map<Key, Sum> ended;
    synchronized (this) {
      ended = sums;
      sums = new LinkedHashMap<>();
      quota = new KeyQuota(maxKeys);
    }
    ended.forEach(
        (key, sum) -> {
          if (sum.count > 0) {
            backlog.add(
                format.of(
                    key.event(),
                    out ->
                        RecordFormat.period(out, sum.first, sum.last)
                            .name("count")
                            .value(sum.count)
                            .optional("overflow", key.isOverflow())),
                sum.count);
          }
        });
  }
}
