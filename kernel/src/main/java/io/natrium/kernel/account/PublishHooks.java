package io.natrium.kernel.account;

import io.natrium.kernel.trace.MessageTrace;
import io.natrium.kernel.trace.TracePeer;
import io.natrium.kernel.trace.TraceRequest;
import io.natrium.spi.Registration;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.intercept.TraceObserver;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.concurrent.atomic.AtomicReference;

/** The limiter and the trace observer, which all accounts of a server share. Thread: any. */
public final class PublishHooks {

  private final AtomicReference<PublishLimiter> limiter = new AtomicReference<>();
  private final AtomicReference<TraceObserver> observer = new AtomicReference<>();

  public Registration limit(PublishLimiter hook) {
    return set(limiter, hook, "limiter");
  }

  public Registration observe(TraceObserver hook) {
    return set(observer, hook, "trace observer");
  }

  private static <T> Registration set(AtomicReference<T> place, T hook, String name) {
    if (!place.compareAndSet(null, hook)) {
      throw new IllegalStateException("the server has a " + name + " already");
    }
    return () -> place.compareAndSet(hook, null);
  }

  /** Null for none. */
  public PublishLimiter limiter() {
    return limiter.get();
  }

  public boolean isObserved() {
    return observer.get() != null;
  }

  /** Begins a trace for the observer alone; null if it does not want one of this message. */
  public MessageTrace sample(TracePeer publisher, Message message, int size) {
    TraceObserver now = observer.get();
    String parent =
        now == null ? null : HeaderBlock.value(HeaderBlock.of(message), TraceRequest.PARENT);
    if (parent == null || !now.samples(publisher.account(), parent)) {
      return null;
    }
    TraceRequest request =
        TraceRequest.in(message.buffer(), message.headerOffset(), message.headerLength());
    return request == null || !request.external()
        ? null
        : new MessageTrace(request, "", publisher, message.subject(), size);
  }

  /** Gives a complete trace to the observer, if there is one. */
  public void traced(MessageTrace trace) {
    TraceObserver now = observer.get();
    if (now != null) {
      JsonOut document = new JsonOut();
      trace.write(document, server -> {});
      now.onTrace(document.bytes());
    }
  }
}
