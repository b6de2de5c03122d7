package io.natrium.shared.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.subject.Subjects;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The clock, the events and the network of a simulation. All chance comes from one seed. */
public class Simulator implements Closeable {

  public static final long MILLISECOND = 1_000_000;
  public static final long SECOND = 1000 * MILLISECOND;

  /** What the subjects between servers begin with. */
  private static final String ROUTED = "$JSC.";

  /** The prefix of the frames of groups. */
  public static final String FRAMES = ROUTED + "NATRIUM._.RAFT";

  /** A process on the network. */
  public interface Node {
    String name();

    /** Runs a task in the process, unless it has ended; later if it is paused. */
    void run(Runnable task);

    default boolean isUp() {
      return true;
    }
  }

  private record Event(long time, long number, Runnable task) implements Comparable<Event> {

    @Override
    public int compareTo(Event other) {
      return time == other.time
          ? Long.compare(number, other.number)
          : Long.compare(time, other.time);
    }
  }

  private record Interest(
      Node node, String subject, String queue, long delivered, Executor executor, MessageSink sink)
      implements Subscription {

    void deliver(Message message) {
      executor.execute(
          () -> {
            sink.onMessage(message);
            sink.onBatchEnd();
          });
    }
  }

  public final Random random;

  /** Directions in which servers cannot reach each other, as {@code from + to}. */
  public final Set<String> cuts = new HashSet<>();

  /** Of 100 frames between servers so many are lost; as many come a second time, and late. */
  public int unreliability;

  public long latency = MILLISECOND;

  /** What each direction between two servers carries in a second; the rest queues. 0 for no cap. */
  public long bytesPerSecond;

  /** The bytes that each direction has been given, by {@code from + to}. */
  public final Map<String, Long> carried = new HashMap<>();

  /** When each direction will have sent its queue. */
  private final Map<String, Long> freeAt = new HashMap<>();

  private final PriorityQueue<Event> events = new PriorityQueue<>();

  /** With their patterns, by the first token of those, which is no wildcard. */
  private final Map<String, Map<Interest, byte[]>> interests = new HashMap<>();

  private final StringBuilder history = new StringBuilder();
  private long now;
  private long numbered;
  private long digest;
  private final ArrayDeque<Closeable> resources = new ArrayDeque<>();

  /** The subjects of the advisories that servers would have published. */
  public final List<String> advisories = new ArrayList<>();

  public Simulator(long seed) {
    random = new Random(new java.util.SplittableRandom(seed).nextLong());
  }

  public long now() {
    return now;
  }

  public void note(String line) {
    history.append(now / MILLISECOND).append(' ').append(line).append('\n');
  }

  /** Adds a detail to the trace that is too frequent for a line. */
  public void trace(long detail) {
    digest = 31 * digest + detail;
  }

  /** The notes, and a digest of the times of all events and of the other details. */
  public String history() {
    return history + "digest " + Long.toHexString(digest);
  }

  /** Makes a directory until {@link #close}; in memory if possible, where an fsync is free. */
  public Path newDirectory() {
    Path memory = Path.of("/dev/shm");
    Path parent = Files.isWritable(memory) ? memory : Path.of(System.getProperty("java.io.tmpdir"));
    try {
      Path directory = Files.createTempDirectory(parent, "natrium-simulation").toRealPath();
      onClose(() -> delete(directory));
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path directory) throws IOException {
    try (var files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  public void onClose(Closeable resource) {
    resources.push(resource);
  }

  @Override
  public void close() throws IOException {
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }

  public <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  public void after(long delay, Runnable task) {
    events.add(new Event(now + delay, numbered++, task));
  }

  public void pass(long time) {
    long end = now + time;
    while (!events.isEmpty() && events.peek().time() <= end) {
      now = events.peek().time();
      trace(now);
      events.poll().task().run();
      assertTrue(numbered < 2_000_000, "the servers never come to rest");
    }
    now = end;
  }

  /** Lets time pass until a condition holds, for at most a minute. */
  public void await(String what, BooleanSupplier condition) {
    for (long end = now + 60 * SECOND; !condition.getAsBoolean(); pass(50 * MILLISECOND)) {
      assertTrue(now < end, "waited in vain for " + what);
    }
  }

  /** Lets time pass until an assertion holds, for at most a minute. */
  public void eventually(Runnable assertion) {
    for (long end = now + 60 * SECOND; ; pass(SECOND / 2)) {
      try {
        assertion.run();
        return;
      } catch (AssertionError e) {
        if (now >= end) {
          throw e;
        }
      }
    }
  }

  /** Waits for a stage and returns its result. */
  public <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture();
    await("an answer", result::isDone);
    return result.join();
  }

  public Subscription subscribe(Node node, String subject, MessageSink sink) {
    return subscribe(node, subject, null, node::run, sink);
  }

  private Subscription subscribe(
      Node node, String subject, String queue, Executor executor, MessageSink sink) {
    Interest interest = new Interest(node, subject, queue, 0, executor, sink);
    interests(subject).put(interest, subject.getBytes(UTF_8));
    return interest;
  }

  public void disconnect(Node node) {
    interests.values().forEach(some -> some.keySet().removeIf(each -> each.node() == node));
  }

  private Map<Interest, byte[]> interests(String subject) {
    int dot = subject.indexOf('.');
    return interests.computeIfAbsent(
        dot < 0 ? subject : subject.substring(0, dot), any -> new LinkedHashMap<>());
  }

  /**
   * Sends a message that nobody changes any more. Only those between servers meet faults, and only
   * frames come twice.
   */
  public PublishResult publish(Node from, String to, Message message) {
    if (!from.isUp()) {
      return PublishResult.DENIED;
    }
    trace(message.payloadLength());
    byte[] subject = to.getBytes(UTF_8);

    interests(to)
        .forEach(
            (interest, pattern) -> {
              if (!Subjects.matches(pattern, subject, 0, subject.length)) {
                return;
              }
              Runnable arrival = () -> interest.deliver(message);
              if (!to.startsWith(ROUTED) || interest.node() == from) {
                after(MILLISECOND, arrival);
              } else if (!cuts.contains(from.name() + interest.node().name())) {
                long queued = enqueue(from.name() + interest.node().name(), message);
                if (random.nextInt(100) >= unreliability) {
                  after(queued + latency, arrival);
                }
                if (random.nextInt(100) < unreliability && to.startsWith(FRAMES)) {
                  after(queued + random.nextLong(SECOND), arrival);
                }
              }
            });
    return PublishResult.DELIVERED;
  }

  /** When all links will have sent their queues. */
  public long drainedAt() {
    return freeAt.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  /** Returns the ns until a message has left. */
  private long enqueue(String direction, Message message) {
    carried.merge(direction, (long) message.payloadLength(), Long::sum);
    long time = bytesPerSecond == 0 ? 0 : message.payloadLength() * SECOND / bytesPerSecond;
    long left = Math.max(now, freeAt.getOrDefault(direction, 0L)) + time;
    freeAt.put(direction, left);
    return left - now;
  }

  /** Sends a message to the subscribers in one process. */
  public void sendTo(Node node, Message message) {
    interests(message.subject()).keySet().stream()
        .filter(interest -> interest.node() == node)
        .toList()
        .forEach(interest -> interest.deliver(message));
  }

  /**
   * Sends a request to its subscribers, or to one of their queue group. Returns the one that has
   * subscribed first; empty for "no responders". As in the router, an observer is no responder.
   */
  public Optional<Node> request(Message request) {
    List<Interest> matching = new ArrayList<>();
    interests(request.subject())
        .forEach(
            (interest, pattern) -> {
              if (!interest.sink().isObserver()
                  && Subjects.matches(
                      pattern,
                      request.buffer(),
                      request.subjectOffset(),
                      request.subjectLength())) {
                matching.add(interest);
              }
            });
    if (matching.isEmpty()) {
      return Optional.empty();
    }
    List<Interest> chosen = matching.get(0).queue() == null ? matching : List.of(any(matching));
    chosen.forEach(each -> after(MILLISECOND, () -> each.deliver(request)));
    return Optional.of(chosen.get(0).node());
  }

  /** A client inside a process. */
  public InternalClient client(Node node) {
    List<Subscription> own = new ArrayList<>();
    InvocationHandler calls =
        (proxy, method, given) ->
            switch (method.getName()) {
              case "publisher" -> proxy;
              case "subscribe" -> {
                Executor executor = given.length == 3 ? node::run : (Executor) given[2];
                own.add(
                    subscribe(
                        node,
                        (String) given[0],
                        (String) given[1],
                        executor,
                        (MessageSink) given[given.length - 1]));
                yield own.get(own.size() - 1);
              }
              case "unsubscribe", "drain" -> unsubscribe((Subscription) given[0]);
              case "close" -> own.removeIf(this::unsubscribe);
              case "hasInterest" -> given[0] instanceof byte[] || hasInterest((String) given[0]);
              case "publish" -> publish(node, given);
              case "answerNoResponders" ->
                  ((InternalClient) proxy).publish(Message.noResponders((Message) given[0]));
              default -> true;
            };
    Class<?>[] types = {InternalClient.class, MessagePublisher.class};
    return (InternalClient) Proxy.newProxyInstance(getClass().getClassLoader(), types, calls);
  }

  private boolean unsubscribe(Subscription subscription) {
    return interests(subscription.subject()).remove((Interest) subscription) != null;
  }

  /** Nobody wants advisories. */
  private boolean hasInterest(String subject) {
    return subject.startsWith(ROUTED)
        ? interests(subject).keySet().stream().anyMatch(each -> each.subject().equals(subject))
        : !advisories.add(subject);
  }

  private PublishResult publish(Node node, Object[] given) {
    if (given[0] instanceof String subject) {
      return publish(node, subject, Message.of(subject, null, null, (byte[]) given[1]));
    }
    if (given[0] instanceof Message message) {
      return publish(node, message.subject(), message.copy());
    }
    Message message = (Message) given[1];
    String reply = new String((byte[]) given[2], 0, (int) given[4], UTF_8);
    return publish(
        node,
        new String((byte[]) given[0], UTF_8),
        Message.of(message.subject(), reply, message.headers(), message.payload()));
  }
}
