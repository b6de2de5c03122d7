package io.natrium.jetstream.ingest;

import io.natrium.spi.session.Message;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What publishers are told, in the order of their publishes. An acknowledgement waits until its
 * message is applied, and everything behind it waits with it. Owner: the shard.
 */
public final class Answers {

  private final Answer answer = new Answer();
  private final AnswerQueue.Spares spares;

  /** Borrowed from the shard while answers wait, else null. */
  private AnswerQueue queue;

  private long answered;

  public Answers(ShardBuffers buffers) {
    spares = buffers.answers;
  }

  /** What the next publisher is to be told. */
  Answer next() {
    return answer;
  }

  /** Adds the answer to a publish, unless nobody can send it because the account is gone. */
  void add(PublishTarget stream, Message publish) {
    if (stream.outbox() == null) {
      return;
    }
    if (queue == null) {
      queue = spares.take();
    }
    queue.add(stream, publish, answer.sequence, answer.isPlain() ? null : answer.body(stream));
  }

  /** Sends the answers that wait for nothing any more. */
  public void send() {
    AnswerQueue waiting = queue;
    if (waiting == null) {
      return;
    }
    int from = 0;
    int at = 0;
    for (; at < waiting.count && waiting.streams[at].hasApplied(waiting.sequences[at]); at++) {
      send(waiting, at, from);
      from = waiting.ends[at];
    }
    if (at > 0) {
      answered += at;
      waiting.drop(at, from);
    }
    if (waiting.count == 0) {
      clear();
    }
  }

  private static void send(AnswerQueue waiting, int at, int from) {
    PublishTarget stream = waiting.streams[at];
    byte[] body = waiting.bodies[at];
    byte[] prefix = body == null ? stream.acknowledgement() : body;
    int reply = waiting.ends[at] - from;
    if (waiting.sent.length < reply + prefix.length + 24) {
      waiting.sent = new byte[(reply + prefix.length) * 2 + 24];
    }
    byte[] sent = waiting.sent;
    System.arraycopy(waiting.replies, from, sent, 0, reply);
    System.arraycopy(prefix, 0, sent, reply, prefix.length);
    int length = prefix.length;
    if (body == null) {
      length = Answer.putNumber(sent, reply + length, waiting.sequences[at]) - reply;
      sent[reply + length++] = '}';
    }
    stream.outbox().send(waiting.message.wrap(sent).subject(0, reply).payload(reply, length));
  }

  /** Forgets the answers that wait, without sending them. */
  public void clear() {
    if (queue != null) {
      queue.drop(queue.count, queue.end);
      spares.give(queue);
      queue = null;
    }
  }

  /** The stream whose message the oldest answer waits for, null if none waits. */
  public @Nullable PublishTarget awaited() {
    return queue == null ? null : queue.streams[0];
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
    for (int i = 0; queue != null && i < queue.count; i++) {
      if (!queue.streams[i].hasApplied(queue.sequences[i])
          || (queue.sequences[i] == 0 && failed.contains(queue.streams[i]))) {
        failed.add(queue.streams[i]);
        queue.bodies[i] = error.body(queue.streams[i]);
        queue.sequences[i] = 0;
      }
    }
    send();
  }
}
