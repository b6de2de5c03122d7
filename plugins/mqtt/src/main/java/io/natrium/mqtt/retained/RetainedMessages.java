package io.natrium.mqtt.retained;

import io.natrium.mqtt.message.Sparkplug;
import io.natrium.mqtt.stream.LatestRun;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.stream.StreamFeed;
import io.natrium.mqtt.time.MessageAges;
import io.natrium.mqtt.time.WallClock;
import io.natrium.shared.jetstream.Leadership;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.shared.jetstream.Stored;
import io.natrium.shared.jetstream.StoredPlace;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.memory.HeapSemaphore;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.StreamCounts;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The retained messages of an account (MQTT-06): an index of all topics, which follows their
 * stream, and a cache of messages. Thread: any; only the plugin's thread changes the index.
 */
public final class RetainedMessages {
  /** What the subject of a retained message begins with. */
  public static final String PREFIX = "$MQTT.rmsgs.";

  private static final Logger LOG = LoggerFactory.getLogger(RetainedMessages.class);
  private static final long SWEEP_MILLIS = 60_000;
  private static final long MAX_VERIFY_MILLIS = 1000;

  /**
   * A retained message.
   *
   * @param time when it was published, in ms since 1970
   */
  public record Retained(Message message, long time) {
    /** The QoS with which it was published. */
    public int qos() {
      return RetainedRecord.qos(message);
    }
  }

  /** The {@link StreamCounts} of the account's stream of retained messages. */
  @FunctionalInterface
  public interface LocalCount {
    /** For an account whose streams only the API can count. */
    LocalCount NONE = created -> OptionalLong.empty();

    /** Empty unless this server has the only replica of the stream that was created then. */
    OptionalLong of(Instant created);
  }

  /** The message as the API answers with it, decoded, and as a packet. */
  private static final int REPLAY_COPIES = 4;

  private final InternalClient client;
  private final LocalCount localCount;
  private final StreamApi api;
  private final String server;
  private final ScheduledExecutorService thread;
  private final LatestRun verifying = new LatestRun(this::verifyInTime);
  private final RetainedHeap heap;

  /** Publishes of this server that the index does not show yet, by subject. */
  private final NavigableMap<String, RetainedWrite> ahead = new ConcurrentSkipListMap<>();

  /** What takes each of them out of {@link #ahead}, by its sequence in the stream. */
  private final NavigableMap<Long, Runnable> removals = new TreeMap<>();

  private volatile RetainedIndex index;

  /** What the feed fills. It becomes the index when the feed has caught up. */
  private RetainedIndex followed;

  /** What {@link #records} has counted for the index; the max while a feed catches up. */
  private volatile long expected = Long.MAX_VALUE;

  /** When the stream was created, as of its last info; null before the first one. */
  private volatile Instant created;

  private StreamFeed feed;
  private CompletionStage<Void> loaded;
  private RecordCount records = new RecordCount();
  private long position;
  private long sweptAt;

  /**
   * Makes them; {@link #open} reads the stream.
   *
   * @param server hash of the name of this server
   */
  public RetainedMessages(
      InternalClient client,
      StreamApi api,
      String server,
      RetainedHeap heap,
      LocalCount localCount,
      ScheduledExecutorService thread) {
    this.localCount = localCount;
    this.heap = heap;
    index = new RetainedIndex(heap);
    followed = index;
    this.client = client;
    this.api = api;
    this.server = server;
    this.thread = thread;
  }

  /** Builds the index, unless it follows the stream already. Thread: the plugin's. */
  public CompletionStage<Void> open() {
    if (feed != null && !feed.isBroken()) {
      return loaded;
    }
    close();
    RetainedIndex fresh = new RetainedIndex(heap);
    followed = fresh;
    List<Long> storedBefore = List.copyOf(removals.keySet());
    position = 0;
    records = new RecordCount();
    feed =
        new StreamFeed(
            client,
            MqttStreams.RETAINED,
            PREFIX,
            (message, place) -> follow(fresh, message, place));
    loaded =
        feed.open(api, thread)
            .thenRun(
                () -> {
                  RetainedIndex former = index;
                  index = fresh;
                  former.clear();
                  storedBefore.stream()
                      .map(removals::remove)
                      .filter(Objects::nonNull)
                      .forEach(Runnable::run);
                  catchUp();
                });
    return loaded;
  }

  /** Stops following the stream until the next {@link #open}. Thread: the plugin's. */
  public void close() {
    StreamFeed former = feed;
    feed = null;
    expected = Long.MAX_VALUE;
    if (former != null) {
      former.close();
    }
    if (followed != index) {
      followed.clear();
      followed = index;
    }
  }

  /** Frees the index of an account that is gone. Thread: the plugin's. */
  public void abandon() {
    close();
    index.clear();
  }

  /** Replaces a broken feed, and forgets expired messages. Thread: the plugin's. */
  public void onTime() {
    if (feed != null && feed.isBroken()) {
      open()
          .exceptionally(
              failure -> {
                LOG.debug("Unable to read the retained messages, will try again", failure);
                return null;
              });
    }
    index.dropTokensIfFull();
    long now = MessageAges.SYSTEM.now();
    if (now - sweptAt > SWEEP_MILLIS) {
      sweptAt = now;
      records.sweep(now);
      index.forEach(
          (subject, entry) -> {
            if (entry.expires() <= now) {
              index.remove(subject);
            }
          });
    }
  }

  /**
   * Drops what was purged, deleted or aged out of the stream, of which no feed tells. Never fails:
   * while the stream does not answer, the index stays as it is.
   */
  public CompletionStage<Void> verify() {
    Instant known = created;
    long atLeast = expected;
    return known != null && localCount.of(known).orElse(-1) >= atLeast
        ? CompletableFuture.completedStage(null)
        : verifying.ask();
  }

  private CompletionStage<?> verifyInTime() {
    CompletableFuture<Object> done = new CompletableFuture<>();
    ScheduledFuture<?> timer =
        thread.schedule(() -> done.complete(null), MAX_VERIFY_MILLIS, TimeUnit.MILLISECONDS);
    CompletableFuture.completedStage(null)
        .thenComposeAsync(now -> compareWithStream(), thread)
        .whenComplete(
            (compared, failure) -> {
              if (failure != null) {
                LOG.debug("Unable to compare the retained messages with their stream", failure);
              }
              timer.cancel(false);
              done.complete(null);
            });
    return done;
  }

  private CompletionStage<Void> compareWithStream() {
    if (feed == null) {
      return CompletableFuture.completedStage(null);
    }
    StreamFeed asked = feed;
    return loaded.thenCompose(
        complete -> {
          long atLeast = records.atLeast(MessageAges.SYSTEM.now());
          catchUp();
          return api.request("STREAM.INFO." + MqttStreams.RETAINED)
              .thenComposeAsync(
                  info ->
                      feed == asked && !Leadership.isLeaderless(info)
                          ? reconcile(atLeast, info)
                          : CompletableFuture.completedStage(null),
                  thread);
        });
  }

  /** Builds the index again, unless the missing records are just the oldest ones. */
  private CompletionStage<Void> reconcile(long atLeast, JsonObject info) {
    created = Instant.parse(info.text("created"));
    JsonObject state = info.object("state");
    long missing = atLeast - state.number("messages");
    if (missing <= 0 || dropBefore(state.number("first_seq")) >= missing) {
      return CompletableFuture.completedStage(null);
    }
    close();
    return open();
  }

  /** Gives the number of dropped entries that {@link #records} had counted. */
  private long dropBefore(long sequence) {
    long now = MessageAges.SYSTEM.now();
    long before = records.atLeast(now);
    index.forEach(
        (subject, entry) -> {
          if (entry.sequence() < sequence) {
            index.remove(subject);
            records.remove(subject, entry);
          }
        });
    return before - records.atLeast(now);
  }

  private void follow(RetainedIndex into, Message message, StoredPlace place) {
    String subject = message.subject().substring(PREFIX.length());
    RetainedEntry former =
        message.payloadLength() == 0
            ? into.remove(subject)
            : into.put(subject, RetainedRecord.entry(message, place, server), message);
    records.remove(subject, former);
    records.add(subject, RetainedRecord.dropped(message, place));
    position = place.sequence();
    if (into == index) {
      catchUp();
    }
  }

  private void catchUp() {
    boolean isFollowing = feed != null && followed == index;
    expected = isFollowing ? records.counted() : Long.MAX_VALUE;
    while (!removals.isEmpty() && removals.firstKey() <= position) {
      removals.pollFirstEntry().getValue().run();
    }
  }

  /**
   * Retains a publish. One without payload removes the message of its topic. Subscribers of this
   * server see the change at once.
   *
   * @param live the publish as its subscribers get it; borrowed for the call
   * @return completes when the stream has it
   */
  public CompletionStage<?> put(Message live, int qos, String user) {
    return put(live, qos, user, null);
  }

  /** The same behind a fence, which may be null. */
  public CompletionStage<PubAck> put(Message live, int qos, String user, Fence fence) {
    String subject = live.subject();
    Message record = RetainedRecord.of(live, qos, user, server);
    RetainedWrite write = new RetainedWrite(api, new Retained(record, WallClock.millis()));
    int bytes = record.buffer().length;
    heap.writes.add(bytes);
    return write
        .begin(ahead.put(subject, write), fence, thread)
        .whenCompleteAsync(
            (ack, failure) -> {
              heap.writes.add(-bytes);
              Runnable removal = () -> ahead.remove(subject, write);
              if (failure != null
                  || feed == null
                  || removals.putIfAbsent(ack.sequence(), removal) != null) {
                removal.run();
              }
              catchUp();
            },
            thread);
  }

  /** Whether the memory budget has room for further topics of the account. */
  public boolean hasRoom() {
    return index.hasRoom();
  }

  /** Whether a subject has a retained message, or will have one. */
  public boolean has(String subject) {
    // In this order, because a write leaves the one only after it has entered the other.
    return ahead.containsKey(subject) || lookUp(in -> in.get(subject)) != null;
  }

  /** The last sequence of a subject as far as this server knows, for a {@link Fence}. */
  public long sequenceOf(String subject) {
    RetainedWrite own = ahead.get(subject);
    if (own != null) {
      return own.sequence();
    }
    RetainedEntry entry = lookUp(in -> in.get(subject));
    return entry == null ? 0 : entry.sequence();
  }

  /**
   * The first subject from a text on that may match a filter and have a retained message; null if
   * there is none. A search begins with an empty text.
   */
  public String next(RetainedFilter filter, String from) {
    if (filter.matchesPrefix && from.compareTo(filter.prefix) <= 0 && has(filter.prefix)) {
      return filter.prefix;
    }
    if (!filter.hasWildcard) {
      return null;
    }
    String start = from.compareTo(filter.below) < 0 ? filter.below : from;
    String own = ahead.ceilingKey(start);
    String stored = lookUp(in -> in.ceiling(filter, start));
    String first = own == null || (stored != null && stored.compareTo(own) < 0) ? stored : own;
    return first != null && first.startsWith(filter.below) ? first : null;
  }

  /** Has {@link #next} skip the subjects that differ from a filter behind its first wildcard. */
  public CompletionStage<Void> prepare(RetainedFilter filter) {
    return CompletableFuture.completedStage(filter)
        .thenComposeAsync(wanted -> index.prepare(wanted, thread), thread);
  }

  /** Bytes of the message that {@link #get} would give; 0 for none. */
  public int sizeOf(String subject) {
    RetainedWrite own = ahead.get(subject);
    RetainedEntry entry = lookUp(in -> in.get(subject));
    return own != null ? own.size() : entry == null ? 0 : entry.size;
  }

  /** Asks for the heap in which a large message is read and sent to a subscriber. */
  public HeapSemaphore.Permit reserve(int size) {
    return heap.replays.acquire((long) REPLAY_COPIES * size);
  }

  /** The retained message of a subject. The future is complete unless the stream must be read. */
  public CompletableFuture<Optional<Retained>> get(String subject) {
    RetainedWrite own = ahead.get(subject);
    RetainedEntry entry = lookUp(in -> in.get(subject));
    if (own == null ? entry == null : own.isRemoval()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    if (own != null) {
      Retained inFlight = own.retained();
      return inFlight != null
          ? CompletableFuture.completedFuture(Optional.of(inFlight))
          : read(subject, stored -> new Retained(stored.message(), own.time()));
    }
    Message cached = entry.cached;
    if (cached != null) {
      return CompletableFuture.completedFuture(Optional.of(new Retained(cached, entry.time())));
    }
    return read(subject, stored -> remember(entry, stored));
  }

  private CompletableFuture<Optional<Retained>> read(
      String subject, Function<Stored, Retained> dated) {
    // A failure closes the subscriber, and an election or a failed plugin may have lost the
    // request.
    return api.last(MqttStreams.RETAINED, PREFIX + subject)
        .exceptionallyCompose(first -> api.last(MqttStreams.RETAINED, PREFIX + subject))
        .thenApply(found -> found.filter(it -> it.message().payloadLength() > 0).map(dated))
        .toCompletableFuture();
  }

  /** An index is cleared once it is replaced, so a reader that meets that asks the new one. */
  private <T> T lookUp(Function<RetainedIndex, T> query) {
    while (true) {
      RetainedIndex asked = index;
      T found = query.apply(asked);
      if (asked == index) {
        return found;
      }
    }
  }

  private Retained remember(RetainedEntry entry, Stored read) {
    if (read.sequence() != entry.sequence()) {
      return new Retained(read.message(), WallClock.millis());
    }
    heap.cache.offer(entry, read.message());
    return new Retained(read.message(), entry.time());
  }

  /**
   * Removes messages that were published at this server (RLD-14).
   *
   * @param revoked takes the user and the subject of a message
   */
  public void removeIf(BiPredicate<String, String> revoked) {
    index.forEach(
        (subject, entry) -> {
          if (entry.user() != null
              && !ahead.containsKey(subject)
              && revoked.test(entry.user(), Sparkplug.published(subject))) {
            put(Message.of(subject, null, null, new byte[0]), 0, "")
                .exceptionally(
                    failure -> {
                      LOG.error(
                          "Unable to remove the retained message of \"{}\": {}",
                          subject,
                          StreamException.reasonOf(failure));
                      return null;
                    });
          }
        });
  }

  /** How many topics have a retained message. */
  public int size() {
    return index.size();
  }
}
