package io.natrium.jetstream.consumer;

import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.protocol.Outlet;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.consumer.receiver.HeldSends;
import io.natrium.jetstream.consumer.running.ConsumerLog;
import io.natrium.jetstream.consumer.running.RecoveredConsumers;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.ConsumerReplica;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of a replicated stream. Running consumers are ahead of their records, so the
 * committed state is kept beside them, on the leader too. Owner: the shard.
 */
final class ReplicatedConsumers implements ConsumerReplica {

  private final Shard shard;
  private final StreamConsumers running;
  private final ConsumerSubscriptions subscriptions;

  /** The logs of the shard that have something to write. */
  private final Set<ConsumerLog> dueLogs;

  private final HeldSends.Pool pool;
  private RecoveredConsumers committed;

  /** Null once the stream has left the shard. */
  private @Nullable HeapBudget heap;

  /** Bytes that the budget counts for the committed state. */
  private long counted;

  private ConsumerLog log;
  private boolean leads;
  private volatile boolean isRunning;
  private volatile int count;

  ReplicatedConsumers(
      Shard shard,
      StreamConsumers running,
      ConsumerSubscriptions subscriptions,
      Set<ConsumerLog> dueLogs,
      HeldSends.Pool pool,
      RecoveredConsumers committed) {
    this.shard = shard;
    this.running = running;
    this.subscriptions = subscriptions;
    this.dueLogs = dueLogs;
    this.pool = pool;
    this.committed = committed;
    heap = running.host().context().heap();
    log = new ConsumerLog(shard.log());
    subscriptions.park(); // a stream that gets a group may have been running
    follow();
  }

  /** Thread: any. */
  boolean isRunning() {
    return isRunning;
  }

  /** How many consumers the stream has. Thread: any; a snapshot. */
  int count() {
    return isRunning ? running.host().count() : count;
  }

  /** The committed consumers of a stream that is offline for a reason. */
  OfflineConsumers offline(String reason) {
    return new OfflineConsumers(running.host().number(), reason, committed);
  }

  /** Whether the group takes records of the consumers. */
  boolean leads() {
    return leads;
  }

  @Override
  public String obstacle() {
    return committed.obstacle(running.host().number());
  }

  /** The consumers as they are committed, while they do not run. Publishes nothing. */
  List<ConsumerInfo> list(long now) {
    return inspect(name -> true, on -> on.list(now), now);
  }

  /** Looks at some of them likewise, chosen by name. */
  <T> T inspect(Predicate<String> choice, Function<StreamConsumers, T> body, long now) {
    ConsumerLog own = log;
    running.host().replicate(new ConsumerLog(shard.log())); // nothing writes it
    try {
      write(
          record -> {
            if (choice.test(record.message().subject())) {
              running.restore(ConsumerRecord.read(record), false, now);
            }
          });
      return body.apply(running);
    } finally {
      running.release();
      running.host().replicate(own);
    }
  }

  @Override
  public void apply(Record record) {
    committed.take(record);
    count = committed.count();
    countHeap();
    log.onApplied(record.sequence());
  }

  @Override
  public void write(java.util.function.Consumer<Record> to) {
    committed.write(to);
  }

  @Override
  public void clear() {
    committed = new RecoveredConsumers();
    count = 0;
    countHeap();
  }

  /** Running consumers count their committed state themselves. */
  private void countHeap() {
    if (heap != null) {
      counted = heap.follow(counted, isRunning ? 0 : committed.memory());
    }
  }

  /** Gives back its share of the heap for good. */
  void release() {
    if (heap != null) {
      counted = heap.follow(counted, 0);
      heap = null;
    }
  }

  @Override
  public void leadOffline() {
    ConsumerLog own = new ConsumerLog(shard.log(), new HeldSends(pool));
    own.begin(committed.written());
    own.onDue(() -> dueLogs.add(own));
    log = own;
    running.host().replicate(own);
    leads = true;
  }

  @Override
  public void lead() {
    if (!leads) {
      leadOffline();
    }
    subscriptions.allow(true);
    write(record -> running.restore(ConsumerRecord.read(record), shard.now()));
    // The former leader may have ended between a change of the consumers and the removals from it.
    running.retention().sweep();
    isRunning = true;
    countHeap();
    redirect();
    running.all().forEach(this::redirectLostPulls);
  }

  /**
   * Has the clients pull again that were waiting at the former leader. The commit in between gives
   * the subscription to pull requests time to reach the other servers.
   */
  private void redirectLostPulls(ScheduledConsumer each) {
    List<byte[]> replies = each.consumer().state().pulls().takeAll();
    if (replies.isEmpty()) {
      return;
    }
    Outlet outlet = each.consumer().gate().direct();
    running.host().onChanged(each, shard.now());
    log.whenStored(
        problem -> {
          if (problem == null) { // else the next leader has them
            replies.forEach(reply -> Status.send(outlet, reply, Status.LEADERSHIP_CHANGE));
          }
        });
  }

  @Override
  public void flush() {
    log.flush(shard.now());
  }

  @Override
  public void withdraw() {
    running.hold();
  }

  @Override
  public void relay(Predicate<Message> relay) {
    subscriptions.relay(relay);
  }

  @Override
  public void endRelay() {
    subscriptions.endRelay();
  }

  @Override
  public void finish() {
    subscriptions.park();
    log.flush(shard.now());
    stop();
  }

  @Override
  public void redirect() {
    subscriptions.redirect();
  }

  @Override
  public void follow() {
    stop();
    log.abandon(new IOException("the leader of the stream has changed"));
    dueLogs.remove(log);
  }

  @Override
  public void deposed() {
    subscriptions.deposed();
  }

  @Override
  public void deleting() {
    running.close(Status.CONSUMER_DELETED);
  }

  private void stop() {
    count = committed.count();
    leads = false;
    isRunning = false;
    subscriptions.allow(false);
    running.release();
    countHeap();
  }
}
