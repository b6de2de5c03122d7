package io.natrium.kernel.route;

import static io.natrium.kernel.subject.WellKnownSubjects.JS_ACK;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_API;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_CLUSTER;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_FLOW_CONTROL;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.MeteredSink;
import io.natrium.kernel.interest.ReplyTracker;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.outbound.Backlog;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls sinks inside the server, and ends their batches. Owned like the fan-out. */
final class SinkCalls {

  private static final Logger LOG = LoggerFactory.getLogger(SinkCalls.class);

  /** The services on these subjects act on the subject of a request. */
  private static final byte[][] SERVICES = {
    "$SYS.".getBytes(US_ASCII), JS_API, JS_ACK, JS_FLOW_CONTROL, JS_CLUSTER
  };

  private final BatchMemory memory;
  private final int kept;
  private MessageSink[] reached = new MessageSink[4];
  private int count;

  /** Makes one that keeps room for so many sinks between batches. */
  SinkCalls(BatchMemory memory, int kept) {
    this.memory = memory;
    this.kept = kept;
  }

  void pass(Target target, Publication publication) {
    boolean renames = publication.isReaddressed() && !isService(target.entry());
    pass(target, renames ? shown(publication) : publication.message(), false);
  }

  /**
   * A service sees the subject that permissions and imports have judged, never one that the sender
   * chose to show.
   */
  private static boolean isService(SubscriptionEntry entry) {
    for (byte[] prefix : SERVICES) {
      if (Arrays.mismatch(entry.subjectBytes(), prefix) == prefix.length) {
        return true;
      }
    }
    return entry.isOnEachServer();
  }

  private static Message shown(Publication publication) {
    byte[] subject = new byte[publication.shownLength()];
    publication.copyShown(subject, 0);
    return renamed(publication.message(), subject);
  }

  private static Message renamed(Message message, byte[] subject) {
    int start = message.replyOffset();
    byte[] reply = Arrays.copyOfRange(message.buffer(), start, start + message.replyLength());
    Publication copy = new Publication();
    copy.compose(subject, reply, null, message);
    return copy.message();
  }

  /** Passes a message to a sink that has not ended, within {@link MeteredSink#enter} or alone. */
  void pass(Target target, Message message, boolean inRow) {
    MessageSink sink = target.entry().sink();
    if (sink == null) {
      return;
    }
    reach(sink);
    ReplyTracker replies = target.entry().replies();
    if (replies != null && message.replyLength() > 0) {
      replies.delivered(message.buffer(), message.replyOffset(), message.replyLength());
    }
    Message shown = target.subject() == null ? message : renamed(message, target.subject());
    memory.pin();
    try {
      if (inRow && sink instanceof MeteredSink metered) {
        metered.pass(shown);
      } else {
        sink.onMessage(shown);
      }
    } catch (RuntimeException | Error failure) {
      LOG.error("The sink of subscription \"{}\" failed", target.entry().subject(), failure);
    } finally {
      memory.unpin();
    }
  }

  private void reach(MessageSink sink) {
    if (count > 0 && reached[count - 1] == sink) {
      return;
    }
    if (count == reached.length) {
      reached = Arrays.copyOf(reached, count * 2);
    }
    reached[count++] = sink;
  }

  /** Tells every sink that was reached the end of the batch; gives one that is behind, or null. */
  Backlog endBatch() {
    Backlog behind = null;
    for (int i = 0; i < count; i++) {
      MessageSink sink = reached[i];
      reached[i] = null;
      try {
        if (!sink.onBatchEnd() && sink instanceof Backlog backlog) {
          behind = backlog;
        }
      } catch (RuntimeException | Error failure) {
        LOG.error("A sink failed at the end of a batch", failure);
      }
    }
    count = 0;
    if (reached.length > kept) {
      reached = new MessageSink[kept];
    }
    return behind;
  }
}
