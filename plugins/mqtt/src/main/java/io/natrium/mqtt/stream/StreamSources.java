package io.natrium.mqtt.stream;

import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.spi.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The sources by which {@link MqttStreams#MESSAGES} gets what NATS clients publish to the streams
 * of an account. A stream becomes one when a session needs it, and is one again when it is restored
 * or created again. The stream's leader decides what a source gets. Thread: any; a lock covers the
 * changes.
 */
@NullMarked
public final class StreamSources {

  private static final List<Map<String, String>> TRANSFORM =
      List.of(Map.of("src", ">", "dest", PublishedMessage.STORED + '>'));

  /** So many sources of deleted streams are remembered. */
  private static final int REMEMBERED = 256;

  /** The pauses in which new sources may connect double up to this one. */
  private static final long LAST_PAUSE_MILLIS = 2048;

  /** A connected client's subscription, whose consumer needs the sources. Thread: any. */
  public interface Subscriber {
    /** Whether it matches some message of a stream's subject. */
    boolean overlaps(byte[] subject);

    /** When it began, in ms since 1970. */
    long since();
  }

  private final StreamApi api;
  private final Executor thread;
  private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();

  /** For each stream that is becoming a source, the end of that. */
  private final Map<String, CompletableFuture<Void>> connecting = new ConcurrentHashMap<>();

  private final InterestWatcher watcher;
  private final Consumer<String> askAgain;
  private final BiConsumer<Object, Throwable> onOutcome;
  private final Map<String, List<StreamSubject>> subjects = new ConcurrentHashMap<>();

  /** The streams that can be sources; false for one that a single answer has missed. */
  private final Map<String, Boolean> present = new ConcurrentHashMap<>();

  /** The source that each stream is to have while it is present. */
  private final Map<String, JsonObject> needed = new ConcurrentHashMap<>();

  private final Set<String> toRemove = ConcurrentHashMap.newKeySet();
  private final ConcurrentLinkedQueue<String> deleted = new ConcurrentLinkedQueue<>();
  private final LatestRun updating = new LatestRun(this::update);
  private final AtomicInteger version = new AtomicInteger();
  private volatile Map<String, JsonObject> sources = Map.of();
  private volatile List<StreamSubject> ofOperator = List.of();

  /**
   * Makes it, without a stream.
   *
   * @param askAgain has a stream described again; it must not block
   * @param onOutcome is told how each update has ended
   */
  StreamSources(
      StreamApi api,
      Executor thread,
      InterestWatcher watcher,
      Consumer<String> askAgain,
      BiConsumer<Object, Throwable> onOutcome) {
    this.api = api;
    this.thread = thread;
    this.watcher = watcher;
    this.askAgain = askAgain;
    this.onOutcome = onOutcome;
  }

  boolean isAnyNeeded() {
    return !needed.isEmpty();
  }

  /** Takes the configuration of {@link MqttStreams#MESSAGES}. */
  synchronized void learnMessages(JsonObject config) {
    sources = ownSources(config);
    sources.forEach(
        (name, source) -> {
          needed.putIfAbsent(name, source);
          watch(name);
        });
    List<StreamSubject> others = othersOf(config).flatMap(StreamSources::topicsOf).toList();
    if (!others.isEmpty() || !ofOperator.isEmpty()) {
      ofOperator = others;
      version.incrementAndGet();
    }
    // An operator's update may have dropped a source, or another server may know that it is gone.
    needed.keySet().stream().filter(this::isMissing).toList().forEach(askAgain);
    if (!toRemove.isEmpty() || sources.values().stream().anyMatch(SourceStart::canBeOutdated)) {
      updating.ask();
    }
  }

  private boolean isMissing(String stream) {
    return present.containsKey(stream) && !sources.containsKey(stream);
  }

  private static Stream<StreamSubject> topicsOf(JsonObject source) {
    String all = PublishedMessage.STORED + '>';
    List<JsonObject> transforms = source.objects("subject_transforms");
    Stream<String> stored =
        transforms.isEmpty()
            ? Stream.of(source.text("filter_subject"))
            : transforms.stream().map(it -> it.text(it.text("dest").isEmpty() ? "src" : "dest"));
    return stored
        .filter(any -> source.text("name").equals(MqttStreams.MESSAGES))
        .map(each -> each.isEmpty() || each.equals(">") ? all : each)
        .filter(each -> each.startsWith(PublishedMessage.STORED))
        .map(each -> each.substring(PublishedMessage.STORED.length()))
        .map(each -> new StreamSubject("", each.replaceAll("\\{\\{.*?}}", "*"), true));
  }

  /**
   * Takes the configuration of an application's stream.
   *
   * @param isNotice whether it is what the leader tells when it subscribes to new subjects
   */
  synchronized void learn(JsonObject config, boolean hasLeader, boolean isNotice) {
    String name = config.text("name");
    List<String> own = config.texts("subjects");
    // Such a leader gives a source the subjects as they were published, so it outlasts any edit.
    boolean staysSource =
        needed.containsKey(name)
            && !config.text("retention").equals("workqueue")
            && (isNotice || !hasLeader || isMarked(own));
    if (!isPlain(config) && !staysSource) {
      forget(name);
      return;
    }
    setSubjects(name, own, hasLeader);
    if (isNotice) {
      subjects.getOrDefault(name, List.of()).forEach(StreamSubject::onNotice);
    }
    toRemove.remove(name);
    deleted.remove(name);
    present.put(name, true);
    JsonObject source = sources.get(name);
    if (!isNotice
        && (source == null ? needed.containsKey(name) : SourceStart.canBeOutdated(source))) {
      updating.ask();
    }
  }

  /** A source would take messages from workers, and a transform changes their topics. */
  private static boolean isPlain(JsonObject config) {
    return config.text("retention").equals("limits")
        && !config.has("subject_transform")
        && !config.flag("sealed");
  }

  private boolean isMarked(List<String> own) {
    AtomicBoolean isMarked = new AtomicBoolean();
    if (!own.isEmpty()) {
      watcher.watch(StreamSubject.markerOf(own.get(0)), isMarked::set).close();
    }
    return isMarked.get();
  }

  private void setSubjects(String stream, List<String> current, boolean hasLeader) {
    List<StreamSubject> former = subjects.getOrDefault(stream, List.of());
    if (current.equals(former.stream().map(StreamSubject::text).toList())) {
      former.stream().filter(any -> hasLeader).forEach(StreamSubject::onLeader);
      return;
    }
    if (current.isEmpty()) {
      subjects.remove(stream);
    } else {
      subjects.put(
          stream, current.stream().map(it -> new StreamSubject(stream, it, false)).toList());
    }
    version.incrementAndGet();
    former.forEach(StreamSubject::close);
    watch(stream);
    if (!current.isEmpty() && !needed.containsKey(stream) && !subscribers.isEmpty()) {
      thread.execute(() -> sourceIfWanted(stream));
    }
  }

  /** Only a connected source gets what the stream drops, so the first publish would be too late. */
  private void sourceIfWanted(String stream) {
    List<StreamSubject> own = subjects.getOrDefault(stream, List.of());
    subscribers.stream()
        .filter(subscriber -> own.stream().anyMatch(each -> subscriber.overlaps(each.subject())))
        .findAny()
        .ifPresent(subscriber -> source(own, subscriber.since(), false));
  }

  /** Makes later streams sources as soon as they overlap a subscription. Idempotent. */
  public void add(Subscriber subscriber) {
    subscribers.add(subscriber);
  }

  /** Ends {@link #add}. */
  public void remove(Subscriber subscriber) {
    subscribers.remove(subscriber);
  }

  private void watch(String stream) {
    if (needed.containsKey(stream)) {
      subjects
          .getOrDefault(stream, List.of())
          .forEach(each -> each.watch(watcher, () -> askAgain.accept(stream)));
    }
  }

  /** Whether a stream's leader has just told of it, and listens. */
  boolean isFresh(String stream) {
    return subjects.getOrDefault(stream, List.of()).stream()
        .anyMatch(each -> each.isFresh() && isMarked(List.of(each.text())));
  }

  /**
   * The stream may be back already, and hold messages that subscriptions have left to their
   * consumers. So it first loses its subjects, and stays a source until a later request misses it
   * too.
   */
  synchronized void forget(String stream) {
    setSubjects(stream, List.of(), true);
    Boolean wasThere = present.get(stream);
    if (wasThere == null ? sources.containsKey(stream) && !toRemove.contains(stream) : wasThere) {
      present.put(stream, false);
      askAgain.accept(stream);
    } else if (present.remove(stream) != null && needed.containsKey(stream)) {
      toRemove.add(stream);
      updating.ask();
      deleted.remove(stream);
      deleted.add(stream);
      if (deleted.size() > REMEMBERED) {
        needed.remove(deleted.remove());
      }
    }
  }

  /** A number that changes whenever {@link #select} may give another result; 0 without streams. */
  public int version() {
    return version.get();
  }

  /** The subjects that pass a test. */
  public List<StreamSubject> select(Predicate<byte[]> test) {
    return Stream.concat(subjects.values().stream().flatMap(List::stream), ofOperator.stream())
        .filter(each -> test.test(each.subject()))
        .toList();
  }

  /**
   * Makes streams sources, unless they are. Completes when the new ones have connected or failed
   * to.
   *
   * @param since when the subscription began, in ms since 1970
   * @param isNew whether it begins now, so that it wants none of the stored messages
   */
  public CompletionStage<Void> source(List<StreamSubject> wanted, long since, boolean isNew) {
    Instant date = Instant.ofEpochMilli(since);
    return CompletableFuture.allOf(
        wanted.stream()
            .filter(each -> !each.isOfDevices())
            .map(StreamSubject::stream)
            .distinct()
            .map(stream -> source(stream, date, isNew))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> source(String stream, Instant since, boolean isNew) {
    if (needed.containsKey(stream) && !isMissing(stream)) {
      return connecting.getOrDefault(stream, CompletableFuture.completedFuture(null));
    }
    CompletableFuture<Void> connected = new CompletableFuture<>();
    connecting.put(stream, connected);
    return SourceStart.find(api, stream, since, isNew)
        .thenAccept(start -> need(stream, start))
        .thenCompose(found -> updating.ask())
        .thenCompose(updated -> awaitConnection(stream, 1))
        .whenComplete(
            (done, failure) -> {
              connecting.remove(stream, connected);
              connected.complete(null);
            })
        .toCompletableFuture();
  }

  private CompletionStage<Void> awaitConnection(String stream, long pauseMillis) {
    Executor later = CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, thread);
    return api.request("STREAM.INFO." + MqttStreams.MESSAGES)
        .thenCompose(
            info ->
                pauseMillis <= LAST_PAUSE_MILLIS && isConnecting(stream, info)
                    ? CompletableFuture.supplyAsync(() -> 2 * pauseMillis, later)
                        .thenCompose(next -> awaitConnection(stream, next))
                    : CompletableFuture.completedStage(null));
  }

  private static boolean isConnecting(String stream, JsonObject messagesInfo) {
    return messagesInfo.objects("sources").stream()
        .filter(source -> source.text("name").equals(stream) && isOwn(source))
        .anyMatch(source -> source.number("active") < 0 && !source.has("error"));
  }

  private synchronized void need(String stream, SourceStart start) {
    if (present.containsKey(stream)) {
      JsonObject source = start.applyTo(Map.of("name", stream, "subject_transforms", TRANSFORM));
      needed.merge(stream, source, SourceStart::earlier);
      watch(stream);
    }
  }

  private CompletionStage<?> update() {
    Set<String> removed = Set.copyOf(toRemove);
    return api.request("STREAM.INFO." + MqttStreams.MESSAGES)
        .thenCompose(
            info -> {
              Map<String, JsonObject> all = ownSources(info.object("config"));
              all.keySet().removeAll(removed);
              needed.forEach(
                  (name, source) -> {
                    if (present.containsKey(name)) {
                      all.putIfAbsent(name, source);
                    }
                  });
              return renew(all).thenCompose(done -> replace(info, all));
            })
        .thenAccept(
            info -> {
              sources = ownSources(info.object("config"));
              needed.replaceAll(sources::getOrDefault);
              toRemove.removeAll(removed);
            })
        .whenComplete(onOutcome);
  }

  private CompletionStage<?> renew(Map<String, JsonObject> all) {
    CompletionStage<?> done = CompletableFuture.completedStage(null);
    for (JsonObject source : List.copyOf(all.values())) {
      done =
          done.thenCombine(
              SourceStart.renew(api, source), (former, it) -> all.put(it.text("name"), it));
    }
    return done;
  }

  private CompletionStage<JsonObject> replace(JsonObject info, Map<String, JsonObject> own) {
    JsonObject config = info.object("config");
    Stream<JsonObject> all = Stream.concat(othersOf(config), own.values().stream());
    return own.equals(ownSources(config))
        ? CompletableFuture.completedStage(info)
        : api.update(config, "sources", all.map(JsonObject::members).toList());
  }

  private static boolean isOwn(JsonObject source) {
    return !source.has("external")
        && source.objects("subject_transforms").stream()
            .map(JsonObject::members)
            .toList()
            .equals(TRANSFORM);
  }

  private static Stream<JsonObject> othersOf(JsonObject config) {
    return config.objects("sources").stream().filter(each -> !isOwn(each));
  }

  private static Map<String, JsonObject> ownSources(JsonObject config) {
    Map<String, JsonObject> byName = new TreeMap<>();
    config.objects("sources").stream()
        .filter(StreamSources::isOwn)
        .forEach(each -> byName.put(each.text("name"), each));
    return byName;
  }

  /** Ends its watches. */
  void close() {
    subjects.values().forEach(all -> all.forEach(StreamSubject::close));
  }
}
