package io.natrium.tools.migrate.cutover;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.Reply;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.StreamRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stops and restores the traffic of streams at the origin. Thread: any, one at a time for each
 * stream.
 */
public record Fence(Migration migration) {
  private static final Pattern LAST_SEQUENCE = Pattern.compile("sequence: (\\d{1,18})$");

  private static final String IMPOSSIBLE = "Nats-Expected-Last-Sequence: 999999999999999999";

  /** nats-server confirms a pause before its cluster has it. */
  private static final Duration SETTLING = Duration.ofMillis(300);

  /** Records the configuration, replaces the subjects, and removes some sources. */
  void raise(StreamCopy copy, List<JsonObject> removed) {
    StreamInfo origin = copy.refresh();
    JsonObject config = copy.config();
    List<Long> positions = new ArrayList<>();
    for (JsonObject source : config.objects("sources")) {
      positions.add(
          Math.max(origin.stateOf(source).number("seq"), copy.record().position(positions.size())));
    }
    // This fails if a later run has taken the stream over during a wait.
    migration.ledger().write(copy.record().config(config).positions(positions));
    if (isRaised(copy, removed)) {
      return;
    }
    // The operator needs both if the target is lost.
    if (Configs.takesPublishes(origin.config())) {
      migration
          .report()
          .say(copy.name(), "replacing its subjects " + String.join(" ", config.texts("subjects")));
    }
    removed.forEach(
        each ->
            migration
                .report()
                .say(copy.name(), "removing its source " + Json.text(each.members())));
    List<JsonObject> kept =
        origin.config().objects("sources").stream()
            .filter(each -> !removed.contains(each))
            .toList();
    migration.origin().update(Configs.fenced(config, copy.record().run(), kept));
  }

  /** Whether {@link #raise} had nothing to do at the last refresh. */
  boolean isRaised(StreamCopy copy, List<JsonObject> removed) {
    JsonObject config = copy.origin().config();
    boolean hasNoPublishers =
        config.texts("subjects").isEmpty() || Configs.fencedBy(config).equals(copy.record().run());
    return config.flag("sealed")
        || (hasNoPublishers && config.objects("sources").stream().noneMatch(removed::contains));
  }

  void pause(StreamCopy copy) {
    migration.ledger().write(copy.record()); // fails if a later run has the stream
    List<ConsumerInfo> running =
        migration.origin().consumers(copy.origin()).stream().filter(Fence::isRunning).toList();
    JsonObject pauses = copy.record().pauses();
    for (ConsumerInfo each : running) {
      pauses =
          Json.with(pauses, each.name(), each.pauseUntil().isEmpty() ? null : each.pauseUntil());
    }
    if (!pauses.equals(copy.record().pauses())) {
      migration.ledger().write(copy.record().pauses(pauses));
    }
    Workers.each(
        running, each -> pause(migration.origin(), copy.name(), each, Configs.FENCE_PAUSE));
  }

  static void pause(JetStream side, String stream, ConsumerInfo consumer, String until) {
    side.request(
        "CONSUMER.PAUSE." + stream + '.' + consumer.name(),
        until.isEmpty() ? Map.of() : Map.of("pause_until", until),
        ApiError.CONSUMER_NOT_FOUND);
  }

  static boolean isRunning(ConsumerInfo consumer) {
    return consumer.needsPause() && !isHeld(consumer);
  }

  private static boolean isHeld(ConsumerInfo consumer) {
    return consumer.pauseUntil().equals(Configs.FENCE_PAUSE);
  }

  /**
   * The last sequence that the origin has given to a publish, also if that is still in flight;
   * empty if it does not say. A publish with an impossible expectation follows them, and is never
   * stored.
   */
  OptionalLong lastGiven(StreamInfo fenced) {
    JsonObject config = fenced.config();
    boolean hasNeverListened = config.object("metadata").has("natrium.incomplete");
    if (Configs.fencedBy(config).isEmpty() || config.flag("no_ack") || hasNeverListened) {
      return OptionalLong.of(0);
    }
    JetStream origin = migration.origin();

    try {
      Function<Duration, JsonObject> probe =
          time ->
              origin.exchange(
                  config.texts("subjects").get(0),
                  IMPOSSIBLE,
                  "",
                  time,
                  reply -> reply.isOfStream(fenced.name(), fenced.domain()));
      JsonObject answer =
          origin.isLocal() ? origin.retry().run(probe) : probe.apply(origin.retry().answerTime());
      return OptionalLong.of(answer.number("seq"));
    } catch (UnavailableException e) { // another account or domain may share only its API
      migration.report().say("Warning: cannot ask for publishes in flight: " + e.reason());
      return OptionalLong.empty();
    } catch (RejectedException e) {
      Matcher last = LAST_SEQUENCE.matcher(e.reason());
      return e.code() == ApiError.WRONG_LAST_SEQUENCE && last.find()
          ? OptionalLong.of(Long.parseLong(last.group(1)))
          : OptionalLong.empty();
    }
  }

  /** Whether the user has the permission for {@link #lastGiven}. */
  public boolean mayProbe() {
    String subject = Configs.fenceSubject(migration.ledger().run(), Ledger.STREAM);
    try {
      migration.origin().exchange(subject, IMPOSSIBLE, "", Duration.ofSeconds(1), Reply::isOfApi);
      return true;
    } catch (UnavailableException noResponders) {
      return true;
    } catch (RejectedException e) {
      return e.code() != RejectedException.DENIED;
    }
  }

  private Optional<StreamInfo> find(StreamRecord record) {
    return migration
        .origin()
        .findStream(record.stream())
        .filter(
            origin ->
                origin.created().equals(record.created())
                    || !Configs.fencedBy(origin.config()).isEmpty());
  }

  /**
   * Restores subjects, sources and pauses, receivers first, and needs only the origin for it.
   *
   * @param isOurs whether the fence of a run may be lifted
   */
  public static void lift(Flow flow, Predicate<String> isOurs) {
    Queue<String> failures = new ConcurrentLinkedQueue<>();
    for (List<StreamRef> group : flow.openingOrder()) {
      Workers.each(
          group,
          each -> {
            try {
              new Fence(each.migration()).lift(each.record(), isOurs);
            } catch (MigrationException e) { // the other streams must not stay fenced for this one
              failures.add(e.reason());
            }
          });
    }
    if (!failures.isEmpty()) {
      throw new MigrationException(
          String.join("; ", failures.stream().distinct().limit(3).toList()));
    }
  }

  private void lift(StreamRecord record, Predicate<String> isOurs) {
    Retry retry = migration.origin().retry();
    restore(record, isOurs);
    Retry.sleep(SETTLING);
    while (restore(record, isOurs)) {
      retry.after(new MigrationException("stream " + record.stream() + " stays fenced"));
    }
  }

  /** False if there was nothing to restore. */
  private boolean restore(StreamRecord record, Predicate<String> isOurs) {
    StreamInfo origin = find(record).orElse(null);
    if (origin == null) {
      return false;
    }
    String run = Configs.fencedBy(origin.config());
    if (!run.isEmpty() && !isOurs.test(run)) {
      throw new MigrationException("another run of the command has fenced " + record.stream());
    }
    List<ConsumerInfo> consumers;
    try {
      if (!run.isEmpty()) {
        migration.origin().update(Configs.lifted(origin.config(), record));
      }
    } finally { // also if another stream has taken the subjects
      consumers = migration.origin().consumers(origin, each -> resume(record, each));
    }
    return !run.isEmpty() || consumers.stream().anyMatch(Fence::isHeld);
  }

  private void resume(StreamRecord record, ConsumerInfo consumer) {
    if (isHeld(consumer)) {
      pause(migration.origin(), record.stream(), consumer, record.pauses().text(consumer.name()));
    }
  }
}
