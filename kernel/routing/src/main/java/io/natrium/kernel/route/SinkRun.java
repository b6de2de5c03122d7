package io.natrium.kernel.route;

import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.MeteredSink;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/** The messages of a run for its sinks. Owned like the fan-out; the bytes are the publisher's. */
final class SinkRun {

  private static final byte[] NONE = {};

  /** The offset and length of four ranges, the number of messages and their stride. */
  private static final int FIELDS = 10;

  private final Message message = new Message();
  private int[] entries = new int[4 * FIELDS];
  private int end;
  private int count;
  private long bodyBytes;

  /** Begins a run whose messages lie in an array. */
  void begin(byte[] source) {
    message.wrap(source);
    end = 0;
    count = 0;
    bodyBytes = 0;
  }

  /** Points at nothing. */
  void clear() {
    message.wrap(NONE);
  }

  int count() {
    return count;
  }

  long bodyBytes() {
    return bodyBytes;
  }

  /** Adds messages of one form; the stride is the distance from each to the next. */
  void add(Message from, int many, int stride) {
    if (end == entries.length) {
      entries = Arrays.copyOf(entries, end * 2);
    }
    put(from.subjectOffset(), from.subjectLength());
    put(from.replyOffset(), from.replyLength());
    put(from.headerOffset(), from.headerLength());
    put(from.payloadOffset(), from.payloadLength());
    put(many, stride);
    count += many;
    bodyBytes += (long) many * (from.headerLength() + from.payloadLength());
  }

  private void put(int first, int second) {
    entries[end++] = first;
    entries[end++] = second;
  }

  void deliver(SinkCalls calls, Target sink, int most) {
    MeteredSink metered = sink.entry().sink() instanceof MeteredSink timed ? timed : null;
    long entered = metered == null ? 0 : metered.enter();
    try {
      passAll(calls, sink, most);
    } finally {
      if (metered != null) {
        metered.leave(entered);
      }
    }
  }

  private void passAll(SinkCalls calls, Target sink, int most) {
    byte[] source = message.buffer();
    int left = most;
    for (int at = 0; at < end && left > 0; at += FIELDS) {
      message.wrap(source).subject(entries[at], entries[at + 1]);
      message.reply(entries[at + 2], entries[at + 3]);
      message.headers(entries[at + 4], entries[at + 5]);
      message.payload(entries[at + 6], entries[at + 7]);
      for (int n = Math.min(left, entries[at + 8]); n > 0; n--) {
        calls.pass(sink, message, true);
        Publication.advance(message, entries[at + 9]);
        left--;
      }
    }
    message.wrap(source); // for the next sink, also if this one has pointed it elsewhere
  }
}
