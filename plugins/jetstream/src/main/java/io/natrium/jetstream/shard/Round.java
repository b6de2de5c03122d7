package io.natrium.jetstream.shard;

import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.shared.log.RecordLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The order of a shard's work: Raft, API requests, new messages, timers, consumers, the commit,
 * sources and API requests again. Each part of it is bounded. Owner: the shard.
 */
@NullMarked
final class Round {

  /**
   * What a shard has once its log is open.
   *
   * @param journal this server's part of the log, which is all of it outside a cluster
   */
  record Store(
      RecordLog log,
      RecordLog journal,
      @Nullable ShardReplicas replicas,
      StreamTable table,
      ShardSources sources) {}

  /** For so long a settled message may have no record. */
  private static final long SETTLED_DELAY = 100_000_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final RecordLog log;
  private final RecordLog journal;
  private final @Nullable ShardReplicas replicas;
  private final StreamTable table;
  private final ShardConsumers consumers;
  private final ShardSources sources;
  private final StreamQueues queues;
  private final Alarms alarms;
  private final InlineFsync inlineFsync;
  private final WriteWindow window;
  private final MirrorReaders mirrorReaders = new MirrorReaders();
  private long settledBy = NEVER;
  private long batchesBefore;

  Round(
      Store store,
      StreamQueues queues,
      Alarms alarms,
      InlineFsync inlineFsync,
      WriteWindow window) {
    log = store.log();
    journal = store.journal();
    replicas = store.replicas();
    table = store.table();
    consumers = table.consumers();
    sources = store.sources();
    this.queues = queues;
    this.alarms = alarms;
    this.inlineFsync = inlineFsync;
    this.window = window;
  }

  /**
   * Does what there is to do; gives whether there is more to do at once. A guest runs no API
   * request and no timer of a stream.
   */
  boolean run(long now, boolean isGuest) {
    batchesBefore = table.batches();
    window.observe(now);
    if (replicas != null) {
      replicas.log().run();
    }
    // Ahead of the publishes, which could make them wait again.
    boolean isMore = !isGuest && queues.runRequests();
    isMore |= receive(now);
    if (!isGuest) {
      alarms.run(now);
    }
    isMore |= alarms.due() <= now;
    boolean isBusy = runConsumers(now);
    if (consumers.due() == 0 || !log.isEmpty() && replicas == null) {
      // What is committed in memory is in effect at once, and may wake consumers or add records.
      isBusy = runConsumers(now);
    }
    sources.run(now);
    mirrorReaders.run(now);
    isMore |= queues.parking().awaitsCommit() && commitsAtOnce();
    isMore |= !isGuest && queues.runRequests();
    window.observe(now);
    return isMore || isBusy || replicas != null && !log.isEmpty() && replicas.log().delay() == 0;
  }

  MirrorReaders mirrorReaders() {
    return mirrorReaders;
  }

  /** Says that an fsync may have ended outside a round. */
  void synced(long now) {
    window.observe(now);
  }

  /** Runs consumers and commits; gives whether they have more to do at once. */
  private boolean runConsumers(long now) {
    boolean isMore = consumers.run(now);
    writeSettled(now);
    if (!log.isEmpty()) {
      inlineFsync.commit(log);
    }
    return isMore;
  }

  /** Nobody waits for these records, so they go with others where there are any soon. */
  private void writeSettled(long now) {
    if (table.hasSettled()) {
      settledBy = Math.min(settledBy, now + SETTLED_DELAY);
      if (!log.isEmpty() || settledBy <= now) {
        table.writeSettled(now);
        settledBy = NEVER;
      }
    }
  }

  /** Takes messages that wait; gives whether some are left that can be taken at once. */
  private boolean receive(long now) {
    RoundRobin.Stop stop = queues.receive(window, now);
    return stop == RoundRobin.Stop.HELD ? commitsAtOnce() : stop == RoundRobin.Stop.MORE;
  }

  /** Commits; gives whether all is applied already, as in memory. */
  private boolean commitsAtOnce() {
    log.commit();
    // Beside records that await a quorum, another round helps only if this one has applied some.
    return window.isIdle() && (log.waiting() == 0 || table.batches() != batchesBefore);
  }

  /** What is waited for, except for archives, quorums and new messages. */
  List<Wait> waits(Answers answers) {
    List<Wait> waits = new ArrayList<>();
    if (journal.waiting() > 0 || journal.isThrottled()) {
      waits.add(new Wait("writes wait for an fsync or a sealing", table.batches()));
    }
    if (journal.oldestLoad() != 0) {
      waits.add(new Wait("a read waits for the disk", journal.oldestLoad()));
    }
    if (answers.awaited() instanceof Stream stream) {
      waits.add(Wait.of("a publish", stream, "its record", answers.answered()));
    }
    table
        .oldestTicket()
        .ifPresent(ticket -> waits.add(new Wait("a change waits for its record", ticket)));
    queues.report(waits, window.hasRoom() && !journal.isThrottled());
    return waits;
  }

  /** The ns until there is something to do. */
  long delay(long now) {
    long due = Math.min(queues.due(), Math.min(alarms.due(), consumers.due()));
    due = Math.min(due, Math.min(settledBy, sources.due()));
    due = Math.min(due, mirrorReaders.due());
    long delay = Math.min(Math.max(0, due - now), 1L << 40);
    return replicas == null ? delay : Math.min(delay, replicas.log().delay());
  }

  /** Takes messages before the end; gives whether some need another round. */
  boolean receiveLast(long now) {
    boolean hadRequests = queues.runRequests();
    receive(now);
    return hadRequests || queues.hasLeftovers() || queues.parking().awaitsCommit();
  }

  /** Stores the last records, and closes the log. */
  void finish(long now) throws IOException {
    sources.end();
    consumers.end(now);
    table.writeSettled(now);
    log.close();
  }
}
