package io.natrium.jetstream.host;

import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.time.ClockSteps;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.memory.MemoryLog;
import io.natrium.spi.plugin.Handover;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * What the plugin leaves on the heap for its next start. Each part stays in the kernel until a
 * shard has it, so the former build finds it after an update that fails. Thread: one at a time.
 */
@NullMarked
record LeftState(Handover handover) {
  /** The blocks of a memory shard, with the states of the streams that have no group. */
  private static final String MEMORY = "jetstream/memory-v1/";

  /** Apart from the blocks, because 0.5.0 would take a replica for a stream of its own. */
  private static final String REPLICAS = "jetstream/memory-replicas-v1/";

  /** A stream across starts, in which its number may change. */
  record Name(String account, String stream, long created) {
    static Name of(Stream stream) {
      return new Name(stream.account(), stream.name(), stream.created());
    }
  }

  /** The blocks of a memory shard; empty if it had no stream. */
  List<ByteBuffer> memory(int shard, boolean withReplicas) {
    List<ByteBuffer> blocks = new ArrayList<>(peek(MEMORY + shard));
    if (withReplicas) {
      blocks.addAll(current(REPLICAS + shard));
    }
    return blocks;
  }

  void dropMemory(int shard) {
    handover.exchange(MEMORY + shard, List.of());
    handover.exchange(REPLICAS + shard, List.of());
  }

  /**
   * Leaves the streams of a closed memory shard. After a failure, replicas come back from their
   * groups.
   */
  void leaveMemory(int number, Shard shard, MemoryLog log) {
    MemoryLog replicas = new MemoryLog(shard.heapSize());
    boolean hasReplicas =
        shard.failure().isEmpty()
            && shard.table().describe(stream -> stream.replica() != null, replicas::add);
    if (hasReplicas) {
      shard.replicas().log().describe(replicas::add);
      leave(REPLICAS + number, replicas.blocks());
    }
    if (shard.table().describe(stream -> stream.replica() == null, log::add) || hasReplicas) {
      handover.exchange(MEMORY + number, log.blocks());
    }
  }

  /** A part that has some bytes for each stream. */
  Map<Name, byte[]> byStream(String part) {
    Map<Name, byte[]> all = new ConcurrentHashMap<>();
    for (ByteBuffer each : current(part)) {
      Packed from = new Packed(each.array(), 0, each.limit());
      all.put(new Name(from.getText(), from.getText(), from.getSigned()), from.getBlock());
    }
    return all;
  }

  void leaveByStream(String part, Map<Name, byte[]> all) {
    List<ByteBuffer> buffers = new ArrayList<>();
    all.forEach(
        (name, state) -> {
          Packed to = new Packed();
          to.putText(name.account());
          to.putText(name.stream());
          to.putSigned(name.created());
          to.put(state);
          buffers.add(ByteBuffer.wrap(to.toArray()));
        });
    leave(part, buffers);
  }

  private void leave(String part, List<ByteBuffer> buffers) {
    List<ByteBuffer> stamped = new ArrayList<>(List.of(ClockSteps.left(handover)));
    stamped.addAll(buffers);
    handover.exchange(part, stamped);
  }

  /** Empty if a build that does not know the part has run since, which outdates it. */
  @SuppressWarnings("ReferenceEquality") // that build leaves an equal stamp
  private List<ByteBuffer> current(String part) {
    List<ByteBuffer> stamped = peek(part);
    return stamped.isEmpty() || stamped.get(0) != ClockSteps.left(handover)
        ? List.of()
        : stamped.subList(1, stamped.size());
  }

  private List<ByteBuffer> peek(String part) {
    List<ByteBuffer> buffers = handover.exchange(part, List.of());
    handover.exchange(part, buffers);
    return buffers;
  }
}
