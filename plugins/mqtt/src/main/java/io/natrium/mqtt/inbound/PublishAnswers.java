package io.natrium.mqtt.inbound;

import io.natrium.mqtt.codec.AckPacket;
import io.natrium.mqtt.codec.ConnectProperties;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.spi.session.WireSink;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The answers that a client waits for, in the order of its publishes. Each has a ticket, and is
 * sent when all its steps are done. Owned by the loop.
 */
final class PublishAnswers {
  /** The type of an answer that only keeps its place: the client is told nothing. */
  static final int SILENT = 0;

  private static final long MOST_BYTES = 4 << 20;
  private static final int KEPT = 8;
  private static final Answer[] NONE = {};

  private final WireSink wire;
  private final byte[] packet = new byte[AckPacket.LONGEST];
  private Answer[] ring = NONE;
  private int oldest;
  private int next;
  private long bytes;

  /** Null unless somebody waits for all answers. */
  private CompletableFuture<Void> drained;

  private static final class Answer {
    private int type;
    private int id;
    private int reason;
    private byte[] explained; // the whole packet if it has a reason string
    private int steps;
    private int bytes;
  }

  PublishAnswers(WireSink wire) {
    this.wire = wire;
  }

  /** Whether so much waits for the streams that the client has to wait too (MQTT-26). */
  boolean isFull() {
    return next - oldest > ClientPublishes.MOST_IN_FLIGHT || bytes > MOST_BYTES;
  }

  /** Adds an answer with one step for a message of a size, and gives its ticket. */
  int add(int type, int id, int size) {
    if (next - oldest == ring.length) {
      grow();
    }
    Answer answer = of(next);
    answer.type = type;
    answer.id = id;
    answer.reason = ReasonCode.SUCCESS;
    answer.steps = 1;
    answer.bytes = size;
    bytes += size;
    return next++;
  }

  private void grow() {
    Answer[] more = new Answer[Math.max(2, ring.length * 2)];
    for (int i = 0; i < more.length; i++) {
      more[oldest + i & more.length - 1] = i < ring.length ? of(oldest + i) : new Answer();
    }
    ring = more;
  }

  private Answer of(int ticket) {
    return ring[ticket & ring.length - 1];
  }

  void addStep(int ticket) {
    of(ticket).steps++;
  }

  /**
   * Sets the reason code, and the reason string unless it is empty or the client's terms forbid it.
   */
  void reason(int ticket, int reason, String text, ConnectProperties terms) {
    Answer answer = of(ticket);
    answer.reason = reason;
    if (!text.isEmpty() && answer.type != SILENT && terms.wantsReasons()) {
      byte[] explained = AckPacket.explained(answer.type, answer.id, reason, text);
      answer.explained = explained.length <= terms.maximumPacket() ? explained : null;
    }
  }

  /** Ends a step, and appends the answers that are due. */
  void done(int ticket) {
    of(ticket).steps--;
    while (oldest != next && of(oldest).steps == 0) {
      Answer answer = of(oldest++);
      bytes -= answer.bytes;
      if (answer.explained != null) {
        wire.write(answer.explained, 0, answer.explained.length);
        answer.explained = null;
      } else if (answer.type != SILENT) {
        wire.write(packet, 0, AckPacket.write(packet, answer.type, answer.id, answer.reason));
      }
    }
    if (drained != null && oldest == next) {
      CompletableFuture<Void> due = drained;
      drained = null;
      due.complete(null);
    }
  }

  /** Ends the last step of an answer that the client is not to get. */
  void withhold(int ticket) {
    of(ticket).type = SILENT;
    done(ticket);
  }

  /** Completes when no answer waits. */
  CompletionStage<Void> drained() {
    if (oldest == next) {
      return CompletableFuture.completedStage(null);
    }
    drained = drained == null ? new CompletableFuture<>() : drained;
    return drained;
  }

  /** Whether no answer waits in a ring that has grown for many. */
  boolean hasGrown() {
    return ring.length > KEPT && oldest == next;
  }

  void trim() {
    if (hasGrown()) {
      ring = NONE;
    }
  }
}
