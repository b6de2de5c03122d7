package io.natrium.shared.log.seal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.encryption.KeyRing;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.SegmentObserver;
import io.natrium.shared.log.format.Envelope;
import io.natrium.shared.log.format.Position;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a {@link Candidate} of each new segment, for the stream that has written most of late, and
 * gives it up as soon as it cannot be adopted. Owner: the log's thread.
 */
public final class Candidates implements SegmentObserver {
  private final KeyRing keys;
  private final RecordLog.Applier applier;
  private final long segmentSize;
  private final long maxHeap;

  /** Those whose segments have ended, and the current one. */
  private final List<Candidate> all = new ArrayList<>();

  private @Nullable Segment segment;
  private @Nullable Candidate current;
  private @Nullable DataKey key;

  // A Boyer-Moore majority vote by bytes. The lead is capped, so that another stream soon wins.
  private long busiest;
  private long lead;

  private long messages;

  public Candidates(KeyRing keys, RecordLog.Applier applier, long segmentSize, long heap) {
    this.keys = keys;
    this.applier = applier;
    this.segmentSize = segmentSize;
    maxHeap = Math.min(2 * segmentSize, heap / 32);
  }

  @Override
  public void checkpoint(Segment in, long number, long offset, int length) {
    batch(in, number);
    if (current != null) {
      current.addForeign(offset, length);
    }
  }

  @Override
  public void batch(Segment in, long number) {
    if (in != segment) {
      all.removeIf(each -> !isWorthAFile(each));
      segment = in;
      key = null;
      current = new Candidate(in, applier.keptHeaders());
      all.add(current);
    }
    if (current != null
        && !(current.addBatch(number)
            && current.isPromising(segmentSize)
            && heapBytes() <= maxHeap)) {
      take(in);
    }
  }

  private boolean isWorthAFile(Candidate ended) {
    long size = ended.segment.size();
    return size >= segmentSize / 4 && !ended.segment.isDamaged() && ended.isPromising(size);
  }

  private long heapBytes() {
    long sum = 0;
    for (int i = 0; i < all.size(); i++) {
      sum += all.get(i).heapBytes();
    }
    return sum;
  }

  @Override
  public void record(Record record, Record stored, long position, int length) {
    if (record.type() == RecordType.MESSAGE) {
      messages++;
      vote(record.stream(), length);
    }
    if (current != null && !add(current, record, stored, position, length)) {
      take(current.segment);
    }
  }

  /** How many messages it has seen. */
  long messages() {
    return messages;
  }

  private void vote(long stream, int length) {
    lead += stream == busiest ? length : -length;
    busiest = lead < 0 ? stream : busiest;
    lead = Math.min(Math.abs(lead), segmentSize / 16);
  }

  /** Returns false if the record rules the adoption out. */
  private boolean add(Candidate to, Record record, Record stored, long position, int length) {
    if (record.type() != RecordType.MESSAGE) {
      to.addForeign(Position.offset(position), length);
      // The next stream may get the same number.
      return record.type() != RecordType.STREAM_DELETED || record.stream() != to.stream();
    }
    if (to.stream() < 0) {
      to.choose(busiest);
      if (applier.codecs().getOrDefault(busiest, Codec.NONE) != Codec.NONE) {
        return false;
      }
    }
    if (record.stream() != to.stream()) {
      to.addOtherMessage(position, length);
      return true;
    }
    if (!stored.isEnveloped()) {
      return to.addMessage(record, null, position, length);
    }
    if (Envelope.isCompressed(stored) || !Envelope.isEncrypted(stored)) {
      return false;
    }
    if (key == null || key.id() != Envelope.keyId(stored)) {
      key = keys.find(Envelope.keyId(stored));
    }
    return key != null && to.addMessage(record, key, position, length);
  }

  /** Whether a segment that has ended may be adopted. */
  boolean has(Segment ended) {
    return all.stream().anyMatch(each -> each.segment == ended && isWorthAFile(each));
  }

  /** Forgets the candidate of a segment, and returns it if there was one. */
  @Nullable Candidate take(Segment of) {
    current = of == segment ? null : current;
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).segment == of) {
        return all.remove(i);
      }
    }
    return null;
  }

  /** Gives up those of a stream, since their footers may have the subject of an erased message. */
  void erased(long stream) {
    all.stream()
        .filter(each -> each.stream() == stream)
        .toList()
        .forEach(each -> take(each.segment));
  }
}
