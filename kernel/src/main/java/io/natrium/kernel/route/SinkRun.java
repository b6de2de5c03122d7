package io.natrium.kernel.route;

import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.MeteredSink;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/** The messages of a run for its sinks. Owned like the fan-out; the bytes are the publisher's. */
final class SinkRun {

  private Message[] first = new Message[0];
  private int[] times = new int[0];
  private int[] strides = new int[0];
  private final Message message = new Message();
  private int entries;
  private int count;
  private long bodyBytes;

  void clear() {
    entries = 0;
    count = 0;
    bodyBytes = 0;
  }

  int count() {
    return count;
  }

  long bodyBytes() {
    return bodyBytes;
  }

  /** Adds messages of one form; the stride is the distance from each to the next. */
  void add(Message from, int many, int stride) {
    if (entries == first.length) {
      int room = Math.max(16, entries * 2);
      first = Arrays.copyOf(first, room);
      times = Arrays.copyOf(times, room);
      strides = Arrays.copyOf(strides, room);
    }
    if (first[entries] == null) {
      first[entries] = new Message();
    }
    copy(from, first[entries]);
    times[entries] = many;
    strides[entries++] = stride;
    count += many;
    bodyBytes += (long) many * (from.headerLength() + from.payloadLength());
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
    int left = most;
    for (int i = 0; i < entries && left > 0; i++) {
      copy(first[i], message);
      for (int n = Math.min(left, times[i]); n > 0; n--) {
        calls.pass(sink, message, true);
        Publication.advance(message, strides[i]);
        left--;
      }
    }
  }

  private static void copy(Message from, Message to) {
    to.wrap(from.buffer()).subject(from.subjectOffset(), from.subjectLength());
    to.reply(from.replyOffset(), from.replyLength());
    to.headers(from.headerOffset(), from.headerLength());
    to.payload(from.payloadOffset(), from.payloadLength());
  }
}
