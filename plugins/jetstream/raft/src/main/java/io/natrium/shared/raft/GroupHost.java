package io.natrium.shared.raft;

import io.natrium.shared.log.ArrayPool;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the groups of one shard share: thread, clock, timers, frames, and limits on heap and
 * catch-up. Times are in ns on a clock that never jumps. Owner: the shard.
 */
public final class GroupHost {

  /**
   * Limits for all groups of a shard.
   *
   * @param retained bytes of entries on the heap over which applied ones are dropped; a follower
   *     that lacks those needs a snapshot
   * @param backlog bytes from peers that may wait for the shard, and again for its disk
   * @param piece most bytes at which a piece of a snapshot is full
   * @param catchUp bytes of pieces that may be on their way to the shard, or wait there
   * @param window most bytes in flight to one peer: what a peer like this server and a route can
   *     hold
   * @param entry most bytes of records that must stay in one entry; a route has to take it whole
   * @param metaEntries most applied entries that the meta group keeps, 0 for no limit of its own
   * @param metaBytes most bytes of these, 0 for no limit of its own
   */
  public record Limits(
      long retained,
      long backlog,
      int piece,
      long catchUp,
      long window,
      long entry,
      long metaEntries,
      long metaBytes) {

    /** Limits without any for the backlog and the meta group. */
    public Limits(long retained, int piece) {
      this(retained, Long.MAX_VALUE / 2, piece, LARGEST_ENTRY);
    }

    /** Limits without any for the meta group. */
    public Limits(long retained, long backlog, int piece, long entry) {
      this(
          retained,
          backlog,
          piece,
          Math.min(backlog / 2, (long) MOST_FETCHES * piece),
          Math.min(backlog, entry / 2),
          entry,
          0,
          0);
    }

    /**
     * The limits for a configuration and a heap of so many bytes.
     *
     * @param maxCatchup bytes that may be in flight to replicas that catch up, 0 for the default
     * @param maxPending bytes that may wait for a route, 0 for the default
     * @param shards how many shards share the heap for entries
     */
    public static Limits of(
        long maxCatchup, long maxPending, long metaEntries, long metaBytes, int shards, long heap) {

      long retained = Math.min(64 << 20, heap / shards / 16);
      long piece = maxCatchup > 0 ? maxCatchup / MOST_FETCHES : Math.min(2 << 20, heap / 128);
      long entry = maxPending > 0 ? Math.min(maxPending / 4 * 3, LARGEST_ENTRY) : LARGEST_ENTRY;
      long backlog = Math.max(MIN_BACKLOG, Math.min(128 << 20, heap / shards / 24));
      // The shards also share the route to a peer, which does not grow with the heap.
      long onRoute = Math.min(backlog, (128L << 20) / shards);
      return new Limits(
          retained,
          backlog,
          (int) Math.max(1, Math.min(piece, entry / 6)),
          Math.min(backlog / 2, maxCatchup > 0 ? maxCatchup : Long.MAX_VALUE),
          Math.min(onRoute, entry / 2),
          entry,
          metaEntries,
          metaBytes);
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(GroupHost.class);

  /** Three quarters of the default of {@code max_pending}. No route reads much longer frames. */
  private static final long LARGEST_ENTRY = 48 << 20;

  /** Room for a few messages of the default {@code max_payload}. */
  private static final long MIN_BACKLOG = 2 << 20;

  /** Timers fire on a grid of so many steps in a heartbeat, so that idle groups share frames. */
  private static final int GRID = 16;

  /** Groups of a shard that fetch snapshots at the same time. */
  private static final int MOST_FETCHES = 4;

  /** What a message of a peer takes on the heap beside its bytes, roughly. */
  private static final int OVERHEAD = 256;

  /** Messages up to this size, such as heartbeats and votes, may use twice the backlog. */
  private static final int SMALL = 256;

  /** For so many ns a disk counts as bad after a leader has left it. */
  private static final long BAD_DISK = TimeUnit.MINUTES.toNanos(10);

  /** Smaller changes are not told to the meter of the entries. */
  private static final long STEP = 64 << 10;

  private record Timer(Group group, Runnable task) {}

  private final PeerExchange exchange;
  private final Executor owner;
  private final Random random;
  private final Limits limits;
  private final Frames frames;
  private final long heartbeat;

  private final TreeMap<Long, List<Timer>> timers = new TreeMap<>();
  private final ArrayDeque<Group> awake = new ArrayDeque<>();
  private final Map<String, Link> links = new LinkedHashMap<>();
  private final ArrayDeque<Link> opened = new ArrayDeque<>();
  private final Set<Group> fetching = new HashSet<>();
  private final Set<Group> waitingToFetch = new LinkedHashSet<>();
  private final ArrayPool arrays;
  private final HeapMeter entries;
  private final HeapMeter backlog;
  private UncleanElection.Policy uncleanElections = UncleanElection.Policy.SILENT;
  private long retained;
  private long trimDue;
  private long metered;
  private long proposed;
  private long spaceDue;
  private boolean isLowOnSpace;
  private boolean isRestored;
  private volatile long badDiskUntil;

  /** The bytes of the last large message. However large, it must not shut out its own probe. */
  private volatile int lastLarge;

  /**
   * Makes the host of a shard.
   *
   * @param owner runs tasks on the thread of the shard
   * @param memory a scope that ends with the shard
   */
  public GroupHost(
      PeerExchange exchange, Executor owner, Random random, Limits limits, MemoryBudget memory) {
    this.exchange = exchange;
    this.owner = owner;
    this.random = random;
    this.limits = limits;
    entries = memory.meter("raft_entries", HeapMeter.Kind.CACHE, limits.retained());
    HeapMeter spare = memory.meter("spare_entries", HeapMeter.Kind.CACHE, limits.retained() / 2);
    arrays = new ArrayPool(spare.max(), spare);
    spare.onExcess(arrays::clear);
    backlog = memory.meter("raft_backlog", HeapMeter.Kind.TRANSIENT, 2 * limits.backlog());
    frames = new Frames(exchange, Math.min(4 << 20, limits.backlog() / 2));
    heartbeat = exchange.local().heartbeat().toNanos();
  }

  /** The limits of the shard. */
  public Limits limits() {
    return limits;
  }

  /** Sets who decides on unclean elections. Call it before a group is opened. */
  public void uncleanElections(UncleanElection.Policy policy) {
    uncleanElections = policy;
  }

  UncleanElection.Policy uncleanElections() {
    return uncleanElections;
  }

  /** The store is a backup that starts for the first time. Call it before the recovery. */
  public void restoredFromBackup() {
    isRestored = true;
  }

  boolean isRestored() {
    return isRestored;
  }

  String self() {
    return exchange.local().id();
  }

  PeerExchange exchange() {
    return exchange;
  }

  Executor owner() {
    return owner;
  }

  Random random() {
    return random;
  }

  Link link(String peer) {
    return links.computeIfAbsent(peer, any -> new Link(this));
  }

  /** Tells the link to a peer of an answer, if this shard has sent it anything. */
  void answered(String peer, long sentAt) {
    Link link = links.get(peer);
    if (link != null) {
      link.answered(sentAt);
    }
  }

  /** An answer has made room on a link for which groups wait. */
  void opened(Link link) {
    opened.add(link);
  }

  /** Sends a message whole, and counts its records against the link. */
  void send(Group group, String peer, PeerMessage message, Annex annex) {
    long bytes = message.bulk();
    if (bytes > 0) {
      link(peer).sent(bytes);
    }
    frames.add(group.account(), peer, group.name(), message, annex);
  }

  /** A group has ended. */
  void forget(Group group) {
    exchange.remove(group);
    links.values().forEach(link -> link.forget(group));
  }

  long now() {
    return exchange.now();
  }

  long started() {
    return exchange.started();
  }

  long heartbeat() {
    return heartbeat;
  }

  /** How long a follower stays with a silent leader. */
  long timeout() {
    return RaftEngine.TIMEOUT * heartbeat;
  }

  /** Counts bytes of entries on the heap. */
  void retain(long bytes) {
    retained += bytes;
    meter();
  }

  private void meter() {
    long bytes = retained & -STEP;
    if (bytes != metered) {
      entries.add(bytes - metered);
      metered = bytes;
    }
  }

  /**
   * However short the budget is, a part stays, or a follower that lags a little could never catch
   * up.
   */
  private long maxRetained() {
    return Math.max(limits.retained() / 4, entries.limit());
  }

  /** Lends the arrays of entries, which live too long for the young generation. Thread: any. */
  ArrayPool arrays() {
    return arrays;
  }

  /** Whether a group that keeps so many applied entries and bytes has to drop one. */
  boolean retainsTooMuch(long number, long entries, long bytes) {
    boolean isOverMeta =
        limits.metaEntries() > 0 && entries > limits.metaEntries()
            || limits.metaBytes() > 0 && bytes > limits.metaBytes();
    return retained > maxRetained() || number == ReplicatedLog.META && isOverMeta;
  }

  /** Counts bytes that leaders have taken and not applied. */
  void propose(long bytes) {
    proposed += bytes;
  }

  long proposed() {
    return proposed;
  }

  /** Whether a group may ask for a piece now. If not, it is woken when it is its turn. */
  boolean beginFetch(Group group) {
    if (!fetching.contains(group)) {
      (fetching.size() < MOST_FETCHES ? fetching : waitingToFetch).add(group);
    }
    return fetching.contains(group);
  }

  /** The bytes of pieces that one of the groups that fetch may be sent ahead. */
  long roomForPieces() {
    return limits.catchUp() / Math.max(1, fetching.size() + waitingToFetch.size());
  }

  /** Counts bytes of pieces that wait for the disk. */
  void hold(long bytes) {
    backlog.add(bytes);
  }

  void endFetch(Group group) {
    waitingToFetch.remove(group);
    if (fetching.remove(group) && !waitingToFetch.isEmpty()) {
      Group next = waitingToFetch.iterator().next();
      waitingToFetch.remove(next);
      fetching.add(next);
      wake(next);
    }
  }

  /** Looks at the free space of the disk, at most once in a step of the grid. */
  void watchSpace(RecordLog journal) {
    if (now() >= spaceDue) {
      spaceDue = now() + heartbeat / GRID;
      boolean wasLow = isLowOnSpace;
      isLowOnSpace = journal.isLowOnSpace();
      if (isLowOnSpace && !wasLow) {
        LOG.warn(
            "The disk is nearly full. Replicated streams move their leaders or refuse messages");
      }
    }
  }

  void leftBadDisk() {
    badDiskUntil = now() + BAD_DISK;
  }

  /** Thread: any. */
  boolean hasBadDisk() {
    return now() < badDiskUntil;
  }

  boolean isLowOnSpace() {
    return isLowOnSpace;
  }

  /** Whether a message of so many bytes may wait for the shard. Thread: any. */
  boolean hasRoomFor(int bytes) {
    return bytes <= SMALL
        ? backlog.used() - lastLarge < 2 * limits.backlog()
        : backlog.used() < limits.backlog();
  }

  /** Passes a message to a group. Thread: any. */
  void deliver(Group group, String sender, PeerMessage message, Annex annex, int bytes) {
    backlog.add(bytes + OVERHEAD);
    if (bytes > SMALL) {
      lastLarge = bytes;
    }
    owner.execute(
        () -> {
          backlog.add(-bytes - OVERHEAD);
          guard(group, () -> group.receive(sender, message, annex));
          wake(group);
        });
  }

  /** Runs a task, and then its group, at the point of the grid that is nearest to a delay. */
  void schedule(Group group, long delay, Runnable task) {
    long step = heartbeat / GRID;
    long due = (now() + Math.max(step, delay + step / 2)) / step * step;
    timers.computeIfAbsent(due, any -> new ArrayList<>()).add(new Timer(group, task));
  }

  void wake(Group group) {
    if (!group.isAwake) {
      group.isAwake = true;
      awake.add(group);
    }
  }

  boolean isIdle() {
    return awake.isEmpty();
  }

  /** The ns until there is something to do. */
  long delay() {
    if (!isIdle()) {
      return 0;
    }
    return timers.isEmpty() ? Long.MAX_VALUE : Math.max(0, timers.firstKey() - now());
  }

  void fireTimers() {
    long now = now();
    if (now >= trimDue) {
      trimDue = now + timeout();
      arrays.trim();
    }
    while (!timers.isEmpty() && timers.firstKey() <= now) {
      for (Timer timer : timers.pollFirstEntry().getValue()) {
        guard(timer.group(), timer.task());
        wake(timer.group());
      }
    }
  }

  /** Runs the groups that are awake, and sends their messages. */
  void run() {
    for (int left = awake.size(); left > 0; left--) {
      Group group = awake.poll();
      group.isAwake = false;
      guard(group, group::run);
    }
    for (int left = opened.size(); left > 0; left--) {
      opened.poll().giveTurns(group -> guard(group, group::run));
    }
    frames.flush();
  }

  /** A fault in one group must not stop the others. */
  private static void guard(Group group, Runnable task) {
    try {
      task.run();
    } catch (InvariantException e) {
      group.fail(e);
    } catch (RuntimeException e) {
      LOG.error("Group {} failed and starts again", group.name(), e);
      group.pause();
    }
  }
}
