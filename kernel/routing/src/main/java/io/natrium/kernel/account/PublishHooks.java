package io.natrium.kernel.account;

import io.natrium.kernel.permission.SenderRules;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.kernel.trace.TracePeer;
import io.natrium.kernel.trace.TraceRequest;
import io.natrium.spi.Registration;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.intercept.TraceObserver;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The limiters, observers and rules for senders and readers, which all accounts of a server share.
 * Thread: any.
 */
public final class PublishHooks {

  private final AtomicReference<List<PublishLimiter>> limiters = new AtomicReference<>(List.of());
  private final AtomicReference<List<TraceObserver>> observers = new AtomicReference<>(List.of());
  private final LongAdder unchecked = new LongAdder();
  private final AuditObservers audit = new AuditObservers();
  private volatile SenderRules senders = SenderRules.OFF;
  private volatile boolean checksDenies = true;

  /** Whether the deny rules of subscribe permissions hold for stored messages. */
  public boolean checksDenies() {
    return checksDenies;
  }

  public void checksDenies(boolean now) {
    checksDenies = now;
  }

  public AuditObservers audit() {
    return audit;
  }

  public SenderRules senders() {
    return senders;
  }

  public void senders(SenderRules rules) {
    senders = rules;
  }

  public Registration limit(PublishLimiter hook) {
    return add(limiters, hook);
  }

  public void remove(PublishLimiter hook) {
    drop(limiters, hook);
  }

  /** Counts the publishes that were refused because a limiter could not judge them. */
  public LongAdder unchecked() {
    return unchecked;
  }

  public Registration observe(TraceObserver hook) {
    return add(observers, hook);
  }

  private static <T> Registration add(AtomicReference<List<T>> hooks, T hook) {
    hooks.updateAndGet(all -> Stream.concat(all.stream(), Stream.of(hook)).toList());
    return () -> drop(hooks, hook);
  }

  private static <T> void drop(AtomicReference<List<T>> hooks, T hook) {
    hooks.updateAndGet(all -> all.stream().filter(one -> one != hook).toList());
  }

  /** The same immutable list until a limiter comes or goes. */
  public List<PublishLimiter> limiters() {
    return limiters.get();
  }

  public boolean isObserved() {
    return !observers.get().isEmpty();
  }

  /** Begins a trace for observers alone; null if none wants one of this message. */
  public MessageTrace sample(TracePeer publisher, Message message, int size) {
    String parent =
        isObserved() ? HeaderBlock.value(HeaderBlock.of(message), TraceRequest.PARENT) : null;
    if (parent == null) {
      return null;
    }
    List<TraceObserver> samplers = new ArrayList<>();
    for (TraceObserver observer : observers.get()) {
      if (observer.samples(publisher.account(), parent)) {
        samplers.add(observer);
      }
    }
    if (samplers.isEmpty()) {
      return null;
    }
    TraceRequest request =
        TraceRequest.in(message.buffer(), message.headerOffset(), message.headerLength());
    return request == null || !request.external()
        ? null
        : new MessageTrace(request, "", publisher, message.subject(), size).sampledBy(samplers);
  }

  /** Gives a complete trace to those who sampled it, or to all if a client or an account asked. */
  public void traced(MessageTrace trace) {
    for (TraceObserver observer : trace.samplers().isEmpty() ? observers.get() : trace.samplers()) {
      JsonOut document = new JsonOut();
      trace.write(document, server -> {});
      observer.onTrace(document.bytes());
    }
  }
}
