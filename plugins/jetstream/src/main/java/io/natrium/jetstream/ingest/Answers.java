package io.natrium.jetstream.ingest;

import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What publishers are told, in the order of their publishes. An acknowledgement waits until its
 * message is applied, and everything behind it waits with it. Owner: the shard.
 */
public final class Answers {

  private static final int KEPT = 1 << 18;

  private final Message message = new Message();
  private final Answer answer = new Answer();
  private byte[] replies = new byte[1 << 10];
  private int end;
  private PublishTarget[] streams = new PublishTarget[16];
  private long[] sequences = new long[16];

  /** Where each reply subject ends. */
  private int[] ends = new int[16];

  /** Bodies of answers that are no plain acknowledgement, else null. */
  private byte[][] bodies = new byte[16][];

  private int count;
  private long answered;
  private byte[] sent = new byte[512];

  /** What the next publisher is to be told. */
  Answer next() {
    return answer;
  }

  /** Adds the answer to a publish, unless nobody can send it because the account is gone. */
  void add(PublishTarget stream, Message publish) {
    if (stream.outbox() == null) {
      return;
    }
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
    sequences[count] = answer.sequence;
    bodies[count] = answer.isPlain() ? null : answer.body(stream);
    ends[count++] = end;
  }

  /** Sends the answers that wait for nothing any more. */
  public void send() {
    int from = 0;
    int at = 0;
    for (; at < count && streams[at].hasApplied(sequences[at]); at++) {
      send(streams[at], from, ends[at], sequences[at], bodies[at]);
      from = ends[at];
    }
    if (at > 0) {
      drop(at, from);
    }
  }

  private void send(PublishTarget stream, int from, int to, long sequence, byte[] body) {
    byte[] prefix = body == null ? stream.acknowledgement() : body;
    int reply = to - from;
    if (sent.length < reply + prefix.length + 24) {
      sent = new byte[(reply + prefix.length) * 2 + 24];
    }
    System.arraycopy(replies, from, sent, 0, reply);
    System.arraycopy(prefix, 0, sent, reply, prefix.length);
    int length = prefix.length;
    if (body == null) {
      length = Answer.putNumber(sent, reply + length, sequence) - reply;
      sent[reply + length++] = '}';
    }
    message.wrap(sent).subject(0, reply).payload(reply, length);
    stream.outbox().send(message);
  }

  private void drop(int first, int bytes) {
    count -= first;
    answered += first;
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
    if (count == 0 && replies.length > KEPT) {
      replies = new byte[KEPT];
    }
  }

  /** The stream whose message the oldest answer waits for, null if none waits. */
  public @Nullable PublishTarget awaited() {
    return count == 0 ? null : streams[0];
  }

  /** How many answers were sent. */
  public long answered() {
    return answered;
  }

  /**
   * Answers everything, because nothing in flight takes effect. Rejections behind a failed message
   * of their stream get the error too: their reason may have been that message.
   */
  public void fail(Answer error) {
    Set<PublishTarget> failed = new HashSet<>();
    for (int i = 0; i < count; i++) {
      if (!streams[i].hasApplied(sequences[i])
          || (sequences[i] == 0 && failed.contains(streams[i]))) {
        failed.add(streams[i]);
        bodies[i] = error.body(streams[i]);
        sequences[i] = 0;
      }
    }
    send();
  }
}
