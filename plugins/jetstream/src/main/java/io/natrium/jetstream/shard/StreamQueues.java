package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the order of what clients send to each stream. A message passes the stream's queue, and is
 * parked if the stream cannot take it yet; an API request follows the messages before it. Streams
 * have no order among each other. Owner: the shard, unless a method says otherwise.
 */
@NullMarked
public final class StreamQueues {

  /**
   * Messages of a round at first; the limit grows. Their PubAcks come after three rounds of code
   * that is not compiled yet, and the Go client waits only 200 ms for one.
   */
  private static final int FIRST_ROUND_MESSAGES = 64;

  private static final int MAX_ROUND_MESSAGES = 4096;

  /** After so many ns without a message, spare parcels are freed. */
  private static final long IDLE_NANOS = 5_000_000_000L;

  private final Map<Long, StreamQueue> byStream = new ConcurrentHashMap<>();
  private final Map<String, ShardShare> accounts = new HashMap<>();
  private final Map<Long, Junction> junctions = new HashMap<>();
  private final AtomicLong roomForTransfers;
  private final Inbox inbox;
  private final RoundRobin roundRobin;
  private final Parking parking;
  private final WaitingRequests requests;
  private RoundRobin.Stop lastStop = RoundRobin.Stop.EMPTY;
  private long trimTime = Long.MAX_VALUE;

  StreamQueues(
      ShardLimits limits, HeapMeter meter, HeapMeter spares, WorkMeter work, Overload overload) {
    inbox = new Inbox(limits, meter, spares, overload);
    roomForTransfers = new AtomicLong(limits.parking());
    roundRobin = new RoundRobin(inbox, work);
    parking = new Parking(limits.parking(), meter, work);
    requests = new WaitingRequests(parking, work);
  }

  /** See {@link Inbox#entrance}. Thread: any. */
  MessageSink entrance(
      long stream, Receiver receiver, Runnable wake, int maxMessages, long maxBytes) {
    return inbox.entrance(of(stream), receiver, wake, maxMessages, maxBytes);
  }

  private StreamQueue of(long stream) {
    return byStream.computeIfAbsent(stream, any -> new StreamQueue());
  }

  /** Tells the account of a stream, and lets the write window see what it has in flight. */
  void add(long stream, String account, LongSupplier bytesInFlight, LongSupplier bytesProposed) {
    ShardShare share = accounts.computeIfAbsent(account, ShardShare::new);
    share.streams++;
    inbox.assign(of(stream), share);
    of(stream).writer().inFlight(bytesInFlight, bytesProposed);
  }

  /** The share of a stream's account, once the stream has its {@link Shard#entrance}. */
  public ShardShare share(Stream stream) {
    return of(stream.number()).account();
  }

  /** Forgets a stream. What its sinks still get is passed on, so that it is answered. */
  public void remove(Stream stream) {
    junctions.remove(stream.number());
    StreamQueue queue = byStream.remove(stream.number());
    if (queue != null && --queue.account().streams == 0) {
      accounts.remove(queue.account().name);
    }
  }

  /** What a stream's subscriptions pass on their way to its queue. */
  public Junction junction(long stream) {
    return junctions.computeIfAbsent(stream, any -> new Junction(roomForTransfers));
  }

  Parking parking() {
    return parking;
  }

  /**
   * Offers the message that is being received to its target, or parks it behind the others of its
   * key. If there is no room for that, its queue waits.
   */
  public void offer(Object key, Parking.Target target, Message message, long now) {
    if (!parking.receive(key, roundRobin.current().writer(), target, message, now)) {
      roundRobin.hold();
    }
  }

  /** Runs a request behind the messages of its stream. */
  void follow(Stream stream, Runnable request) {
    StreamQueue queue = byStream.get(stream.number());
    long drains = queue == null ? 0 : inbox.drainsBehindWaiting(queue);
    requests.add(stream, () -> queue == null || queue.drains() >= drains, request);
  }

  /** See {@link WaitingRequests#resume}. */
  void resume(Stream stream, Runnable step) {
    requests.resume(stream, step);
  }

  /** Bytes that the shard has not taken yet. Thread: any. */
  long waiting() {
    return inbox.waiting();
  }

  /** See {@link Inbox#check}. Thread: not the shard, which may be stuck itself. */
  void findStuck() {
    if (!inbox.isIdle()) {
      byStream.values().forEach(inbox::check);
    }
  }

  /** Whether the last round has left messages. */
  boolean hasLeftovers() {
    return lastStop != RoundRobin.Stop.EMPTY;
  }

  /** Whether all messages that have come are passed to their receivers. */
  public boolean isDrained() {
    return waiting() == 0 && !hasLeftovers();
  }

  /** Whether, beyond that, no request waits for anything but its record. */
  public boolean isIdle() {
    return isDrained() && !hasRequests() && parking.isEmpty();
  }

  boolean hasRequests() {
    return !requests.isEmpty();
  }

  /** Passes the messages of one round. */
  RoundRobin.Stop receive(WriteWindow window, long now) {
    if (inbox.takeHalfFull()) {
      window.open();
    }
    boolean isMoreParked = parking.run(now, window);
    long before = roundRobin.received();
    lastStop =
        roundRobin.receive(
            Math.min(MAX_ROUND_MESSAGES, FIRST_ROUND_MESSAGES + before / 8),
            window.size(),
            window,
            now);
    lastStop = isMoreParked ? RoundRobin.Stop.MORE : lastStop;
    if (roundRobin.received() != before) {
      trimTime = now + IDLE_NANOS;
    } else if (trimTime <= now) {
      trimTime = Long.MAX_VALUE;
      inbox.trim();
    }
    return lastStop;
  }

  /** When it wants a round even if no message comes. */
  long due() {
    return trimTime;
  }

  /** Runs the requests whose turn it is; gives whether there were any. */
  boolean runRequests() {
    return requests.run();
  }

  /** Has up to {@code max} new messages answered from caches; false if anything is left to do. */
  boolean tryAnswer(int max) {
    return !roundRobin.hasLeftovers() && !hasRequests() && roundRobin.tryAnswer(max);
  }

  /**
   * Reports who waits.
   *
   * @param hasRoom false if the journal may hold the messages up
   */
  void report(List<Wait> waits, boolean hasRoom) {
    requests.report(waits);
    if (hasRoom) {
      parking.report(waits);
      if ((roundRobin.hasLeftovers() || inbox.waiting() > 0) && lastStop != RoundRobin.Stop.HELD) {
        waits.add(new Wait("messages wait in the inbox", roundRobin.received()));
      }
    }
  }

  /** Answers all messages with an error, because the shard ends. */
  void failAll(ApiError error) {
    inbox.end();
    parking.failAll(error);
    roundRobin.failAll(error);
  }
}
