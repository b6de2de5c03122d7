package io.natrium.mqtt.account;

import io.natrium.mqtt.account.DueRecords.Due;
import io.natrium.mqtt.account.DueRecords.Reason;
import io.natrium.mqtt.session.AllowedWill;
import io.natrium.mqtt.session.Presence;
import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.time.MessageAges;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.mqtt.will.Claim;
import io.natrium.mqtt.will.Departure;
import io.natrium.shared.jetstream.StoredPlace;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the sessions that no connection holds: ends those of a server that has crashed, and
 * publishes wills after their delays. All servers do that, and the first write to a record decides
 * which of them goes on. Owned by the plugin's thread, unless a method says otherwise.
 */
public final class OrphanedSessions implements SessionWatch.Listener {

  private static final Logger LOG = LoggerFactory.getLogger(OrphanedSessions.class);
  private static final int AT_A_TIME = 64;

  /** Also the head start of the server that has stored a delayed will. */
  private static final long RETRY_MILLIS = 1000;

  private final MqttAccount account;
  private final SessionWatch watch;
  private final SessionHolders holders;
  private final Executor thread;
  private final DueRecords records;
  private int inFlight;

  /** Later records with the name of this server may be those of another with the same name. */
  private boolean firstReading = true;

  OrphanedSessions(
      MqttAccount account, SessionWatch watch, SessionHolders holders, Executor thread) {
    this.account = account;
    this.watch = watch;
    this.holders = holders;
    this.thread = thread;
    records = new DueRecords(account.wills().heap());
  }

  @Override
  public void onRecord(String client, StoredSession session, StoredPlace place) {
    Due known = records.get(client);
    if (known != null && known.sequence() >= place.sequence()) {
      return;
    }
    records.remove(client);
    long now = Monotonic.millis();
    if (session.presence().phase() == Presence.Phase.WILL_DELAYED) {
      long age = watch.isCurrent() ? 0 : MessageAges.SYSTEM.ageOf(place.time());
      records.put(
          new Due(
              client,
              place.sequence(),
              Reason.DELAYED_WILL,
              now - age + session.willDelay() * 1000 + RETRY_MILLIS,
              null));
    } else if (isOwnOrphan(session)) {
      records.put(new Due(client, place.sequence(), Reason.OWN_ORPHAN, now, null));
    } else if (session.presence().claim() != 0 && holders.isGone(session.server())) {
      records.put(new Due(client, place.sequence(), Reason.SERVER_GONE, now, null));
    }
  }

  private boolean isOwnOrphan(StoredSession session) {
    long claim = session.presence().claim();
    Occupant occupant = account.identifiers().occupant(session.clientId());
    return (firstReading || account.wills().isOwn(claim))
        && account.identifiers().isOwn(session.server())
        && (occupant == null || occupant.claim().filter(it -> it.number() == claim).isEmpty());
  }

  /** A connection of this server has left a delayed will in its record. Thread: any. */
  public void onDelayed(SessionRecord record, StoredSession session) {
    Due due =
        new Due(
            record.client(),
            record.sequence(),
            Reason.DELAYED_WILL,
            Monotonic.millis() + session.willDelay() * 1000,
            session.will().orElseThrow());
    thread.execute(() -> putUnlessReplaced(due));
  }

  private void putUnlessReplaced(Due due) {
    Due known = records.get(due.client());
    if (account.isOpen() && (known == null || known.sequence() <= due.sequence())) {
      records.put(due);
    }
  }

  /** For how many whole seconds the will of a loaded session has waited. Thread: any. */
  public long waited(SessionRecord record, StoredSession session) {
    if (session.presence().phase() != Presence.Phase.WILL_DELAYED) {
      return 0;
    }
    Due known = records.get(record.client());
    // Dates come last: the leader of the stream may have another clock.
    if (known != null && known.sequence() == record.sequence()) {
      return waited(known, session);
    }
    return watch.isCurrent() ? 0 : record.willAge() / 1000;
  }

  private static long waited(Due due, StoredSession session) {
    return Math.max(0, Monotonic.millis() - due.at() + session.willDelay() * 1000) / 1000;
  }

  @Override
  public void onCaughtUp() {
    firstReading = false;
    endDue();
  }

  /** Ends the sessions whose time has come. That needs no feed for the wills of this server. */
  void endDue() {
    while (inFlight < AT_A_TIME) {
      Due due = records.poll(Monotonic.millis());
      if (due == null) {
        return;
      }
      inFlight++;
      SessionRecord record = new SessionRecord(account.api(), due.client());
      record
          .peek()
          .thenComposeAsync(
              found ->
                  found.isPresent() && record.sequence() == due.sequence()
                      ? end(due, record, found.get())
                      : CompletableFuture.completedStage(true),
              thread)
          .whenCompleteAsync(
              (settled, failure) -> {
                inFlight--;
                if (failure != null) {
                  LOG.debug("Unable to end an MQTT session, will try again", failure);
                }
                if (failure == null ? !settled : !StreamException.lacksStream(failure)) {
                  putUnlessReplaced(due.movedTo(Monotonic.millis() + RETRY_MILLIS));
                }
                endDue();
              },
              thread);
    }
  }

  /** Gives false if a connection is in the way, which may fail before it changes the record. */
  private CompletionStage<Boolean> end(Due due, SessionRecord record, StoredSession found) {
    if (due.reason() == Reason.SERVER_GONE && !holders.isGone(found.server())) {
      return CompletableFuture.completedStage(true);
    }
    Caretaker caretaker = new Caretaker();
    ClientIdentifiers identifiers = account.identifiers();
    if (!account.isOpen() || !identifiers.occupyIfFree(found.clientId(), caretaker)) {
      return CompletableFuture.completedStage(false);
    }
    Claim claim = account.wills().claim(record);
    boolean hasWaited = due.reason() == Reason.DELAYED_WILL;
    if (found.will().isEmpty() || (!hasWaited && found.willDelay() > 0)) {
      StoredSession left = found.with(found.presence().endedBy(claim.number()));
      return caretaker
          .leaveAfter(record.release(left), identifiers, found.clientId())
          .thenApply(stored -> true);
    }
    StoredSession session = hasWaited ? found.after(waited(due, found)) : found;
    AllowedWill will = due.checked() == null ? found.will().get() : due.checked();
    CompletionStage<Departure> taken = account.wills().recover(claim, session, will);
    caretaker.leaveAfter(taken.thenCompose(caretaker::await), identifiers, found.clientId());
    return taken.thenApply(departure -> true);
  }

  /** Thread: any. */
  int delayedWills() {
    return records.delayedWills();
  }

  /** The stream or the account is gone, or the plugin stops. */
  void forget() {
    records.clear();
    firstReading = true;
  }
}
