package io.natrium.mqtt.stream;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the streams in which MQTT keeps the state of an account (MQTT-12). Thread: any. */
public final class MqttStreams {
  /** Messages with QoS 1 and 2, for as long as a session wants them. */
  public static final String MESSAGES = "$MQTT_msgs";

  /** Retained messages, one for each topic. */
  public static final String RETAINED = "$MQTT_rmsgs";

  /** Sessions, one message for each. */
  public static final String SESSIONS = "$MQTT_sess";

  /** Messages with QoS 2 that their publishers have not released yet. */
  public static final String INCOMING = "$MQTT_qos2in";

  static final List<String> ALL = List.of(MESSAGES, RETAINED, SESSIONS, INCOMING);

  private static final Logger LOG = LoggerFactory.getLogger(MqttStreams.class);
  private static final int DEFAULT_REPLICAS = 3;

  private static final String MAX_QUEUED = "natrium.max_queued_messages";
  private static final String MAX_AGE = "natrium.max_queued_age";

  /** Error codes: too few peers, too few resources, no cluster, no limits for so many replicas. */
  private static final Set<Integer> TOO_MANY_REPLICAS =
      Set.of(ApiError.NO_PEERS, 10023, ApiError.NOT_CLUSTERED, 10120);

  private static final List<String> OPEN = List.of("$MQTT.msgs.>");

  /**
   * The subjects of {@link #MESSAGES} until the stored sessions have their consumers. It would
   * acknowledge and drop their messages, whichever server publishes them.
   */
  static final List<String> CLOSED = List.of("$MQTT.rebuilding");

  /**
   * The metadata key with the creation times of the two streams whose consumers and sessions agree.
   */
  private static final String REBUILT = "mqtt_rebuilt";

  /** The sessions that have outlasted {@link #MESSAGES}. */
  public interface Survivors {
    /** The highest sequence of the former stream that any of them has recorded. */
    CompletionStage<Long> lastSequence();

    /** Creates the consumers and filters that they lack. */
    CompletionStage<?> rebuild();
  }

  private final StreamApi api;
  private final Survivors survivors;
  private final int replicas;
  private final boolean isQuiet;

  /**
   * Makes it.
   *
   * @param replicas of new streams; 0 for three, or as many as JetStream can place
   * @param isQuiet true to keep new streams out of the log
   */
  public MqttStreams(StreamApi api, int replicas, Survivors survivors, boolean isQuiet) {
    this.isQuiet = isQuiet;
    this.survivors = survivors;
    this.api = api;
    this.replicas = replicas;
  }

  /** Whether a stream is one of these four. */
  public static boolean isOwn(String stream) {
    return ALL.contains(stream);
  }

  /** Whether {@link #MESSAGES} takes no publishes yet, by its information. */
  public static boolean isClosed(JsonObject info) {
    return info.object("config").texts("subjects").equals(CLOSED);
  }

  /**
   * Sets the limits that JetStream applies to each queue in {@link #MESSAGES}; zero for none.
   *
   * @param replaces false to leave a stream alone that has a limit
   */
  public static CompletionStage<Void> limitQueues(
      StreamApi api, int maxMessages, Duration maxAge, boolean replaces) {
    return api.request("STREAM.INFO." + MESSAGES)
        .thenCompose(
            info -> {
              Map<String, Object> former = info.object("config").object("metadata").members();
              Map<String, Object> wanted = new TreeMap<>(former);
              boolean hadLimit = wanted.keySet().removeAll(Set.of(MAX_QUEUED, MAX_AGE));
              if (maxMessages > 0) {
                wanted.put(MAX_QUEUED, Integer.toString(maxMessages));
              }
              if (!maxAge.isZero()) {
                wanted.put(MAX_AGE, GoDuration.format(maxAge));
              }
              // An update of a closed stream could close it again after another server has opened
              // it.
              return wanted.equals(former) || isClosed(info) || (hadLimit && !replaces)
                  ? CompletableFuture.completedStage(null)
                  : api.update(info.object("config"), "metadata", wanted).thenRun(() -> {});
            });
  }

  /**
   * Creates the streams that are missing, and gives the information about {@link #MESSAGES}.
   *
   * @param wasDeleted whether this server has seen the deletion of that stream
   */
  public CompletionStage<JsonObject> open(boolean wasDeleted) {
    return api.findDomain()
        .thenCompose(
            domain ->
                StreamApi.unless(
                        ApiError.STREAM_NOT_FOUND, api.fromLeader("STREAM.INFO." + SESSIONS))
                    .thenCompose(sessions -> open(domain, sessions, wasDeleted)));
  }

  private CompletionStage<JsonObject> open(
      Domain domain, Optional<JsonObject> sessions, boolean wasDeleted) {
    sessions.ifPresent(info -> api.onOpened(info.object("config")));
    Optional<Instant> oldestSession = sessions.flatMap(MqttStreams::oldestSession);
    CompletableFuture<JsonObject> records =
        openKeyed(SESSIONS, List.of("$MQTT.sess." + domain.token() + '>'));
    return CompletableFuture.allOf(
            records,
            openKeyed(RETAINED, List.of("$MQTT.rmsgs.>")),
            openKeyed(INCOMING, IncomingSubjects.of(domain))
                .thenCompose(info -> widenIncoming(info.object("config"))))
        .thenCombine(
            openMessages(oldestSession.isPresent()).thenCompose(this::adopt),
            (others, messages) -> messages)
        .thenCompose(info -> reconcile(info, records.join(), oldestSession, wasDeleted));
  }

  private static Optional<Instant> oldestSession(JsonObject sessions) {
    JsonObject state = sessions.object("state");
    return state.number("messages") > 0
        ? Optional.of(Instant.parse(state.text("first_ts")))
        : Optional.empty();
  }

  /**
   * Gives the sessions their consumers after a restore, since NATS clients may publish before the
   * next login. It creates no stream, which may be restored next.
   */
  public void onRestored(String stream) {
    if (!stream.equals(MESSAGES) && !stream.equals(SESSIONS)) {
      return;
    }
    api.fromLeader("STREAM.INFO." + SESSIONS)
        .thenCompose(
            sessions -> {
              api.onOpened(sessions.object("config"));
              return api.fromLeader("STREAM.INFO." + MESSAGES)
                  .thenCompose(info -> reconcile(info, sessions, oldestSession(sessions), true));
            })
        .exceptionally(
            failure -> {
              LOG.debug("The next login completes the restore of {}", stream, failure);
              return null;
            });
  }

  /** Gives the sessions their consumers if either stream was restored or created again. */
  private CompletionStage<JsonObject> reconcile(
      JsonObject messages,
      JsonObject sessions,
      Optional<Instant> oldestSession,
      boolean wasDeleted) {
    List<String> created = List.of(messages.text("created"), sessions.text("created"));
    String mark = String.join(" ", created);
    String found = messages.object("config").object("metadata").text(REBUILT);
    boolean isReplaced =
        !found.equals(mark)
            && (wasDeleted
                || !found.isEmpty()
                || oldestSession
                    .filter(
                        oldest -> created.stream().map(Instant::parse).anyMatch(oldest::isBefore))
                    .isPresent());
    // A stream in memory can lose its contents and keep its configuration.
    boolean isVolatile = messages.object("config").text("storage").equals("memory");
    if (isClosed(messages) || (oldestSession.isPresent() && (isReplaced || isVolatile))) {
      return survivors.rebuild().thenCompose(done -> mark(messages, mark));
    }
    return found.equals(mark)
        ? CompletableFuture.completedStage(messages)
        : mark(messages, mark)
            .exceptionally(
                failure -> {
                  LOG.debug("Unable to mark {}, will try at the next start", MESSAGES, failure);
                  return messages;
                });
  }

  private CompletionStage<JsonObject> mark(JsonObject before, String mark) {
    return api.request("STREAM.INFO." + MESSAGES)
        .thenCompose(
            info -> {
              if (!info.text("created").equals(before.text("created"))) {
                throw new IllegalStateException(MESSAGES + " was deleted again");
              }
              JsonObject config = info.object("config");
              Map<String, Object> metadata = new TreeMap<>(config.object("metadata").members());
              if (mark.equals(metadata.put(REBUILT, mark)) && !isClosed(info)) {
                return CompletableFuture.completedStage(info);
              }
              return api.update(
                      config,
                      Map.of(
                          "metadata",
                          metadata,
                          "subjects",
                          isClosed(info) ? OPEN : config.texts("subjects")))
                  .thenApply(opened -> info);
            });
  }

  /**
   * A new stream goes on behind the sequences that sessions have recorded, because an earlier
   * release trusts those wherever it finds a consumer.
   */
  private CompletionStage<JsonObject> openMessages(boolean hasSessions) {
    if (!hasSessions) {
      return openMessages(OPEN, 0);
    }
    return StreamApi.unless(ApiError.STREAM_NOT_FOUND, api.request("STREAM.INFO." + MESSAGES))
        .thenCompose(
            found ->
                found.isPresent()
                    ? CompletableFuture.completedStage(found.get())
                    : survivors
                        .lastSequence()
                        .thenCompose(last -> openMessages(CLOSED, last == 0 ? 0 : last + 1)));
  }

  /** Each session has a consumer, so only a limit of the account bounds their number. */
  private CompletionStage<JsonObject> openMessages(List<String> subjects, long first) {
    Consumer<JsonOut> interest =
        out -> out.name("retention").value("interest").optional("first_seq", first);
    return open(
            MESSAGES,
            subjects,
            interest.andThen(out -> out.name("max_consumers").value(Integer.MAX_VALUE)))
        .exceptionallyCompose(
            failure ->
                StreamException.codeOf(failure) == StreamException.TOO_MANY_CONSUMERS
                    ? open(MESSAGES, subjects, interest)
                    : CompletableFuture.failedStage(failure));
  }

  /** Opens a stream that has one message for each subject. */
  private CompletableFuture<JsonObject> openKeyed(String name, List<String> subjects) {
    Map<String, Object> required = StreamRequirements.of(name);
    return open(name, subjects, out -> required.forEach((key, value) -> out.name(key).tree(value)))
        .thenCompose(this::adopt)
        .thenApply(
            info -> {
              api.onOpened(info.object("config"));
              return info;
            })
        .toCompletableFuture();
  }

  /** An operator, a restore or nats-server may have created a stream with other settings. */
  private CompletionStage<JsonObject> adopt(JsonObject info) {
    JsonObject config = info.object("config");
    Map<String, Object> changes = StreamRequirements.changes(config);
    if (changes.isEmpty()) {
      return CompletableFuture.completedStage(info);
    }
    LOG.info("Setting {} in MQTT stream {}", changes, config.text("name"));
    return api.update(config, changes);
  }

  /** Earlier releases created the stream without the subjects that nats-server publishes on. */
  private CompletionStage<Void> widenIncoming(JsonObject config) {
    List<String> wanted = IncomingSubjects.of(api.prefixOf(INCOMING));
    if (config.texts("subjects").size() >= wanted.size()) {
      return CompletableFuture.completedStage(null);
    }
    return api.update(config, "subjects", wanted)
        .handle(
            (info, failure) -> {
              if (failure != null) {
                LOG.warn(
                    "nats-server leaf nodes cannot store QoS 2 publishes in {}: {}",
                    INCOMING,
                    StreamException.reasonOf(failure));
              }
              return null;
            });
  }

  private CompletionStage<JsonObject> open(
      String name, List<String> subjects, Consumer<JsonOut> more) {
    Consumer<JsonOut> config =
        more.andThen(out -> out.name("name").value(name).name("subjects").values(subjects));
    return api.request("STREAM.INFO." + name)
        .exceptionallyCompose(
            failure ->
                StreamException.lacksStream(failure)
                    ? create(name, config, replicas > 0 ? replicas : DEFAULT_REPLICAS)
                    : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<JsonObject> create(String name, Consumer<JsonOut> config, int count) {
    return api.request(
            "STREAM.CREATE." + name,
            config.andThen(
                out -> out.name("storage").value("file").name("num_replicas").value(count)))
        .thenApply(
            info -> {
              if (!isQuiet) {
                LOG.info("Created MQTT stream {} with replicas {}", name, count);
              }
              return info;
            })
        .exceptionallyCompose(
            failure -> {
              int code = StreamException.codeOf(failure);
              if (code == StreamException.STREAM_EXISTS) {
                return api.request("STREAM.INFO." + name);
              }
              return replicas <= 0 && count > 1 && TOO_MANY_REPLICAS.contains(code)
                  ? create(name, config, code == ApiError.NOT_CLUSTERED ? 1 : count - 1)
                  : CompletableFuture.failedStage(failure);
            });
  }
}
