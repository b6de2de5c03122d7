package io.natrium.jetstream.cluster;

import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.Divergence;
import io.natrium.shared.raft.GroupStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the replicas of the streams that this server leads: every {@code scrub_interval}, and
 * soon after one of their servers has started. The streams take turns, with one range in flight.
 * Owner: the control thread; any thread may read the counts.
 */
@NullMarked
final class ReplicaScrub {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaScrub.class);
  private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration AFTER_START = Duration.ofSeconds(5);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);
  private static final Duration AFTER_DISPUTE = Duration.ofMinutes(10);
  private static final long MIN_PAUSE_MILLIS = 25;
  private static final long MAX_PAUSE_MILLIS = 1_000;

  /** A pause is so many times as long as the step before it, so a busy cluster slows the scrub. */
  private static final int PAUSE_FACTOR = 9;

  /** When a stream is compared next, and how far that has come. */
  private static final class Schedule {
    final long created;

    /** The runs of the stream's servers when the last pass was planned. */
    Set<String> runs;

    Deadline due;

    /** Null between two passes. */
    @Nullable ScrubPass pass;

    Schedule(Assignment stream, Deadline due) {
      created = stream.created();
      runs = Set.copyOf(stream.founding().runs());
      this.due = due;
    }
  }

  private final Node node;
  private final ScrubCalls calls;
  private final Duration interval;
  private final Map<StreamId, Schedule> schedules = new HashMap<>();
  private final Set<StreamId> queue = new LinkedHashSet<>();
  private final Set<StreamId> disputed = ConcurrentHashMap.newKeySet();
  private final Consumer<Divergence> onDispute;
  private final AtomicLong passes = new AtomicLong();
  private Deadline nextSurvey = Deadline.PAST;

  /**
   * Makes the scrub.
   *
   * @param onDispute learns how the replicas of a stream differ, if no majority agrees
   */
  ReplicaScrub(Node node, Consumer<Divergence> onDispute) {
    this.node = node;
    this.onDispute = onDispute;
    calls = new ScrubCalls(node);
    interval = node.options().get().scrubInterval();
  }

  void start() {
    if (interval.compareTo(Duration.ZERO) > 0) {
      node.control().after(MAX_PAUSE_MILLIS, this::proceed);
    }
  }

  /** How many streams that this server leads have replicas that differ without a majority. */
  long disputes() {
    return disputed.stream().filter(node::leads).count();
  }

  /** How often it has compared a whole stream. */
  long passes() {
    return passes.get();
  }

  private void proceed() {
    long began = node.environment().now();
    node.control()
        .begin(this::step)
        .whenCompleteAsync(
            (done, failure) -> {
              if (failure != null) {
                LOG.debug("The scrub of replicas repeats a step: {}", failure.toString());
              }
              long pause =
                  queue.isEmpty()
                      ? MAX_PAUSE_MILLIS
                      : PAUSE_FACTOR
                          * TimeUnit.NANOSECONDS.toMillis(node.environment().now() - began);
              node.control()
                  .after(
                      Math.max(MIN_PAUSE_MILLIS, Math.min(pause, MAX_PAUSE_MILLIS)), this::proceed);
            },
            node.control());
  }

  private CompletionStage<Void> step() {
    if (nextSurvey.isOver()) {
      nextSurvey = node.environment().deadline(SURVEY_INTERVAL);
      survey();
    }
    while (!queue.isEmpty()) {
      StreamId id = queue.iterator().next();
      queue.remove(id);
      Schedule schedule = schedules.get(id);
      Optional<Assignment> stream = node.state().stream(id).filter(this::isComparable);
      if (schedule != null && stream.isPresent() && stream.get().created() == schedule.created) {
        return advance(stream.get(), schedule);
      }
    }
    return CompletableFuture.completedStage(null);
  }

  private void survey() {
    schedules
        .entrySet()
        .removeIf(
            each ->
                node.state().stream(each.getKey())
                    .filter(
                        stream ->
                            stream.created() == each.getValue().created
                                && stream.peers().size() > 1)
                    .isEmpty());
    disputed.retainAll(schedules.keySet());
    node.state().streams().stream().filter(this::isComparable).forEach(this::plan);
  }

  private void plan(Assignment stream) {
    Schedule schedule =
        schedules.computeIfAbsent(stream.id(), id -> new Schedule(stream, within(interval)));
    Set<String> runs =
        stream.peers().stream()
            .flatMap(peer -> node.peers().get(peer).stream())
            .map(Peer::run)
            .collect(Collectors.toSet());
    if (schedule.pass == null && !runs.equals(schedule.runs)) {
      schedule.runs = runs;
      schedule.due = within(AFTER_START);
    }
    if (schedule.due.isOver()) {
      queue.add(stream.id());
    }
  }

  /** All replicas must be current, or stopping one could cost the stream its majority. */
  private boolean isComparable(Assignment stream) {
    return stream.peers().size() > 1
        && stream.change().isEmpty()
        && node.group(stream.id())
            .map(ConsensusGroup::status)
            .filter(
                status ->
                    status.isLeader()
                        && status.members().stream().allMatch(GroupStatus.Member::isCurrent))
            .isPresent();
  }

  private Deadline within(Duration max) {
    return node.environment().deadline(max.compareTo(interval) < 0 ? max : interval);
  }

  private CompletionStage<Void> advance(Assignment stream, Schedule schedule) {
    ScrubPass pass = schedule.pass == null ? new ScrubPass(calls) : schedule.pass;
    schedule.pass = pass;
    return pass.step(stream, node.group(stream.id()).orElseThrow().status())
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                schedule.due = within(AFTER_FAILURE);
              } else if (pass.isComplete()) {
                schedule.pass = null;
                schedule.due = within(conclude(stream, pass));
              } else {
                queue.add(stream.id());
              }
            });
  }

  /** Returns the time until the next pass, which also repeats a verdict that has not arrived. */
  private Duration conclude(Assignment stream, ScrubPass pass) {
    StreamId id = stream.id();
    passes.incrementAndGet();
    if (pass.agreement().isUnanimous()) {
      disputed.remove(id);
      return interval;
    }
    String differences = pass.agreement().differences();
    if (pass.outvoted().isEmpty()) {
      if (disputed.add(id)) {
        LOG.error(
            "The replicas of JetStream stream {} have diverged in {}. No majority agrees, so none is replaced",
            id,
            differences);
        onDispute.accept(
            new Divergence(
                stream.founding().group(),
                id.account(),
                id.name(),
                "the replicas differ in " + differences + ", and no majority agrees"));
      }
      return AFTER_DISPUTE;
    }
    disputed.remove(id);
    pass.outvoted()
        .forEach(
            witness ->
                calls.outvote(witness, id, "it differs from the majority in " + differences));
    return AFTER_FAILURE;
  }
}
