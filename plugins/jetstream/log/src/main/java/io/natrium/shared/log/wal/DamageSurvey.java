package io.natrium.shared.log.wal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.loss.Damage;
import io.natrium.shared.log.loss.Damage.Extent;
import io.natrium.shared.log.loss.LastSequences;
import io.natrium.shared.log.loss.Sequences;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Follows a recovery through the records, and notes where each stream meets damage. Belongs to one
 * thread.
 */
public final class DamageSurvey {

  /** More records than a segment can have. */
  private static final long MAX_SEGMENT_RECORDS = 1 << 20;

  private static final class Trace {
    final Sequences gaps = new Sequences();

    /** Its latest message in the segments, and how many places were damaged before it. */
    long sequence;

    int places;
    long highest;
  }

  private final Map<Long, Trace> traces = new HashMap<>();
  private final Set<Long> deleted = new HashSet<>();

  // Most records belong to the same stream as the one before.
  private long recentStream = -1;
  private Trace recent = new Trace();

  private Extent extent = Extent.MESSAGES;
  private int places;
  private int measuredPlaces;
  private long maxRecords;

  /** The share of {@link #maxRecords} that lies before the checkpoint. */
  private long maxCheckpointed;

  private long recordEnd;
  private long lastBatch;

  private Trace trace(long stream) {
    if (stream != recentStream) {
      recentStream = stream;
      recent = traces.computeIfAbsent(stream, any -> new Trace());
    }
    return recent;
  }

  void chunk(ChunkDescriptor chunk) {
    Trace trace = trace(chunk.stream());
    trace.highest = Math.max(trace.highest, chunk.last());
  }

  /** Says that the records behind the checkpoint follow. */
  void restored() {
    maxCheckpointed = maxRecords;
  }

  /** Begins the scan of a segment at an offset. */
  void begin(long offset) {
    recordEnd = offset;
  }

  /** Takes an intact record, be it released or not. */
  void record(long offset, byte[] bytes, int at, int length) {
    reach(offset);
    recordEnd = offset + length;
    long stream = RecordFormat.stream(bytes, at);
    if (RecordFormat.isMessage(bytes, at)) {
      Trace trace = trace(stream);
      long sequence = RecordFormat.sequence(bytes, at);
      if (trace.places != places) {
        trace.gaps.add(trace.sequence < sequence ? trace.sequence + 1 : 1, sequence - 1);
        trace.places = places;
      }
      trace.sequence = sequence;
    }
  }

  /** Takes a record that is restored or applied. */
  void counts(Record stored) {
    switch (stored.type()) {
      case MESSAGE -> {
        Trace trace = trace(stored.stream());
        trace.highest = Math.max(trace.highest, stored.sequence());
      }
      case STREAM -> {
        trace(stored.stream());
        deleted.remove(stored.stream());
      }
      case STREAM_DELETED -> deleted.add(stored.stream());
      default -> {}
    }
  }

  /** Whether damage lies between the last record and the next one. */
  boolean isInDamage() {
    return measuredPlaces != places;
  }

  /** Ends the damaged place, if the scan is in one. */
  void reach(long offset) {
    if (isInDamage()) {
      measuredPlaces = places;
      maxRecords += Math.max(0, offset - recordEnd) / RecordFormat.HEADER;
    }
  }

  /** Begins a damaged place. */
  void lost() {
    places++;
  }

  int places() {
    return places;
  }

  /** Notes what kind of records are lost, and the latest batch that can have had them. */
  void widen(Extent wider, long batch) {
    extent = wider.compareTo(extent) > 0 ? wider : extent;
    lastBatch = Math.max(lastBatch, batch);
  }

  /**
   * Notes that batches are missing, which is of unknown extent unless the damaged places account
   * for them.
   */
  void missing(long batches, int files, boolean isCut) {
    boolean lacksBytes = isCut || files > 0 || 2 * batches > maxRecords - maxCheckpointed;
    if (extent != Extent.MESSAGES && lacksBytes) {
      extent = Extent.UNKNOWN;
      maxRecords +=
          Math.min(
              (batches + 1) * (BatchGroup.LARGE / RecordFormat.HEADER),
              (files + 1) * MAX_SEGMENT_RECORDS);
    }
  }

  /** Notes that a stream has lost messages within a range, which no scan of a segment shows. */
  public void lostWithin(long stream, long from, long to) {
    trace(stream).gaps.add(from, to);
    maxRecords += to - from + 1;
  }

  /**
   * Notes chunk files that a lost checkpoint has listed. Any number of batches may have followed
   * it.
   */
  void lostCheckpoint(int chunkFiles, long durable) {
    widen(Extent.UNKNOWN, durable);
    maxRecords += (chunkFiles + 1) * MAX_SEGMENT_RECORDS;
  }

  boolean isOfUnknownExtent() {
    return extent == Extent.UNKNOWN;
  }

  boolean isClean() {
    return places == 0 && maxRecords == 0;
  }

  Damage result(Optional<LastSequences> noted, boolean isInherited) {
    Map<Long, Sequences> gaps = new TreeMap<>();
    Map<Long, Long> highest = new TreeMap<>();
    traces.forEach(
        (stream, trace) -> {
          if (trace.places != places) {
            trace.gaps.add(trace.sequence + 1, Long.MAX_VALUE);
          }
          gaps.put(stream, trace.gaps);
          if (trace.highest > 0 && !ShadowStream.isShadow(stream)) {
            highest.put(stream, trace.highest);
          }
        });
    Optional<LastSequences> exact = noted.filter(note -> note.batch() >= lastBatch);
    Map<Long, Long> expected = exact.map(LastSequences::byStream).orElse(highest);
    expected.keySet().removeIf(stream -> extent == Extent.MESSAGES || deleted.contains(stream));
    return new Damage(extent, maxRecords, gaps, expected, exact.isPresent(), isInherited);
  }
}
