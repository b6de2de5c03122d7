package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the stored sessions their consumers in a new or restored stream of messages. Several
 * servers may do so at once. It writes no record, which would restart expiries and will delays.
 * Used once; thread: any, one step at a time.
 */
@NullMarked
public final class SurvivingSessions implements MqttStreams.Survivors {
  private static final Logger LOG = LoggerFactory.getLogger(SurvivingSessions.class);
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  /** Sessions that are worked on at once. */
  private static final int WINDOW = 64;

  /** Refusals that are not about one session: no peers, no resources, no stream. */
  private static final Set<Integer> OF_ALL = Set.of(10005, 10023, ApiError.STREAM_NOT_FOUND);

  private final String account;
  private final StreamApi api;
  private final MqttOptions.Sessions options;
  private final Function<TopicSubscription, CompletionStage<Void>> prepareGroup;
  private final Map<String, CompletionStage<Void>> groups = new ConcurrentHashMap<>();
  private final Set<String> keys = ConcurrentHashMap.newKeySet();
  private final AtomicLong rebuilt = new AtomicLong();

  private interface Step {
    CompletionStage<?> take(String client, JsonObject fields) throws PacketException;
  }

  /** Makes them with a way to create the consumer of a shared subscription. */
  public SurvivingSessions(
      String account,
      StreamApi api,
      MqttOptions.Sessions options,
      Function<TopicSubscription, CompletionStage<Void>> prepareGroup) {
    this.account = account;
    this.api = api;
    this.options = options;
    this.prepareGroup = prepareGroup;
  }

  @Override
  public CompletionStage<Long> lastSequence() {
    LongAccumulator last = new LongAccumulator(Math::max, 0);
    Step step =
        (client, fields) -> {
          if (!fields.has("origin")) {
            last.accumulate(StoredSession.read(fields).lastSequence());
          }
          return DONE;
        };
    return each(step, 0, new ArrayList<>()).thenApply(done -> last.get());
  }

  @Override
  public CompletionStage<?> rebuild() {
    return each(this::rebuild, 0, new ArrayList<>())
        .thenCompose(done -> deleteUnowned(0))
        .thenRun(
            () -> {
              if (rebuilt.get() > 0 || !groups.isEmpty()) {
                LOG.warn(
                    "Rebuilt the consumers of {} MQTT sessions and {} shared subscriptions in account {}: {} may lack messages for them, since a stream was deleted or restored, or is in memory",
                    rebuilt.get(),
                    groups.size(),
                    Quoted.of(account),
                    MqttStreams.MESSAGES);
              }
            });
  }

  private CompletionStage<?> rebuild(String client, JsonObject fields) throws PacketException {
    if (fields.has("origin")) {
      return fields.object("cons").members().isEmpty()
          ? DONE
          : new ImportedSession(api, fields).rebuild().thenRun(rebuilt::incrementAndGet);
    }
    StoredSession session = StoredSession.read(fields);
    keys.add(session.key());
    CompletionStage<?> all =
        session.subscriptions().stream().anyMatch(SessionConsumer::serves)
            ? create(client, session)
            : DONE;
    for (TopicSubscription each : session.subscriptions()) {
      if (each.isShared()) {
        all =
            all.thenAcceptBoth(
                groups.computeIfAbsent(each.filter(), first -> prepareGroup.apply(each)),
                (own, shared) -> {});
      }
    }
    return all;
  }

  /** A session that has ended meanwhile must leave no consumer that keeps messages for ever. */
  private CompletionStage<?> create(String client, StoredSession session) {
    return new SessionConsumer(api, session.key(), options)
        .rebuild(session)
        .thenCompose(
            isChanged -> {
              if (!isChanged) {
                return DONE;
              }
              rebuilt.incrementAndGet();
              return deleteIfEnded(client, session.key());
            });
  }

  /**
   * Deletes what an earlier rebuild has made for sessions that a restore has removed since. It
   * takes the later pages first, whose offsets a deletion would move.
   */
  private CompletionStage<Void> deleteUnowned(long offset) {
    return api.request(
            "CONSUMER.LIST." + MqttStreams.MESSAGES, out -> out.name("offset").value(offset))
        .thenCompose(
            page -> {
              List<JsonObject> infos = page.objects("consumers");
              List<String> unowned =
                  infos.stream()
                      .filter(SessionConsumer::isRebuilt)
                      .map(info -> info.text("name"))
                      .filter(key -> !keys.contains(key))
                      .toList();
              long next = offset + infos.size();
              CompletionStage<Void> all =
                  infos.isEmpty() || next >= page.number("total") ? DONE : deleteUnowned(next);
              for (String key : unowned) {
                all = all.thenCompose(done -> deleteIfEnded(key.replaceFirst("_.*", ""), key));
              }
              return all;
            });
  }

  private CompletionStage<Void> deleteIfEnded(String client, String key) {
    return new SessionRecord(api, client)
        .peek()
        .thenCompose(
            now ->
                now.filter(it -> it.key().equals(key)).isPresent()
                    ? DONE
                    : SessionConsumer.delete(api, key).thenRun(() -> {}));
  }

  private CompletionStage<Void> each(Step step, long after, List<CompletableFuture<?>> open) {
    if (open.size() == WINDOW) {
      return allOf(open).thenCompose(done -> each(step, after, new ArrayList<>()));
    }
    return api.next(MqttStreams.SESSIONS, after)
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return allOf(open);
              }
              open.add(take(step, found.get().message()).toCompletableFuture());
              return each(step, found.get().sequence(), open);
            });
  }

  private static CompletionStage<Void> allOf(List<CompletableFuture<?>> open) {
    return CompletableFuture.allOf(open.toArray(CompletableFuture<?>[]::new));
  }

  private CompletionStage<Void> take(Step step, Message record) {
    String client = record.subject().substring(api.prefixOf(MqttStreams.SESSIONS).length());
    if (client.startsWith(ServerProbe.PREFIX)) {
      return DONE;
    }
    try {
      JsonObject fields = JsonObject.read(new String(record.payload(), UTF_8));
      return step.take(client, fields)
          .thenRun(() -> {})
          .exceptionallyCompose(failure -> onFailure(fields.text("id"), failure));
    } catch (PacketException | JsonException damaged) {
      return DONE; // it cannot be resumed, and the watch of the stream logs it
    }
  }

  /** One session that JetStream refuses for good must not keep all clients out. */
  private CompletionStage<Void> onFailure(String clientId, Throwable failure) {
    if (!StreamException.isRefusal(failure) || OF_ALL.contains(StreamException.codeOf(failure))) {
      return CompletableFuture.failedStage(failure);
    }
    LOG.error(
        "Unable to rebuild the consumer of MQTT client {} in account {}, which misses messages until it connects: {}",
        Quoted.of(clientId),
        Quoted.of(account),
        Quoted.of(StreamException.reasonOf(failure)));
    return DONE;
  }
}
