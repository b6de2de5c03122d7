package io.natrium.kernel.account;

import io.natrium.kernel.subject.WellKnownSubjects;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.Audit;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.audit.AuditObserver;
import io.natrium.spi.session.Message;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The audit observers of a server. Thread: any. */
@NullMarked
public final class AuditObservers implements Audit {

  private static final byte[] SYSTEM_REQUEST = "$SYS.REQ.".getBytes(StandardCharsets.US_ASCII);

  private volatile List<AuditObserver> observers = List.of();

  public synchronized void add(AuditObserver observer) {
    observers = Stream.concat(observers.stream(), Stream.of(observer)).toList();
  }

  public synchronized void remove(AuditObserver observer) {
    observers = observers.stream().filter(other -> !other.equals(observer)).toList();
  }

  public List<AuditObserver> all() {
    return observers;
  }

  @Override
  public boolean isObserved() {
    return !observers.isEmpty();
  }

  @Override
  public void report(AuditEvent event) {
    observers.forEach(observer -> observer.onEvent(event));
  }

  /** Reports a change of the server as a whole. */
  public void reportChange(String action, AuditEvent.Outcome outcome, Map<String, String> details) {
    report(new AuditEvent(AuditEvent.Kind.CHANGE, action, outcome, Actor.SERVER, "", details));
  }

  /** Whether a client's message has to go to {@link #reportRequest}. Does not allocate. */
  public boolean wants(Message message) {
    return isObserved()
        && (begins(message, WellKnownSubjects.JS) || begins(message, SYSTEM_REQUEST));
  }

  public void reportRequest(Actor actor, String account, Message request) {
    List<AuditObserver> now = observers;
    for (int i = 0; i < now.size(); i++) {
      now.get(i).onRequest(actor, account, request);
    }
  }

  private static boolean begins(Message message, byte[] prefix) {
    int from = message.subjectOffset();
    return message.subjectLength() >= prefix.length
        && Arrays.equals(message.buffer(), from, from + prefix.length, prefix, 0, prefix.length);
  }
}
