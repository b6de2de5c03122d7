package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.ingest.PublishOrder;
import io.natrium.jetstream.ingest.Stall;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.work.FairQueue;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages that wait for a read or for what is in flight, or behind one that does. They wait here
 * and not in their stream's queue, so that its acknowledgements, pulls and gets go on. It also
 * bounds the heap of whatever else waits for a read. A message whose archive has stalled moves on
 * to a {@link StalledLine}. Owner: the shard.
 */
public final class Parking {

  /** Takes messages in order. */
  public interface Target {

    /** Takes a message; false if it has to come again. */
    boolean offer(Message message, long now);

    /** Stands for what has come before a message that is being parked. */
    default long arrival() {
      return 0;
    }

    /** Says that the next {@link #offer} is of a message that was parked at an {@link #arrival}. */
    default void resumeFrom(long arrival) {}

    /** Whether it waits for a read. If not, it waits until what is in flight is applied. */
    boolean isLoading();

    /** Learns of a message that was dropped because too many wait. */
    void refuse(Message message);

    /** Whether the sender of a message would learn of a refusal. */
    default boolean answers(Message message) {
      return message.replyLength() > 0;
    }

    /** Answers a message with an error, if its sender waits for one. */
    void fail(Message message, ApiError error);

    /** Takes the read that it waits for off the target, if that has stalled; else null. */
    default Stall takeStall() {
      return null;
    }

    /** Which stalled messages a message must not overtake. */
    default PublishOrder order(Message message) {
      return PublishOrder.TOTAL;
    }

    /** Whether no other server can have taken the messages that have come so far. */
    default boolean isOnlyReceiver() {
      return true;
    }

    /** Tells a sender to try again if another server takes the messages by now; else false. */
    default boolean redirect(Message message) {
      return false;
    }
  }

  /** Keeps requests that wait outside the lines. */
  public interface Holder {

    /** Answers them all with an error, because the shard ends. */
    void failAll(ApiError error);
  }

  private static final Logger LOG = LoggerFactory.getLogger(Parking.class);

  /** Bytes of heap that a copy of a message takes beside its parts. */
  private static final int OVERHEAD = 128;

  /** Bytes of heap that an API request takes, roughly. */
  private static final int REQUEST_BYTES = 2 << 10;

  /** What a parked message costs at least, in the steps of a {@link WorkMeter}. */
  private static final int MESSAGE_STEPS = 128;

  /** A message, or a request that must not overtake the messages before it. */
  private record Parked(Target target, Message message, long arrival, Runnable request) {}

  private final class Line {
    final Object key;
    final ArrayDeque<Parked> parked = new ArrayDeque<>();
    final WriteWindow.Writer writer;
    long bytes;
    long passed;
    boolean awaitsTurn;

    Line(Object key, WriteWindow.Writer writer) {
      this.key = key;
      this.writer = writer;
    }

    /** Whether the first one waits for what is in flight, and not for a read. */
    boolean awaitsCommit() {
      Target first = parked.element().target();
      return first == null || !isLoading(key, first);
    }
  }

  private final long maxBytes;
  private final HeapMeter meter;
  private final WorkMeter work;
  private final FairQueue<Line> turns = new FairQueue<>();
  private final Map<Object, Line> lines = new LinkedHashMap<>();
  private final Map<Object, StalledLine> stalled = new LinkedHashMap<>();
  private final Set<Holder> holders = new LinkedHashSet<>();
  private final StallBudget stallBudget;
  private long bytes;

  Parking(long maxBytes, HeapMeter meter, WorkMeter work) {
    this.work = work;
    this.meter = meter;
    this.maxBytes = maxBytes;
    stallBudget = new StallBudget(maxBytes / 2, meter);
  }

  /** The room for what waits for a stalled archive, which leaves the rest to local reads. */
  public StallBudget stallBudget() {
    return stallBudget;
  }

  /** Bytes of heap that a copy of a message takes. */
  public static long size(Message message) {
    return (long) OVERHEAD
        + message.subjectLength()
        + message.replyLength()
        + message.headerLength()
        + message.payloadLength();
  }

  /**
   * Whether more bytes may wait. One holder gets half of the room that the others leave.
   *
   * @param own bytes that the holder has {@linkplain #count counted}
   */
  public boolean hasRoom(ShardShare account, long own, long more) {
    if (bytes == 0) {
      return true;
    }
    long left = Math.min(maxBytes - bytes, meter.free()) - more;
    return own + more <= left && ShardShare.leavesRoom(account.parkedBytes, left);
  }

  boolean isEmpty() {
    return lines.isEmpty() && stalled.isEmpty() && holders.isEmpty();
  }

  /** Whether messages wait for a stalled archive under a key. */
  public boolean hasStalled(Object key) {
    return stalled.containsKey(key);
  }

  /** Notes that a holder has requests, until it is removed. */
  public void add(Holder holder) {
    holders.add(holder);
  }

  public void remove(Holder holder) {
    holders.remove(holder);
  }

  /** Counts bytes that begin to wait, or end to if the number is negative. */
  public void count(ShardShare account, long more) {
    account.parkedBytes += more;
    bytes += more;
    meter.add(more);
  }

  /**
   * Offers a message to its target, behind those that are parked under the same key.
   *
   * @return false if the message has to come again once what is in flight is applied
   */
  boolean receive(Object key, WriteWindow.Writer writer, Target target, Message message, long now) {
    Line line = lines.isEmpty() ? null : lines.get(key);
    if (line == null && offer(key, writer, target, message, now)) {
      return true;
    }
    long size = size(message);
    if (hasRoom(writer.account, line == null ? 0 : line.bytes, size)) {
      line = lines.computeIfAbsent(key, any -> new Line(key, writer));
      line.parked.add(new Parked(target, message.copy(), target.arrival(), null));
      line.bytes += size;
      count(line.writer.account, size);
    } else if (!target.answers(message) || !isLoading(key, target)) {
      return false; // the wait is short, or nobody could be told: publishers are slowed down
      // instead
    } else {
      target.refuse(message);
    }
    return true;
  }

  private boolean offer(
      Object key, WriteWindow.Writer writer, Target target, Message message, long now) {
    StalledLine line = stalled.isEmpty() ? null : stalled.get(key);
    return line != null
        ? line.offer(target, message, now)
        : target.offer(message, now) || stepAside(key, writer, target, message);
  }

  private boolean stepAside(Object key, WriteWindow.Writer writer, Target target, Message message) {
    Stall stall = target.takeStall();
    if (stall == null) {
      return false;
    }
    StalledLine line = new StalledLine(stallBudget, writer, stall);
    stalled.put(key, line);
    return line.add(target, message, target.order(message), stall);
  }

  private boolean isLoading(Object key, Target target) {
    StalledLine line = stalled.get(key);
    return target.isLoading() || (line != null && line.isFull());
  }

  /**
   * Runs a request behind the messages that are parked under a key.
   *
   * @return false if there are none, or there is no room to wait
   */
  boolean follow(Object key, Runnable request) {
    Line line = lines.get(key);
    if (line == null || !hasRoom(line.writer.account, line.bytes, REQUEST_BYTES)) {
      return false;
    }
    line.parked.add(new Parked(null, null, 0, request));
    line.bytes += REQUEST_BYTES;
    count(line.writer.account, REQUEST_BYTES);
    return true;
  }

  /**
   * Offers the parked messages again, as far as the window has room; true if more can go at once.
   */
  boolean run(long now, WriteWindow window) {
    if (!stalled.isEmpty()) {
      stalled.values().forEach(line -> line.run(now, window));
      stalled.values().removeIf(StalledLine::isFinished);
    }
    if (lines.isEmpty()) {
      return false;
    }
    lines.values().forEach(this::awaitTurn);
    turns.runRound(work, 0, line -> serve(line, window, now));
    return !turns.isEmpty();
  }

  private void awaitTurn(Line line) {
    if (!line.awaitsTurn) {
      line.awaitsTurn = true;
      turns.add(line.writer.account.name, line);
    }
  }

  private void serve(Line line, WriteWindow window, long now) {
    line.awaitsTurn = false;
    long maxSteps = work.steps() + WorkMeter.ROUND / 2;
    while (!line.parked.isEmpty() && work.steps() < maxSteps) {
      if (!pass(line, window, now)) {
        return;
      }
      line.parked.remove();
      line.passed++;
      work.spend(MESSAGE_STEPS);
    }
    if (line.parked.isEmpty()) {
      lines.remove(line.key);
    } else {
      awaitTurn(line);
    }
  }

  /** Whether some have to wait until what is in flight is applied. */
  boolean awaitsCommit() {
    return (!lines.isEmpty() && lines.values().stream().anyMatch(Line::awaitsCommit))
        || (!stalled.isEmpty() && stalled.values().stream().anyMatch(StalledLine::awaitsCommit));
  }

  /** Reports the publishes that wait for nothing but this server. Reads are reported by the log. */
  void report(List<Wait> waits) {
    lines.forEach(
        (key, line) -> {
          if (key instanceof Stream stream && stream.replica() == null && line.awaitsCommit()) {
            waits.add(
                Wait.of(
                    "a publish",
                    stream,
                    "what is in flight before it",
                    List.of(line, line.passed)));
          }
        });
  }

  /** Answers all parked messages with an error, because the shard ends. */
  void failAll(ApiError error) {
    holders.forEach(holder -> holder.failAll(error));
    holders.clear();
    stalled.values().forEach(line -> line.failAll(error));
    stalled.clear();
    for (Line line : lines.values()) {
      for (Parked each : line.parked) {
        if (each.target() != null) {
          each.target().fail(each.message(), error);
        }
      }
    }
    lines.clear();
  }

  private boolean pass(Line line, WriteWindow window, long now) {
    Parked next = line.parked.element();
    try {
      if (next.request() != null) {
        next.request().run();
      } else if (next.target().isLoading() || !window.admit(line.writer, size(next.message()))) {
        return false;
      } else {
        next.target().resumeFrom(next.arrival());
        if (!offer(line.key, line.writer, next.target(), next.message(), now)) {
          return false;
        }
      }
    } catch (RuntimeException e) {
      LOG.error("A message to JetStream failed", e);
      if (next.target() != null) {
        next.target().fail(next.message(), Intake.INTERNAL_ERROR);
      }
    }
    long size = next.message() == null ? REQUEST_BYTES : size(next.message());
    line.bytes -= size;
    count(line.writer.account, -size);
    return true;
  }
}
