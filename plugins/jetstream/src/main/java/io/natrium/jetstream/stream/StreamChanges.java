package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.InFlight;
import io.natrium.jetstream.ingest.PendingChanges;
import io.natrium.jetstream.ingest.PendingRemovals;
import io.natrium.jetstream.ingest.Publishing;
import io.natrium.jetstream.ingest.Removals;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adds the records of requests that change a stream, and knows the configuration that they lead to.
 * Owner: the shard.
 */
public final class StreamChanges {

  private final long number;
  private final String account;
  private final long created;
  private final RecordLog log;
  private final Removals removals;
  private final InFlight inFlight;
  private final PendingChanges pending;
  private final PendingRemovals pendingRemovals;
  private final StreamLifecycle lifecycle;
  private final Record record = new Record();
  private @Nullable StreamConfig upcoming;

  StreamChanges(
      long number,
      String account,
      long created,
      RecordLog log,
      Removals removals,
      Publishing publishing,
      StreamLifecycle lifecycle) {
    this.number = number;
    this.account = account;
    this.created = created;
    this.log = log;
    this.removals = removals;
    this.lifecycle = lifecycle;
    inFlight = publishing.inFlight();
    pending = publishing.check().changes();
    pendingRemovals = publishing.check().removals();
  }

  public PendingRemovals pendingRemovals() {
    return pendingRemovals;
  }

  public PendingChanges pending() {
    return pending;
  }

  /** Whether every publish and copy has to wait, for an update, a deletion or a long rollup. */
  boolean holdsPublishes() {
    return lifecycle.state() == StreamLifecycle.State.DELETING
        || pending.has(PendingChanges.Kind.UPDATE)
        || pendingRemovals.isRollingUp();
  }

  /** Whether a new message or configuration may remove an old message to keep a limit. */
  public boolean displaces(StreamConfig config) {
    if (config.equals(upcoming)) {
      upcoming = config; // so that they compare at once from now on
    }
    return config != upcoming
        || config.maxMsgsPerSubject() > 0
        || config.discard() == Discard.OLD && (config.maxMsgs() > 0 || config.maxBytes() > 0);
  }

  /** Nothing is in flight, and this configuration is in effect. */
  void reset(StreamConfig config) {
    upcoming = config;
  }

  /** Adds a record of a purge, whose result has the ticket. */
  public void purge(AccountStreams.Purge purge, long ticket, long now) {
    removals.writeSettled(now);
    log.add(PurgeRecord.write(purge, record, number, ticket, now));
    if (PurgeRecord.isAll(purge.subject())) {
      inFlight.skipTo(purge.before() - 1);
    }
  }

  /** Adds a record of a purge of a subject that nobody waits for. */
  void purge(String subject, long now) {
    purge(new AccountStreams.Purge(subject, 0, 0), 0, now);
  }

  /** Adds a record of a message that is deleted, whose result has the ticket. */
  public void deleteMessage(long sequence, boolean erase, long ticket, long now) {
    removals.writeDeletion(sequence, erase, ticket, now);
  }

  /** Adds a record of a batch of a {@link RemovalPlan}, whose result has the ticket. */
  public void remove(long[] sequences, long ticket, long now) {
    removals.writeAll(sequences, ticket, now);
  }

  /** Adds a record that changes nothing: its result says that those before it are in effect. */
  public void mark(long ticket, long now) {
    removals.writeEmpty(ticket, now);
  }

  /** Adds a record of another configuration, whose result has the ticket. */
  public void update(StreamConfig changed, long ticket, long now) {
    update(changed, Map.of(), ticket, now);
  }

  /** Adds such a record that also sets positions in other streams, by the names of the sources. */
  public void update(
      StreamConfig changed, Map<String, SourcePosition> positions, long ticket, long now) {
    removals.writeSettled(now);
    upcoming = changed;
    log.add(
        StreamState.of(account, created, changed, SourcePositions.of(positions))
            .write(record, number, ticket, now)
            .storeTwice(true));
  }

  /** Adds a record of positions in other streams beside those it has. */
  void note(byte[] positions) {
    if (upcoming != null
        && lifecycle.takesRecords()) { // else the record would create the stream again
      StreamState state = StreamState.of(account, created, upcoming, positions);
      log.add(state.write(record, number, 0, created));
    }
  }

  /** Adds a record of the end of the stream, whose result has the ticket. */
  public void delete(long ticket, long now) {
    lifecycle.beginDeletion();
    record.set(RecordType.STREAM_DELETED, number, ticket, now);
    record.message().wrap(new byte[0]).subject(0, 0).headers(0, 0).payload(0, 0);
    log.add(record.storeTwice(true));
  }
}
