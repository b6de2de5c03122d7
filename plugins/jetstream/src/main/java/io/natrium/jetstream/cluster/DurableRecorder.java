package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.MetaChange;
import io.natrium.jetstream.meta.MetaState;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the definitions of durable consumers from the streams that this server leads to the meta
 * group. The stream stays the authority, so consumers can change while there is no meta leader.
 * Ephemeral consumers never get here. Owner: the control thread.
 */
public final class DurableRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(DurableRecorder.class);

  private static final int MAX_REQUEST_BYTES = 256 << 10;
  private static final int MAX_REQUEST_NAMES = 1_000;
  private static final long RETRY_MILLIS = 500;
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

  private final Node node;
  private final Decisions decisions;
  private final DurableCatchUp catchUp;
  private final Set<StreamId> dirty = ConcurrentHashMap.newKeySet();
  private final Set<StreamId> inFlight = new HashSet<>();
  private Deadline nextWarning = Deadline.PAST;

  DurableRecorder(Node node, Decisions decisions) {
    this.node = node;
    this.decisions = decisions;
    catchUp = new DurableCatchUp(node, id -> changed(id.account(), id.name()));
  }

  DurableCatchUp catchUp() {
    return catchUp;
  }

  /** The durable consumers of a stream, its leader or its record may have changed. Thread: any. */
  public void changed(String account, String stream) {
    StreamId id = new StreamId(account, stream);
    if (dirty.add(id)) {
      node.control().execute(() -> record(id));
    }
  }

  /**
   * Completes when the changes so far are recorded; at once without a meta leader, and after two
   * seconds at the latest. Thread: any.
   */
  public CompletionStage<?> recorded(StreamId id) {
    return node.control()
        .await(
            () ->
                (!dirty.contains(id) && !inFlight.contains(id))
                    || !node.peers().isOnline(node.meta().leader()),
            node.environment().deadline(MAX_WAIT));
  }

  private void record(StreamId id) {
    if (inFlight.contains(id) || !dirty.remove(id)) {
      return;
    }
    Optional<Assignment> stream = led(id);
    if (stream.isEmpty() || node.state().durablesSince() == 0 || catchUp.isPending(id)) {
      return;
    }
    inFlight.add(id);
    node.local()
        .consumers(id.account())
        .durables(id.name())
        .thenComposeAsync(durables -> send(stream.get(), durables), node.control())
        .whenCompleteAsync((done, failure) -> ended(id, failure), node.control());
  }

  private Optional<Assignment> led(StreamId id) {
    return node.state().stream(id)
        .filter(
            stream ->
                stream.isSupported()
                    && node.leads(id)
                    && !node.isClosed(id)
                    && stream.peers().contains(node.self()))
        .filter(
            stream ->
                node.replica(id)
                    .filter(replica -> replica.created() == stream.created())
                    .isPresent());
  }

  private void ended(StreamId id, Throwable failure) {
    inFlight.remove(id);
    if (failure == null) {
      record(id);
    } else {
      LOG.debug("The durable consumers of {} are not recorded yet: {}", id, failure.toString());
      node.control()
          .after(
              RETRY_MILLIS,
              () -> {
                dirty.add(id);
                record(id);
              });
    }
  }

  /** Sends the first differences. Their commit has the stream reviewed again for the rest. */
  private CompletionStage<?> send(Assignment stream, List<DurableConsumer> durables) {
    Map<String, DurableConsumer> recorded = new HashMap<>(node.state().durables(stream.id()));
    List<Map<String, Object>> put = new ArrayList<>();
    int bytes = 0;
    for (DurableConsumer each : durables) {
      if (!each.equals(recorded.remove(each.name())) && bytes < MAX_REQUEST_BYTES) {
        put.add(each.fields());
        bytes += each.size();
      }
    }
    if (put.isEmpty() && recorded.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    Map<String, Object> arguments = stream.id().fields();
    arguments.put("created", stream.created());
    arguments.put("put", put);
    arguments.put("removed", recorded.keySet().stream().limit(MAX_REQUEST_NAMES).toList());
    return decisions
        .ask(Decision.RECORD_DURABLES, arguments, node.environment().requestDeadline())
        .thenAcceptAsync(changed -> warnIfFull(stream, changed), node.control());
  }

  private void warnIfFull(Assignment stream, boolean changed) {
    if (!changed
        && node.state().durableBytes() + MAX_REQUEST_BYTES > budget(stream, node.heap())
        && nextWarning.isOver()) {
      nextWarning = node.environment().deadline(Duration.ofMinutes(1));
      LOG.warn(
          "The meta group has no room for more durable consumers: new ones of {} are lost if all its replicas lose their state",
          stream.id());
    }
  }

  /** Streams on several disks leave most of the room to those that one failure can empty. */
  private static long budget(Assignment stream, long heap) {
    // Every server keeps the catalog on its heap and writes it with each checkpoint.
    long maxBytes = CappedHeap.CONSUMER_CATALOG.of(heap);
    StreamConfig config = stream.config();
    return config.storage() == Storage.FILE && config.numReplicas() > 1 ? maxBytes / 4 : maxBytes;
  }

  /** Decides on a request at the meta leader. What does not fit is left out. */
  static MetaChange plan(Node node, JsonObject arguments, MetaChange change) {
    MetaState state = node.state();
    Optional<Assignment> stream =
        state.stream(StreamId.read(arguments))
            .filter(each -> each.created() == arguments.number("created"));
    if (stream.isEmpty() || state.durablesSince() == 0) {
      return change;
    }
    StreamId id = stream.get().id();
    Map<String, DurableConsumer> recorded = state.durables(id);
    List<String> removed = new ArrayList<>(arguments.texts("removed"));
    List<DurableConsumer> put = new ArrayList<>();
    long room = budget(stream.get(), node.heap()) - state.durableBytes();
    for (JsonObject fields : arguments.objects("put")) {
      DurableConsumer durable = DurableConsumer.read(fields);
      DurableConsumer former = recorded.get(durable.name());
      int growth = durable.size() - (former == null ? 0 : former.size());
      if (growth > Math.max(0, room)) {
        removed.add(durable.name()); // an outdated definition must not come back
      } else if (!durable.equals(former)) {
        put.add(durable);
        room -= growth;
      }
    }
    removed.retainAll(recorded.keySet());
    return put.isEmpty() && removed.isEmpty() ? change : change.durables(id, put, removed);
  }
}
