package io.natrium.jetstream.ingest;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Message;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the transforms of a shard have worked out. It is emptied when full. Owner: the shard. */
@NullMarked
public final class TransformCache {
  /** An entry with its key, beside the bytes of the two subjects. */
  private static final int ENTRY_BYTES = 112;

  private static final int TABLE_BYTES = 512;

  private final HeapMeter meter;
  private final ByteKey probe = new ByteKey();
  private Map<TransformedSubjects, Map<ByteKey, byte[]>> known = new HashMap<>();

  TransformCache(HeapMeter meter) {
    this.meter = meter;
  }

  byte @Nullable [] get(TransformedSubjects transform, Message message) {
    Map<ByteKey, byte[]> results = known.get(transform);
    return results == null ? null : results.get(subjectOf(message));
  }

  void put(TransformedSubjects transform, Message message, byte[] result) {
    int table = known.containsKey(transform) ? 0 : TABLE_BYTES;
    if (meter.tryAdd((long) table + ENTRY_BYTES + message.subjectLength() + result.length)) {
      known
          .computeIfAbsent(transform, first -> new HashMap<>())
          .put(ByteKey.copy(subjectOf(message)), result);
    } else {
      clear();
    }
  }

  private ByteKey subjectOf(Message message) {
    int from = message.subjectOffset();
    return probe.set(message.buffer(), from, from + message.subjectLength());
  }

  void release() {
    probe.release();
    if (meter.free() < 0) {
      clear();
    }
  }

  /** Forgets all, as when a stream is gone whose entries would otherwise stay. */
  public void clear() {
    known = new HashMap<>();
    meter.add(-meter.used());
  }
}
