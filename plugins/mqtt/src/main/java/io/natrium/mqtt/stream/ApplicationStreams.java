package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the subjects that the other streams of an account store. A NATS message on such a subject
 * has the QoS of each subscription. Sessions get it from {@link MqttStreams#MESSAGES}, which takes
 * the stream as a source once a session needs it. Thread: any.
 */
public final class ApplicationStreams {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationStreams.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final List<Map<String, String>> TRANSFORM =
      List.of(Map.of("src", ">", "dest", "$MQTT.msgs.>"));

  private final StreamApi api;
  private final Map<String, List<byte[]>> subjects = new ConcurrentHashMap<>();

  /** The streams that sessions of this server need, and from where on. */
  private final Map<String, SourceStart> needed = new ConcurrentHashMap<>();

  /** The newest open request for each stream. The answer to an older one may arrive after it. */
  private final Map<String, Object> newestRequests = new ConcurrentHashMap<>();

  /** For each running {@link #load}, the streams that its answers may be outdated about. */
  private final Map<Object, Set<String>> changedDuringLoads = new ConcurrentHashMap<>();

  private final Set<String> gone = ConcurrentHashMap.newKeySet();
  private final LatestRun updating = new LatestRun(this::updateSources);
  private final AtomicInteger version = new AtomicInteger();
  private volatile Map<String, JsonObject> sources = Map.of();
  private volatile boolean failed;
  private volatile long failedAt;
  private volatile long checkedAt = Monotonic.nanos();

  /** One subject of a stream. */
  public record StreamSubject(String stream, byte[] subject) {}

  /** Makes it, without a stream. */
  public ApplicationStreams(StreamApi api) {
    this.api = api;
  }

  /** Reads the configurations of all streams. */
  public CompletionStage<Void> load() {
    Object load = new Object();
    Set<String> unconfirmed = new HashSet<>(subjects.keySet());
    changedDuringLoads.put(load, ConcurrentHashMap.newKeySet());
    return load(0, unconfirmed)
        .whenComplete((done, failure) -> unconfirmed.addAll(changedDuringLoads.remove(load)))
        .thenRun(() -> unconfirmed.forEach(this::onChanged));
  }

  private CompletionStage<Void> load(int offset, Set<String> unconfirmed) {
    return api.request("STREAM.LIST", out -> out.name("offset").value(offset))
        .thenCompose(
            page -> {
              List<JsonObject> streams = page.objects("streams");
              for (JsonObject info : streams) {
                unconfirmed.remove(info.object("config").text("name"));
                learn(info.object("config"));
              }
              page.texts("missing").forEach(unconfirmed::remove); // they exist, but do not answer
              int next = offset + streams.size();
              return streams.isEmpty() || next >= page.number("total")
                  ? CompletableFuture.completedStage(null)
                  : load(next, unconfirmed);
            });
  }

  /** A stream was created, updated or deleted. */
  public void onChanged(String stream) {
    if (MqttStreams.isOwn(stream) && !stream.equals(MqttStreams.MESSAGES)) {
      return;
    }
    Object request = new Object();
    newestRequests.put(stream, request);
    changedDuringLoads.values().forEach(changed -> changed.add(stream));
    StreamApi.unless(ApiError.STREAM_NOT_FOUND, api.request("STREAM.INFO." + stream))
        .whenComplete(
            (info, failure) -> {
              if (newestRequests.remove(stream, request) && failure == null) {
                info.ifPresentOrElse(it -> learn(it.object("config")), () -> forget(stream));
              }
            })
        .whenComplete(this::noteFailure);
  }

  /**
   * Repeats what has failed, and checks the sources from time to time.
   *
   * @param now by {@link Monotonic#nanos}
   */
  public void onTime(long now) {
    if (failed && now - failedAt > RETRY_NANOS) {
      failed = false;
      load().whenComplete(this::noteFailure);
    } else if (!needed.isEmpty() && now - checkedAt > CHECK_NANOS) {
      checkedAt = now;
      checkSources();
    }
  }

  /** Advisories can get lost, such as that of a removed source or of a deleted stream. */
  private void checkSources() {
    api.request("STREAM.INFO." + MqttStreams.MESSAGES)
        .whenComplete(
            (info, failure) -> {
              if (failure != null) {
                LOG.debug("Unable to check the sources of {}", MqttStreams.MESSAGES, failure);
                return;
              }
              if (mayNeedUpdate(sourcesOf(info.object("config")))) {
                updating.ask();
              }
              for (JsonObject source : info.objects("sources")) {
                if (source.object("error").number("err_code") == ApiError.STREAM_NOT_FOUND) {
                  onChanged(source.text("name"));
                }
              }
            });
  }

  private boolean mayNeedUpdate(Map<String, JsonObject> current) {
    return !current.keySet().containsAll(needed.keySet())
        || current.values().stream().anyMatch(SourceStart::canBeOutdated);
  }

  private void noteFailure(Object result, Throwable failure) {
    if (failure != null && !StreamException.isCancelled(failure)) {
      failedAt = Monotonic.nanos();
      failed = true;
      LOG.warn(
          "Unable to follow the streams for MQTT subscribers: {}",
          StreamException.reasonOf(failure));
    }
  }

  private void learn(JsonObject config) {
    String name = config.text("name");
    if (name.equals(MqttStreams.MESSAGES)) {
      sources = sourcesOf(config);
      if (mayNeedUpdate(sources) || !gone.isEmpty()) {
        updating.ask(); // the update of another server may have replaced ours
      }
    } else if (canBeSource(config)) {
      gone.remove(name);
      subjects.put(
          name, config.texts("subjects").stream().map(each -> each.getBytes(UTF_8)).toList());
      version.incrementAndGet();
      JsonObject source = sources.get(name);
      if (source != null && SourceStart.canBeOutdated(source)) {
        updating.ask();
      }
    } else {
      forget(name);
    }
  }

  /** A source would take messages from workers, and a transform changes their topics. */
  private static boolean canBeSource(JsonObject config) {
    return !MqttStreams.isOwn(config.text("name"))
        && config.text("retention").equals("limits")
        && !config.has("subject_transform")
        && !config.flag("sealed");
  }

  /**
   * The stream may be back already, and hold messages that subscriptions have left to their
   * consumers. So it first loses its subjects, and stays a source until a later request misses it
   * too.
   */
  private void forget(String stream) {
    List<byte[]> former = subjects.replace(stream, List.of());
    if (former != null && !former.isEmpty()) {
      version.incrementAndGet();
      onChanged(stream);
    } else if (subjects.remove(stream) != null) {
      if (needed.remove(stream) != null || sources.containsKey(stream)) {
        gone.add(stream);
        updating.ask();
      }
    }
  }

  /** A number that changes whenever {@link #select} may give another result; 0 without streams. */
  public int version() {
    return version.get();
  }

  /** The subjects of streams that pass a test. */
  public List<StreamSubject> select(Predicate<byte[]> test) {
    List<StreamSubject> found = new ArrayList<>(0);
    subjects.forEach(
        (stream, own) ->
            own.stream().filter(test).forEach(each -> found.add(new StreamSubject(stream, each))));
    return List.copyOf(found);
  }

  /**
   * Makes streams sources, unless they are.
   *
   * @param since when the subscription began, in ms since 1970
   * @param isNew whether it begins now, so that it wants none of the stored messages
   */
  public CompletionStage<Void> source(List<StreamSubject> wanted, long since, boolean isNew) {
    if (wanted.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    Instant date = Instant.ofEpochMilli(since);
    List<CompletableFuture<?>> missing = new ArrayList<>();
    for (String stream : wanted.stream().map(StreamSubject::stream).distinct().toList()) {
      if (sources.containsKey(stream)) {
        need(stream, new SourceStart(date, 0));
      } else {
        missing.add(
            SourceStart.find(api, stream, date, isNew)
                .thenAccept(start -> need(stream, start))
                .toCompletableFuture());
      }
    }
    return missing.isEmpty()
        ? CompletableFuture.completedStage(null)
        : CompletableFuture.allOf(missing.toArray(CompletableFuture<?>[]::new))
            .thenCompose(found -> updating.ask());
  }

  private void need(String stream, SourceStart start) {
    if (subjects.containsKey(stream)) {
      needed.merge(stream, start, SourceStart::orEarlier);
    }
  }

  private CompletionStage<?> updateSources() {
    Set<String> removed = Set.copyOf(gone);
    return api.request("STREAM.INFO." + MqttStreams.MESSAGES)
        .thenCompose(
            info -> {
              Map<String, JsonObject> all = sourcesOf(info.object("config"));
              all.keySet().removeAll(removed);
              needed.forEach((name, start) -> all.putIfAbsent(name, describe(name, start)));
              return renew(all).thenCompose(done -> replaceSources(info, all));
            })
        .thenAccept(
            info -> {
              sources = sourcesOf(info.object("config"));
              gone.removeAll(removed);
            })
        .whenComplete(this::noteFailure);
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

  private CompletionStage<JsonObject> replaceSources(JsonObject info, Map<String, JsonObject> all) {
    JsonObject config = info.object("config");
    return all.equals(sourcesOf(config))
        ? CompletableFuture.completedStage(info)
        : api.update(config, "sources", all.values().stream().map(JsonObject::members).toList());
  }

  private static JsonObject describe(String source, SourceStart start) {
    return start.applyTo(Map.of("name", source, "subject_transforms", TRANSFORM));
  }

  private static Map<String, JsonObject> sourcesOf(JsonObject config) {
    Map<String, JsonObject> byName = new TreeMap<>();
    config.objects("sources").forEach(each -> byName.put(each.text("name"), each));
    return byName;
  }
}
