package io.natrium.jetstream.ingest;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.Arrays;

/** The memory of {@link Answers} that wait. Owner: the shard. */
final class AnswerQueue {

  /** The empty queues of a shard. Owner: the shard. */
  static final class Spares {
    private final HeapMeter meter;
    private final ArrayDeque<AnswerQueue> queues = new ArrayDeque<>();

    Spares(HeapMeter meter) {
      this.meter = meter;
    }

    AnswerQueue take() {
      return queues.isEmpty() ? new AnswerQueue() : queues.pop();
    }

    /** A queue stays counted while it is lent, so that the meter moves only when one grows. */
    void give(AnswerQueue queue) {
      long size = queue.heapBytes();
      if (size != queue.counted) {
        meter.add(size - queue.counted);
        queue.counted = size;
      }
      if (meter.free() >= 0) {
        queues.push(queue);
      } else {
        meter.add(-size);
      }
    }
  }

  private static final int BYTES_PER_ANSWER = 20;
  private static final int OWN_BYTES = 192;

  final Message message = new Message();
  byte[] replies = new byte[1 << 10];
  int end;
  PublishTarget[] streams = new PublishTarget[16];
  long[] sequences = new long[16];

  /** Where each reply subject ends. */
  int[] ends = new int[16];

  /** Bodies of answers that are no plain acknowledgement, else null. */
  byte[][] bodies = new byte[16][];

  int count;

  /** The answer that is being sent. */
  byte[] sent = new byte[512];

  private long counted;

  void add(PublishTarget stream, Message publish, long sequence, byte[] body) {
    int length = publish.replyLength();
    if (replies.length - end < length) {
      replies = Arrays.copyOf(replies, Math.max(replies.length * 2, end + length));
    }
    if (count == ends.length) {
      streams = Arrays.copyOf(streams, count * 2);
      sequences = Arrays.copyOf(sequences, count * 2);
      ends = Arrays.copyOf(ends, count * 2);
      bodies = Arrays.copyOf(bodies, count * 2);
    }
    System.arraycopy(publish.buffer(), publish.replyOffset(), replies, end, length);
    end += length;
    streams[count] = stream;
    sequences[count] = sequence;
    bodies[count] = body;
    ends[count++] = end;
  }

  /** Removes the first answers, whose reply subjects have so many bytes. */
  void drop(int first, int bytes) {
    count -= first;
    System.arraycopy(streams, first, streams, 0, count);
    Arrays.fill(streams, count, count + first, null);
    System.arraycopy(sequences, first, sequences, 0, count);
    System.arraycopy(bodies, first, bodies, 0, count);
    Arrays.fill(bodies, count, count + first, null);
    end -= bytes;
    System.arraycopy(replies, bytes, replies, 0, end);
    for (int i = 0; i < count; i++) {
      ends[i] = ends[i + first] - bytes;
    }
  }

  private long heapBytes() {
    return OWN_BYTES + replies.length + sent.length + (long) BYTES_PER_ANSWER * ends.length;
  }
}
