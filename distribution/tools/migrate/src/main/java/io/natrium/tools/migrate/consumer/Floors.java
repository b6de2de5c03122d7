package io.natrium.tools.migrate.consumer;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.ConsumerInfo.Mark;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Listing;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.copy.Pass;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.state.Configs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the durable consumers of a standby at the ack floors of the origin's. What was acknowledged
 * above a floor is delivered again after a takeover. Thread: any, one at a time for each copy.
 */
public final class Floors implements Pass.Consumers {
  /** Each name takes up to 255 bytes of a request. */
  private static final int MAX_REMOVED = 64;

  /**
   * A consumer as the copy gets it.
   *
   * @param created at the origin
   */
  private record Floor(JsonObject config, Instant created, Mark position) {}

  /**
   * The consumers of a stream at one time.
   *
   * @param names also of those whose floors are unknown, and which stay as they are
   * @param count of all consumers, as the stream had it before they were read
   */
  private record State(Map<String, Floor> floors, Set<String> names, long count, boolean hasAll) {}

  private final Map<StreamCopy, State> stored = new ConcurrentHashMap<>();
  private final Map<StreamCopy, State> read = new ConcurrentHashMap<>();

  private final boolean holdsAcks;

  /** While acknowledgements are held, the floors that each copy had, by name. */
  private final Map<StreamCopy, Map<String, Mark>> held = new ConcurrentHashMap<>();

  /** With {@code holdsAcks}, consumers come, change and go, but no floor rises. */
  public Floors(boolean holdsAcks) {
    this.holdsAcks = holdsAcks;
  }

  /** Forgets the copies that are not among these. */
  public void retain(List<StreamCopy> copies) {
    Set<StreamCopy> kept = Set.copyOf(copies);
    stored.keySet().retainAll(kept);
    read.keySet().retainAll(kept);
    held.keySet().retainAll(kept);
  }

  /** Whether a copy at the target lacks consumers that were stored. */
  public boolean areLost(StreamCopy copy, StreamInfo atTarget) {
    State known = stored.get(copy);
    return known != null && atTarget.consumerCount() < known.names().size();
  }

  @Override
  public boolean read(StreamCopy copy) {
    StreamInfo stream = copy.origin();
    State former = stored.computeIfAbsent(copy, this::atTarget);
    Listing<ConsumerInfo> listed = Listing.ofConsumers(copy.migration().origin(), stream);
    Map<String, Floor> floors = new TreeMap<>();
    boolean hasAll = true;
    for (ConsumerInfo each : listed.found().values()) {
      if (each.isDurable()) {
        Floor floor = floor(copy, each, former.floors().get(each.name()));
        floors.put(each.name(), holdsAcks ? hold(copy, each, floor) : floor);
      } else if (each.takesAcks()) {
        // The source of a copy creates its consumer again before the stream opens.
        hasAll &=
            each.isInternal() && copy.migration().ledger().find(each.copyingStream()).isPresent();
      }
    }
    Set<String> names = new HashSet<>(floors.keySet());
    for (String name : listed.silent()) {
      if (former.names().contains(name)) {
        names.add(name);
        Optional.ofNullable(former.floors().get(name)).ifPresent(it -> floors.put(name, it));
      } else {
        hasAll &= name.startsWith(ConsumerInfo.READER);
      }
    }
    read.put(copy, new State(floors, names, stream.consumerCount(), hasAll));
    return !floors.equals(former.floors()) || !names.equals(former.names());
  }

  private State atTarget(StreamCopy copy) {
    JetStream target = copy.migration().target();
    Map<String, Mark> floors =
        target.consumers(target.stream(copy.name())).stream()
            .filter(ConsumerInfo::isDurable)
            .collect(Collectors.toMap(ConsumerInfo::name, ConsumerInfo::floor));
    if (holdsAcks) {
      held.put(copy, new HashMap<>(floors));
    }
    return new State(Map.of(), floors.keySet(), 0, false);
  }

  private Floor hold(StreamCopy copy, ConsumerInfo consumer, Floor floor) {
    Map<String, Mark> ceilings = Objects.requireNonNull(held.get(copy));
    Mark ceiling =
        ceilings.computeIfAbsent(
            consumer.name(),
            any -> new Mark(0, new History(copy.migration(), copy.origin()).beforeStart(consumer)));
    Mark position = floor.position().sequence() < ceiling.sequence() ? floor.position() : ceiling;
    ceilings.put(consumer.name(), position);
    return new Floor(floor.config(), floor.created(), position);
  }

  private static Floor floor(StreamCopy copy, ConsumerInfo consumer, @Nullable Floor former) {
    StreamInfo stream = copy.origin();
    Mark floor = consumer.floor();
    Mark delivered = consumer.delivered();
    boolean isSettled =
        consumer.ackPending() == 0
            && delivered.number() == floor.number()
            && !consumer.ordersKeys();
    long position = isSettled ? delivered.sequence() : floor.sequence();
    if (!isSettled && !consumer.knowsFloor()) {
      position =
          former != null
                  && former.created().equals(consumer.created())
                  && former.position().number() <= floor.number() // or it was reset
              ? Math.min(former.position().sequence(), Math.max(0, delivered.sequence() - 1))
              : new History(copy.migration(), stream).beforeStart(consumer);
    }
    // A floor passes messages that were given up, which an open queue would strand or drop.
    if (stream.hasRetention("workqueue") || (stream.isQueue() && consumer.mayHaveGivenUp())) {
      position = Math.min(position, stream.first() - 1);
    }
    return new Floor(
        Configs.unfenced(consumer, copy.record()),
        consumer.created(),
        new Mark(floor.number(), position));
  }

  /** An interest stream would drop the results of finished jobs that only a new one waits for. */
  @Override
  public boolean missesOne(StreamCopy copy) {
    State state = read.get(copy);
    return state != null
        && copy.origin().hasRetention("interest")
        && copy.origin().consumerCount() > state.count();
  }

  @Override
  public void store(StreamCopy copy) {
    State next = Objects.requireNonNull(read.get(copy));
    // After a failure, nobody knows what the copy has.
    State former = Objects.requireNonNull(stored.remove(copy));
    List<String> removed =
        new ArrayList<>(
            former.names().stream().filter(name -> !next.names().contains(name)).toList());
    // Those with a new configuration go first and together, since they may have traded filters.
    List<Map<String, Object>> entries =
        next.floors().entrySet().stream()
            .filter(each -> !each.getValue().equals(former.floors().get(each.getKey())))
            .sorted(Comparator.comparing(each -> hasConfig(former, each.getKey(), each.getValue())))
            .map(Map.Entry::getValue)
            .map(each -> ConsumerState.at(each.position()).entries(each.config(), 0).get(0))
            .toList();
    while (removed.size() > (entries.isEmpty() ? 0 : MAX_REMOVED)) {
      send(copy, List.of(), removed);
    }
    ConsumerState.requests(copy.migration().target(), entries)
        .forEach(part -> send(copy, part, removed));
    stored.put(copy, next);
  }

  private static boolean hasConfig(State state, String name, Floor floor) {
    Floor known = state.floors().get(name);
    return known != null && known.config().equals(floor.config());
  }

  /** Also removes the next names of a list, which unlike a deletion cannot hit an open stream. */
  private static void send(StreamCopy copy, List<Map<String, Object>> part, List<String> removed) {
    List<String> names = removed.subList(0, Math.min(MAX_REMOVED, removed.size()));
    copy.migration()
        .target()
        .request(
            "STANDBY.CONSUMERS." + copy.name(),
            Map.of("origin", copy.record().created(), "consumers", part, "remove", names));
    names.clear();
  }

  @Override
  public boolean hasAll(StreamCopy copy) {
    State state = read.get(copy);
    return state != null && state.hasAll();
  }
}
