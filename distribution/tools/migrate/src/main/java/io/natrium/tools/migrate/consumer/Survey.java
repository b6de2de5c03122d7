package io.natrium.tools.migrate.consumer;

import static io.natrium.tools.migrate.finding.Finding.Kind.REPEATED;

import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.ConsumerInfo.Mark;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.consumer.ConsumerState.Fate;
import io.natrium.tools.migrate.consumer.ConsumerState.Open;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.finding.Finding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Works out the states of a stream's consumers: from its snapshot, or else from what their infos
 * prove. In doubt, a message is delivered again. Thread: any.
 */
public final class Survey {
  private static final String FINISH =
      "let its workers finish first, or give them a longer --drain";
  private static final String CATCH_UP = "let it catch up first";

  private final StreamInfo stream;
  private final History history;
  private final Snapshot snapshot;
  private final List<ConsumerInfo> consumers;

  private Survey(Migration migration, StreamInfo origin, List<ConsumerInfo> listed) {
    if (listed.stream().anyMatch(each -> each.isDurable() && !isSettled(each))) {
      snapshot = Snapshot.of(migration.origin(), origin);
      // An info must not be older than a snapshot that lists nothing for it, nor newer than the
      // state of the stream.
      Map<String, ConsumerInfo> fresh = new HashMap<>();
      migration.origin().consumers(origin).forEach(each -> fresh.put(each.name(), each));
      consumers =
          listed.stream().map(each -> later(each, fresh.getOrDefault(each.name(), each))).toList();
      stream = migration.origin().stream(origin.name());
    } else {
      snapshot = Snapshot.NONE;
      consumers = listed;
      stream = origin;
    }
    history = new History(migration, stream);
  }

  /** One for each durable consumer. It changes nothing at the origin. */
  public static List<Handover> of(
      Migration migration, StreamInfo origin, List<ConsumerInfo> consumers) {
    Survey survey = new Survey(migration, origin, consumers);
    return Workers.map(
        survey.consumers.stream().filter(ConsumerInfo::isDurable).toList(), survey::handover);
  }

  /** A leader of nats-server that has just been elected may not count its pending messages yet. */
  private static ConsumerInfo later(ConsumerInfo first, ConsumerInfo second) {
    return first.leader().equals(second.leader()) || second.ackPending() >= first.ackPending()
        ? second
        : first;
  }

  private static boolean isSettled(ConsumerInfo consumer) {
    return consumer.delivered().number() == consumer.floor().number()
        && consumer.ackPending() == 0
        && !consumer.mayHaveGivenUp()
        && !consumer.ordersKeys();
  }

  private Handover handover(ConsumerInfo consumer) {
    List<Finding> findings = new ArrayList<>();
    ConsumerState state = snapshot.states().get(consumer.name());
    if (state == null) {
      state = infer(consumer, findings);
      if (stream.hasRetention("interest") && consumer.mayHaveGivenUp()) {
        state = state.withGivenUp(givenUp(consumer, state.floor().sequence(), findings));
      }
    } else if (state.inFlight() > 0 && !consumer.acksEach()) {
      // The acknowledgement of a newer message would settle what a worker may have dropped.
      findings.add(
          REPEATED
              .of(stream.name(), "what is in flight is delivered again at once", FINISH)
              .count(state.open().size()));
      state = state.rewound();
    } else if (state.inFlight() > 0) {
      findings.add(
          REPEATED
              .of(stream.name(), "what is in flight is delivered again after its ack wait", FINISH)
              .count(state.inFlight()));
    }
    if (consumer.startsAt("last_per_subject")
        && stream.config().number("max_msgs_per_subject") != 1) {
      state = state.withLastsUntil(lastsUntil(consumer, state, findings));
    }
    return new Handover(
        consumer, state, findings.stream().map(each -> each.consumer(consumer.name())).toList());
  }

  private long lastsUntil(ConsumerInfo consumer, ConsumerState state, List<Finding> findings) {
    long position = state.delivered().sequence();
    long until = history.lastsUntil(consumer, position);
    // One that starts over could pass over a message that it has delivered, and that is still open.
    boolean startsOver =
        until > position && state.delivered().number() < consumer.delivered().number();
    if (startsOver || history.isCreationUnclear(consumer, position)) {
      findings.add(
          REPEATED.of(
              stream.name(),
              "it may also get older messages than the last of each subject",
              CATCH_UP));
    }
    if (startsOver) {
      return 0;
    }
    if (until > position && consumer.json().number("num_pending") > 0) {
      findings.add(
          Finding.Kind.AT_RISK.of(
              stream.name(),
              "it passes over an initial message whose subject has got a newer one",
              CATCH_UP));
    }
    return until;
  }

  private ConsumerState infer(ConsumerInfo consumer, List<Finding> findings) {
    Mark delivered = consumer.delivered();
    Mark floor = consumer.floor();
    if (consumer.ackPending() == 0 && (!consumer.ordersKeys() || delivered.equals(floor))) {
      return ConsumerState.at(delivered);
    }
    OptionalLong only = onlyPending(consumer);
    if (only.isPresent()) {
      findings.add(
          REPEATED
              .of(
                  stream.name(),
                  "what is in flight is delivered at once, without its NAK delay",
                  FINISH)
              .count(1));
      SortedMap<Long, Open> open = new TreeMap<>();
      long ackWait = TimeUnit.NANOSECONDS.toMillis(consumer.config().number("ack_wait"));
      open.put(only.getAsLong(), new Open(Fate.PENDING, floor.number() + 1, 0, ackWait));
      return new ConsumerState(floor, delivered, open, 0);
    }
    // nats-server replicates the skip to the stream's end before it delivers the last initial
    // message.
    if (consumer.startsAt("last_per_subject")
        && floor.sequence() > 0
        && !consumer.filters().contains(">")
        && stream.json().object("cluster").has("replicas")) {
      findings.add(
          Finding.Kind.AT_RISK.of(
              stream.name(),
              "its ack floor may have passed its last initial message while that is open",
              FINISH));
    }
    long position = floor.sequence() > 0 ? floor.sequence() : history.beforeStart(consumer);
    findings.add(
        REPEATED
            .of(
                stream.name(),
                "it waits for "
                    + Report.count(consumer.ackPending(), "acknowledgement")
                    + " and "
                    + snapshot.obstacle()
                    + ", so it starts over at sequence "
                    + (position + 1)
                    + ", without delivery counts and NAK delays",
                FINISH)
            .count(maxRepeats(consumer, position)));
    return ConsumerState.at(new Mark(floor.number(), position));
  }

  /**
   * A single pending message is the one that holds the ack floor. But the floor can also stick
   * below a message that was given up or purged, so both must be ruled out.
   */
  private OptionalLong onlyPending(ConsumerInfo consumer) {
    long floor = consumer.floor().sequence();
    boolean isProved =
        consumer.ackPending() == 1
            && consumer.acksEach()
            && consumer.config().number("max_deliver") <= 0
            && consumer.redelivered() == 0
            && !consumer.ordersKeys()
            && !consumer.startsAt("last_per_subject")
            && (floor > 0 || consumer.startsAt("all"))
            && stream.gaps() == 0
            && stream.first() <= Math.max(1, floor);
    return isProved
        ? history.next(consumer, floor).stream()
            .filter(next -> next <= consumer.delivered().sequence())
            .findAny()
        : OptionalLong.empty();
  }

  private long maxRepeats(ConsumerInfo consumer, long position) {
    long last = consumer.delivered().sequence();
    if (stream.hasRetention("workqueue") && !consumer.mayHaveGivenUp()) {
      return consumer.ackPending();
    }
    long span = Math.min(stream.messages(), last - Math.max(position, stream.first() - 1));
    boolean mayStartEarlier = position == 0 && !consumer.startsAt("all");
    long deliveries = consumer.delivered().number() - consumer.floor().number();
    return Math.max(
        consumer.ackPending(),
        mayStartEarlier || consumer.ordersKeys() ? span : Math.min(span, deliveries));
  }

  /**
   * An interest stream keeps a message that a consumer has passed either because it was given up,
   * or for another consumer.
   */
  private List<Long> givenUp(ConsumerInfo consumer, long position, List<Finding> findings) {
    List<History.Seen> kept = history.read(consumer, 0, position);
    List<Long> own =
        kept.stream()
            .filter(each -> kept.size() <= consumer.redelivered() || !isAwaited(each))
            .map(History.Seen::sequence)
            .toList();
    if (own.size() < kept.size() || !history.isShort(0, position)) {
      findings.add(
          Finding.Kind.AT_RISK.of(
              stream.name(),
              "what has reached its max_deliver may leave the interest stream once the other consumers have it",
              "let those catch up first"));
    }
    return own;
  }

  private boolean isAwaited(History.Seen message) {
    return consumers.stream()
        .anyMatch(
            each ->
                message.sequence()
                        > (each.ackPending() == 0 ? each.delivered() : each.floor()).sequence()
                    && each.matches(message.subject()));
  }
}
