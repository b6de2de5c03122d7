package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.Leadership;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.time.Backoff;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the streams that applications have in an account, in the JetStream domain of MQTT. It
 * tells publishers which of them listens on a subject, and keeps the {@link StreamSources} up to
 * date. Thread: any.
 */
public final class ApplicationStreams {

  private static final Logger LOG = LoggerFactory.getLogger(ApplicationStreams.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long MAX_SEARCH_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int MAX_CLEARED = 16_384;

  private final StreamApi api;
  private final Executor thread;
  private final Consumer<String> onDeleted;
  private final StreamSources sources;
  private final Set<String> names = ConcurrentHashMap.newKeySet();
  private final Map<String, ListeningStream> listening = new ConcurrentHashMap<>();

  /**
   * The streams whose servers have been away since the start, so that their subjects are unknown.
   */
  private final Set<String> undescribed = ConcurrentHashMap.newKeySet();

  /** Subjects on which none of those listens. */
  private final Set<String> cleared = ConcurrentHashMap.newKeySet();

  /** The newest open request for each stream. The answer to an older one may arrive after it. */
  private final Map<String, CompletableFuture<Void>> newestRequests = new ConcurrentHashMap<>();

  /** The streams that are about to be asked for again, since they have changed. */
  private final Set<String> outdated = ConcurrentHashMap.newKeySet();

  /** For each running {@link #load}, the streams that its answers may be outdated about. */
  private final Map<Object, Set<String>> changedDuringLoads = new ConcurrentHashMap<>();

  private final AtomicInteger version = new AtomicInteger();
  private volatile Index index = new Index(0, new SubjectTree<>());
  private volatile boolean failed;
  private volatile long failedAt;
  private volatile long checkedAt = Monotonic.nanos();
  private volatile long searchedAt = checkedAt;
  private final AtomicInteger vainSearches = new AtomicInteger();

  /** The listening streams by their subjects, at one version of them. */
  private record Index(int version, SubjectTree<ListeningStream> streams) {}

  /**
   * Makes it, without a stream.
   *
   * @param thread the plugin's
   * @param onDeleted is told the name of a deleted stream that has listened; must not block
   */
  public ApplicationStreams(
      StreamApi api, InterestWatcher watcher, Executor thread, Consumer<String> onDeleted) {
    this.onDeleted = onDeleted;
    this.api = api;
    this.thread = thread;
    sources = new StreamSources(api, thread, watcher, this::askAgain, this::noteFailure);
  }

  /** Drops the answers that are on their way about a stream, and asks again. Does not block. */
  private void askAgain(String stream) {
    if (outdated.add(stream)) {
      thread.execute(() -> describe(stream));
    }
  }

  /**
   * Takes what the leader of a stream tells when it subscribes to new subjects. Until the advisory,
   * sessions would get their messages both live and from the source.
   */
  public void onNewSubjects(Message notice) {
    JsonObject fields = JsonObject.read(new String(notice.payload(), UTF_8));
    String name = fields.object("config").text("name");
    if (fields.text("domain").equals(api.domain().name())
        && !isOfMqtt(name)
        && Subjects.isValidLiteral(name)) {
      vainSearches.set(0);
      synchronized (sources) {
        names.add(name);
        sources.learn(fields.object("config"), true, true);
        askAgain(name);
      }
    }
  }

  /** What brings the messages of NATS clients to sessions. */
  public StreamSources sources() {
    return sources;
  }

  /** Reads the configurations of all streams. */
  public CompletionStage<Void> load() {
    Object load = new Object();
    Set<String> unconfirmed = new HashSet<>(names);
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
                learn(info);
              }
              for (String silent : page.texts("missing")) { // they exist, but do not answer
                unconfirmed.remove(silent);
                if (!isOfMqtt(silent) && names.add(silent)) {
                  undescribed.add(silent);
                  cleared.clear();
                }
              }
              int next = offset + streams.size();
              return streams.isEmpty() || next >= page.number("total")
                  ? CompletableFuture.completedStage(null)
                  : load(next, unconfirmed);
            });
  }

  /** A stream was created, updated or deleted. */
  public void onChanged(String stream) {
    if (stream.equals(MqttStreams.MESSAGES) || !isOfMqtt(stream)) {
      describe(stream);
    }
  }

  private static boolean isOfMqtt(String stream) {
    return MqttStreams.isOwn(stream) || stream.equals(RejectedPublishes.STREAM);
  }

  /** Completes when the answer is learned, or a later one. Fails if the stream has no leader. */
  private CompletionStage<Void> describe(String stream) {
    outdated.remove(stream);
    CompletableFuture<Void> request = new CompletableFuture<>();
    CompletableFuture<Void> former = newestRequests.put(stream, request);
    if (former != null) {
      request.whenComplete((done, failure) -> end(former, failure));
    }
    changedDuringLoads.values().forEach(changed -> changed.add(stream));
    StreamApi.unless(ApiError.STREAM_NOT_FOUND, api.request("STREAM.INFO." + stream))
        .whenComplete(
            (info, failure) -> {
              synchronized (sources) {
                if (outdated.contains(stream) || !newestRequests.remove(stream, request)) {
                  return;
                }
                if (failure == null) {
                  info.ifPresentOrElse(this::learn, () -> forget(stream));
                }
              }
              boolean isLeaderless =
                  failure == null && info.filter(Leadership::isLeaderless).isPresent();
              end(
                  request,
                  isLeaderless ? new IllegalStateException(stream + " has no leader") : failure);
            })
        .whenComplete(this::noteFailure);
    return request;
  }

  private static void end(CompletableFuture<Void> request, Throwable failure) {
    if (failure == null) {
      request.complete(null);
    } else {
      request.completeExceptionally(failure);
    }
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
    } else if (sources.isAnyNeeded() && now - checkedAt > CHECK_NANOS) {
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
              sources.learnMessages(info.object("config"));
              for (JsonObject source : info.objects("sources")) {
                if (source.object("error").number("err_code") == ApiError.STREAM_NOT_FOUND) {
                  onChanged(source.text("name"));
                }
              }
            });
  }

  private void noteFailure(Object result, Throwable failure) {
    if (failure != null && !StreamException.isCancelled(failure)) {
      if (!failed) {
        retryLater();
        LOG.warn(
            "Unable to follow the streams for MQTT clients: {}", StreamException.reasonOf(failure));
      }
    }
  }

  private void retryLater() {
    failedAt = Monotonic.nanos();
    failed = true;
  }

  private void learn(JsonObject info) {
    JsonObject config = info.object("config");
    String name = config.text("name");
    if (name.equals(MqttStreams.MESSAGES)) {
      sources.learnMessages(config);
    } else if (!isOfMqtt(name)) {
      names.add(name);
      boolean isClosed = config.object("metadata").has("natrium.standby");
      if (config.flag("no_ack") || isClosed || config.texts("subjects").isEmpty()) {
        listening.remove(name);
      } else {
        listening.put(name, new ListeningStream(info, api.domain()));
      }
      version.incrementAndGet();
      onDescribed(name);
      sources.learn(config, !Leadership.isLeaderless(info), false);
    }
  }

  private void onDescribed(String stream) {
    if (undescribed.remove(stream) && undescribed.isEmpty()) {
      cleared.clear();
    }
  }

  private void forget(String stream) {
    onDescribed(stream);
    if (listening.remove(stream) != null) {
      version.incrementAndGet();
      onDeleted.accept(stream);
    }
    if (sources.isFresh(stream)) {
      retryLater();
    } else {
      names.remove(stream);
      sources.forget(stream);
    }
  }

  /** The stream that acknowledges the publishes on a message's subject, null if none is known. */
  public ListeningStream find(Message message) {
    Index known = index;
    if (known.version() != version.get()) {
      known = new Index(version.get(), new SubjectTree<>());
      for (ListeningStream stream : listening.values()) {
        for (byte[] subject : stream.subjects()) {
          known.streams().put(subject, stream);
        }
      }
      index = known;
    }
    int from = message.subjectOffset();
    return known.streams().find(message.buffer(), from, from + message.subjectLength());
  }

  /** Whether a stream listens on a message's subject, or only a {@link #search} can tell. */
  public boolean mayListen(Message message, boolean reachesStream) {
    return find(message) != null
        || (reachesStream && maySearch())
        || (!undescribed.isEmpty() && !cleared.contains(message.subject()));
  }

  /**
   * Whether it is worth asking for a stream that the router knows and this does not. That stream is
   * new, or it is of another domain, and then each search makes the next one wait longer.
   */
  private boolean maySearch() {
    return Monotonic.nanos() - searchedAt
        >= Backoff.delay(1_000_000, MAX_SEARCH_PAUSE_NANOS, vainSearches.get());
  }

  /** Asks which stream listens on a message's subject. Fails if that has no leader. */
  public CompletionStage<Void> search(Message message) {
    ListeningStream known = find(message);
    if (known != null) {
      CompletableFuture<Void> open = newestRequests.get(known.name());
      return open == null ? describe(known.name()) : open;
    }
    return api.request("STREAM.NAMES", out -> out.name("subject").value(message.subject()))
        .thenCompose(
            found ->
                found.texts("streams").stream()
                    .findFirst()
                    .map(this::describe)
                    .orElseGet(() -> CompletableFuture.completedStage(null)))
        .whenComplete(
            (done, failure) -> {
              if (failure == null && !undescribed.isEmpty()) {
                if (cleared.size() >= MAX_CLEARED) {
                  cleared.clear();
                }
                cleared.add(message.subject());
              }
              if (find(message) == null && maySearch()) {
                searchedAt = Monotonic.nanos();
                vainSearches.incrementAndGet();
              }
            });
  }

  /** The account is gone. */
  public void close() {
    sources.close();
  }
}
