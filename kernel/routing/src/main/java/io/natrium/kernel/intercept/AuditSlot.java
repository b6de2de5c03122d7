package io.natrium.kernel.intercept;

import io.natrium.kernel.account.AuditObservers;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.audit.AuditObserver;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The place of a plugin's audit observer. While the plugin is away, it holds events and requests
 * for the next observer, and counts those for which it has no room. Thread: any.
 */
@NullMarked
public final class AuditSlot implements InterceptorSlot, AuditObserver {

  /** For each list. They are apart so that acknowledgements cannot crowd out events. */
  private static final int MAX_HELD = 4_096;

  private static final int MAX_SUBJECT = 1_024;
  private static final int MAX_PAYLOAD = 256;
  private static final long MAX_CALL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Request(Actor actor, String account, Message message) {}

  private final AuditObservers observers;
  private final String owner;
  private final AtomicInteger eventsInCall = new AtomicInteger();
  private final List<AuditEvent> events = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private final LongAdder missed = new LongAdder();
  private volatile @Nullable AuditObserver observer;

  private AuditSlot(AuditObservers observers, String owner) {
    this.observers = observers;
    this.owner = owner;
  }

  /** Registers an observer, in the slot that its owner has left if there is one. */
  public static AuditSlot take(AuditObservers observers, String owner, AuditObserver observer) {
    List<AuditSlot> left = leftBy(observers, owner);
    AuditSlot slot = left.isEmpty() ? new AuditSlot(observers, owner) : left.getFirst();
    slot.fill(observer);
    if (left.isEmpty()) {
      observers.add(slot);
    }
    return slot;
  }

  static List<AuditSlot> left(AuditObservers observers) {
    return observers.all().stream()
        .filter(each -> each instanceof AuditSlot slot && slot.observer == null)
        .map(AuditSlot.class::cast)
        .toList();
  }

  static List<AuditSlot> leftBy(AuditObservers observers, String owner) {
    return left(observers).stream().filter(slot -> slot.owner.equals(owner)).toList();
  }

  String owner() {
    return owner;
  }

  private synchronized void fill(AuditObserver next) {
    events.forEach(next::onEvent);
    requests.forEach(held -> next.onRequest(held.actor(), held.account(), held.message()));
    events.clear();
    requests.clear();
    observer = next;
    long count = missed.sumThenReset();
    if (count > 0) {
      next.onMissed(count);
    }
  }

  @Override
  public void onEvent(AuditEvent event) {
    eventsInCall.incrementAndGet();
    try {
      AuditObserver now = observer;
      if (now == null) {
        hold(event);
      } else {
        now.onEvent(event);
      }
    } finally {
      eventsInCall.decrementAndGet();
    }
  }

  @Override
  public void onRequest(Actor actor, String account, Message request) {
    AuditObserver now = observer;
    if (now == null) {
      hold(actor, account, request);
    } else {
      now.onRequest(actor, account, request);
    }
  }

  private synchronized void hold(AuditEvent event) {
    AuditObserver back = observer;
    if (back != null) {
      back.onEvent(event);
    } else if (events.size() < MAX_HELD) {
      events.add(event);
    } else {
      missed.increment();
    }
  }

  private synchronized void hold(Actor actor, String account, Message request) {
    AuditObserver back = observer;
    if (back != null) {
      back.onRequest(actor, account, request);
    } else if (requests.size() < MAX_HELD && request.subjectLength() <= MAX_SUBJECT) {
      int from = request.payloadOffset();
      byte[] start =
          Arrays.copyOfRange(
              request.buffer(), from, from + Math.min(request.payloadLength(), MAX_PAYLOAD));
      requests.add(new Request(actor, account, Message.of(request.subject(), null, null, start)));
    } else {
      missed.increment();
    }
  }

  /** Waits for the events that are on their way, so that none arrives after the plugin's stop. */
  @Override
  public void leave() {
    observer = null;
    long began = System.nanoTime();
    while (eventsInCall.get() > 0 && System.nanoTime() - began < MAX_CALL_NANOS) {
      LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(100));
    }
  }

  @Override
  public void close() {
    observers.remove(this);
    leave();
  }
}
