package io.natrium.jetstream.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.Compression;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.messages.Removal;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.shard.Junction;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.ConsumerReplica;
import io.natrium.jetstream.stream.IndexPrefetch;
import io.natrium.jetstream.stream.LeaderlessDrops;
import io.natrium.jetstream.stream.Replica;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.raft.Group;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.shared.raft.PieceSource;
import io.natrium.shared.raft.ReplicatedState;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A stream as the state of its group. Every replica applies the same records. Only the leader
 * decides: it takes publishes and requests, and runs timers, sources and consumers. Owner: the
 * shard.
 */
final class StreamReplica implements ReplicatedState, Replica {

  /** With the value {@code any} in the metadata of a stream, followers answer direct gets too. */
  private static final String DIRECT_GET = "natrium.direct_get";

  private static final byte[] NO_RESPONDERS = "NATS/1.0 503\r\n\r\n".getBytes(UTF_8);

  /** In records of settled messages in place of a ticket. */
  private static final long SETTLED = -2;

  private enum Role {
    FOLLOWER,
    /** The stream is getting a group of one; publishes wait until that leads. */
    FOUNDER,
    LEADER,
    /** A leader that only deletes consumers, because one of them needs a newer release. */
    OFFLINE,
    /** A leader that has begun a transfer. */
    LEAVING,
    /** A leader that adds no more records. */
    FINISHED
  }

  /** How the last leadership has ended, which tells who answers the publishes that still arrive. */
  private enum Exit {
    NONE,
    /** By a transfer without a relay, so no other server has got them. */
    HANDED_OVER,
    /** Without a transfer, so the next leader may have got them too. */
    DEPOSED
  }

  private final Shard shard;
  private final Group group;
  private final Replicas.Listener listener;
  private final int pieceBytes;
  private final long relayBytes;

  /** Its own, so that a group without a majority holds up no acknowledgement of another stream. */
  private final Answers answers;

  private final Map<Long, CompletableFuture<Long>> tickets = new HashMap<>();
  private final NavigableSet<Long> settled = new TreeSet<>();

  /** How many settled messages each record in flight has, and their sum. */
  private final ArrayDeque<Integer> leavingByRecord = new ArrayDeque<>(0);

  private long leaving;
  private Stream stream;
  private ConsumerReplica consumers;
  private StreamSnapshot snapshot;
  private IndexPrefetch prefetch;
  private RelaySender sender;
  private RelayReceiver receiver;
  private LeaderWatch leaderWatch;
  private Role role = Role.FOLLOWER;
  private Exit exit = Exit.NONE;
  private long ticketsGiven;

  StreamReplica(Shard shard, Group group, Replicas.Listener listener, GroupHost.Limits limits) {
    this.shard = shard;
    answers = new Answers(shard.buffers());
    this.group = group;
    this.listener = listener;
    pieceBytes = limits.piece();
    relayBytes = limits.entry() / 2;
  }

  /** Takes the stream, as a follower. */
  void attach(Stream given, ConsumerReplica ofStream) {
    stream = given;
    consumers = ofStream;
    snapshot = new StreamSnapshot(given, shard.table(), ofStream, shard.log());
    prefetch = new IndexPrefetch(given);
    sender =
        new RelaySender(shard, given, group, relayBytes, this::unsubscribe, this::noResponders);
    receiver = new RelayReceiver(shard, given, group.succession());
    leaderWatch = new LeaderWatch(given, group.succession(), () -> shard.table().announce(given));
    given.replica(this);
    group.account(given.account());
    given.messages().losses().repairBy(group);
  }

  @Override
  public void adopt(boolean isOnlyFounder) {
    become(isOnlyFounder ? Role.FOUNDER : Role.FOLLOWER);
    if (!isOnlyFounder) {
      redirect();
    }
  }

  @Override
  public Group group() {
    return group;
  }

  @Override
  public boolean leads() {
    return role != Role.FOLLOWER;
  }

  @Override
  public boolean decides() {
    return role == Role.LEADER || role == Role.LEAVING;
  }

  @Override
  public boolean takesPublishes() {
    return role == Role.LEADER || role == Role.FOUNDER || sender.isSubscribed();
  }

  @Override
  public boolean takesGets() {
    return takesPublishes() || sharesGets() && group.isInTouch();
  }

  @Override
  public Optional<LeaderlessDrops> leaderless() {
    return leaderWatch.drops();
  }

  @Override
  public void routeChanged(String peer, boolean isOpen) {
    leaderWatch.routeChanged(peer, isOpen);
  }

  @Override
  public boolean sharesGets() {
    return "any".equals(stream.config().metadata().get(DIRECT_GET));
  }

  @Override
  public boolean isLatest() {
    return role == Role.FOUNDER || group.hasLease();
  }

  @Override
  public boolean awaitLease(Waiter reader) {
    boolean waits = group.awaitsLease();
    if (waits) {
      reader.suspend();
      group.afterLeaseWait(reader.whenLoaded());
    }
    return waits;
  }

  @Override
  public boolean publish(Message message, long now) {
    if (role != Role.LEADER && sender.take(Junction.Kind.PUBLISH, message)) {
      return true;
    }
    if (stream.lifecycle().isEnding() && exit != Exit.DEPOSED) {
      boolean isTaken = stream.publish(message, now, answers);
      answers.send();
      return isTaken;
    }

    if (!decides()) {
      turnAway(message);
      if (role == Role.FOUNDER) {
        return false;
      }
      stream.ingest().lostLead(message);
      return true;
    }
    if (!settled.isEmpty() && stream.changes().displaces(stream.config())) {
      writeSettled(); // or a limit could remove another message although there is room
    }
    group.boundary();
    group.wake();
    return stream.publish(message, now, answers);
  }

  /**
   * Tells a publisher to try again, after a transfer without a relay. After any other change of
   * leader the new leader may have got the same publish, so the publisher hears nothing from here.
   */
  private void turnAway(Message request) {
    if (exit == Exit.HANDED_OVER) {
      noResponders(request);
    }
  }

  @Override
  public boolean relayGet(Message request) {
    return sender.take(Junction.Kind.GET, request);
  }

  private void unsubscribe() {
    consumers.endRelay();
    shard.table().announce(stream);
  }

  private void noResponders(Message request) {
    if (request.replyLength() > 0 && stream.outbox() != null) {
      stream.outbox().send(Message.of(request.reply(), null, NO_RESPONDERS, new byte[0]));
    }
  }

  @Override
  public long ticket(CompletableFuture<Long> result) {
    if (!decides()) {
      throw ErrorCode.CLUSTER_NOT_AVAILABLE.exception();
    }
    tickets.put(++ticketsGiven, result);
    return ticketsGiven;
  }

  @Override
  public void settle(long sequence) {
    if (decides() && stream.messages().queries().mayContain(sequence) && settled.add(sequence)) {
      stream.changes().pendingRemovals().settling();
      group.wake();
    }
  }

  @Override
  public long leaving() {
    return leaving + settled.size();
  }

  @Override
  public void flush() {
    if (role == Role.OFFLINE && stream.lifecycle().offlineReason().isEmpty()) {
      lead();
    }
    writeSettled();
    applied(); // rejections wait for no entry
  }

  private void writeSettled() {
    if (!settled.isEmpty()) {
      consumers.flush(); // an ack is committed with the removal that it causes
      Removal removal = new Removal().begin();
      settled.forEach(sequence -> removal.add(sequence, sequence));
      leavingByRecord.add(settled.size());
      leaving += settled.size();
      settled.clear();
      shard.log().add(removal.finish(new Record(), stream.number(), SETTLED, shard.now()));
    }
  }

  @Override
  public void prepare(Record record) {
    record.compress(
        record.type() == RecordType.MESSAGE && stream.config().compression() == Compression.S2);
  }

  @Override
  public boolean mayNeedDisk() {
    return stream != null && stream.messages().pages().hasPaged();
  }

  @Override
  public boolean load(Record record, long bytesAhead, Runnable whenLoaded) {
    return prefetch.load(record, bytesAhead, whenLoaded);
  }

  @Override
  public Object apply(long index, Record record, long position) {
    if (StreamTable.isOfConsumer(record.type())) {
      consumers.apply(record);
      if (record.type() == RecordType.CONSUMER_DELETED
          && !stream.lifecycle().offlineReason().isEmpty()
          && canServe()) {
        stream.lifecycle().offline("");
      }
    } else if (record.type() != RecordType.MESSAGE) {
      CompletableFuture<Long> waiting = tickets.remove(record.sequence());
      long result = shard.table().put(stream, record, position);
      if (record.type() == RecordType.REMOVED && record.sequence() == SETTLED && leaving > 0) {
        leaving -= leavingByRecord.remove();
      }
      if (waiting != null) {
        waiting.complete(result);
      }
    } else if (stream.hasApplied(record.sequence())) {
      shard.log().release(position);
      if (!group.isDamaged()) {
        group.diverged("the leader has given out sequence " + record.sequence() + " a second time");
      }
    } else {
      shard.table().put(stream, record, position);
    }
    if (!canFollow()) {
      group.damaged(); // a newer release may apply the record differently, so it has to compare
    }
    return null;
  }

  @Override
  public boolean canFollow() {
    return stream == null || stream.unsupported().isEmpty();
  }

  @Override
  public boolean canServe() {
    return canFollow() && consumers.obstacle().isEmpty();
  }

  @Override
  public void applied() {
    shard.table().countApplied();
    if (group.hasLease()) {
      answers.send();
    }
  }

  @Override
  public void deleting() {
    group.checkLease(); // a successor may have answered what waits here
    answers.fail(new Answer().rejected(ErrorCode.STREAM_NOT_FOUND.with()));
    failTickets(ErrorCode.STREAM_NOT_FOUND);
    consumers.deleting();
    sender.deleting();
    receiver.deleting();
    shard.sources().removed(stream.copying());
  }

  @Override
  public boolean rejected() {
    if (role == Role.FOUNDER) {
      adopt(false);
    }
    return !leads();
  }

  @Override
  public void lead() {
    sender.cancel();
    if (shard.table().stopIfUnsupported(stream)) {
      consumers.leadOffline();
      become(Role.OFFLINE);
      return;
    }
    stream.rejected();
    exit = Exit.NONE;
    role = Role.LEADER;
    receiver.lead(
        () -> {
          consumers.lead();
          become(Role.LEADER);
        });
  }

  @Override
  public void withdraw() {
    if (role == Role.LEADER) {
      sender.hold();
    }
    consumers.withdraw();
    become(role == Role.OFFLINE ? Role.FINISHED : Role.LEAVING);
  }

  @Override
  public void finish() {
    if (sender.isSubscribed()) {
      consumers.relay(ack -> sender.take(Junction.Kind.ACK, ack));
    }
    consumers.finish();
    exit = sender.isSubscribed() ? Exit.NONE : Exit.HANDED_OVER;
    become(Role.FINISHED);
  }

  @Override
  public void handOver(String successor) {
    sender.handOver(successor);
  }

  @Override
  public void relayed(int term, byte[] body) {
    if (stream != null) {
      receiver.take(term, body);
    }
  }

  @Override
  public boolean isRelaying() {
    return stream != null && (sender.isBusy() || receiver.isMerging());
  }

  @Override
  public void redirect() {
    consumers.redirect();
    sender.elected();
  }

  @Override
  public void follow() {
    // Nobody knows yet what becomes of the publishes in flight, so they get no answer.
    answers.clear();
    settled.clear();
    leavingByRecord.clear();
    leaving = 0;
    boolean isDeposed = decides() && group.takesPart();
    if (isDeposed) {
      leaderWatch.leaderGone();
    }
    become(Role.FOLLOWER);
    sender.deposed();
    receiver.breakOff("the leader has changed again");
    consumers.follow();
    if (isDeposed) {
      exit = Exit.DEPOSED;
      consumers.deposed();
    }
    stream.follow();
    failTickets(ErrorCode.CLUSTER_NOT_AVAILABLE);
  }

  private void failTickets(ErrorCode error) {
    List<CompletableFuture<Long>> failed = List.copyOf(tickets.values());
    tickets.clear();
    failed.forEach(each -> each.completeExceptionally(error.exception()));
  }

  @Override
  public void dissolved() {
    sender.cancel();
    receiver.reset();
    stream.replica(null);
    stream.ids().truncate(stream.messages().lastSequence());
    stream.messages().losses().repairBy(null);
    shard.table().rehost(stream, shard.now());
  }

  @Override
  public String title() {
    return "'" + stream.account() + " > " + stream.name() + "'";
  }

  private void become(Role next) {
    role = next;
    shard.table().announce(stream);
    shard.alarm(stream, shard.now());
  }

  @Override
  public void changed(GroupStatus status) {
    if (stream != null) {
      leaderWatch.leaderChanged(status.leader());
      if (sharesGets()) {
        shard.table().announce(stream);
      }
      listener.changed(stream.account(), stream.name(), status);
    }
  }

  @Override
  public boolean hasRoom() {
    return stream == null || stream.admitsReplicated();
  }

  @Override
  public boolean isWhole() {
    return stream.messages().lost() == 0 && !stream.ids().isDamaged();
  }

  @Override
  public boolean isUnreadable() {
    return stream.messages().reader().isFailing();
  }

  @Override
  public String streamName() {
    return stream == null ? "" : stream.name();
  }

  @Override
  public boolean isInMemory() {
    return stream != null && stream.config().storage() == Storage.MEMORY;
  }

  @Override
  public long lastSequence() {
    return stream.messages().lastSequence();
  }

  @Override
  public List<Long> lostSequences() {
    return stream.messages().losses().listed();
  }

  @Override
  public void acceptLoss() {
    stream.applied().restored();
    stream.messages().deferred().finish();
    snapshot.dropAllCorrupt();
    StreamMessages messages = stream.messages();
    messages.restored(0, messages.lastSequence(), messages.lastTime(), 0);
    messages.losses().total(0);
    stream.ids().truncate(messages.lastSequence());
    stream.ids().acceptLoss();
    stream.count();
  }

  @Override
  public byte[] losses(boolean isUnfinished) {
    return snapshot.losses(isUnfinished);
  }

  @Override
  public long unlocatedLosses() {
    return stream.messages().losses().unlocated();
  }

  @Override
  public byte[] gaps() {
    return unlocatedLosses() == 0 ? new byte[0] : snapshot.gaps();
  }

  @Override
  public PieceSource supply(byte[] losses) {
    return snapshot.supply(losses, pieceBytes);
  }

  @Override
  public byte[] wish() {
    return snapshot.wish();
  }

  @Override
  public PieceSource serve(byte[] wish, int full) {
    return snapshot.serve(wish, full);
  }

  @Override
  public void install(Record record, long position) {
    stream.messages().deferred().finish();
    snapshot.install(record, position);
  }

  @Override
  public boolean installed() {
    stream.count();
    return snapshot.installed();
  }
}
