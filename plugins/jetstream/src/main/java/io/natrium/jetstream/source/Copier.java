package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.stream.CopyingStream.Copied;
import io.natrium.jetstream.stream.SourcePosition;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.List;

/**
 * Stores what the consumer of an origin delivers, and knows how far that is. Owner: the shard's
 * thread.
 */
final class Copier {

  /** What a delivery means for the consumer that made it. */
  enum Outcome {
    /** It goes on. */
    FINE,
    /** The message has to come again once what is in flight is in effect. */
    WAIT,
    /** It waits for an answer to flow control that is on its way, or lost. */
    STALLED,
    /** Something was lost on the way, and has to be delivered again. */
    MISSED,
    /** Nothing is taken; {@link #refusal} says why. */
    REFUSED
  }

  private static final byte[] CONTROL = "NATS/1.0 100 ".getBytes(US_ASCII);
  private static final String ANEW = "origin was created anew, its messages are not those of here";

  /** A mirror that lacks fewer messages has caught up. */
  private static final int CAUGHT_UP = 10;

  private final CopyingStream copying;
  private final Origin origin;
  private final FlowAnswers answers;

  /** Whether the origin may remove what was copied, so that no message may be skipped. */
  private boolean isConsuming;

  private final Delivery delivery = new Delivery();
  private final Copy copy;

  /** What the source has copied before it was edited. */
  private final List<SourceEdits.Range> copiedBefore;

  /** The last message that was copied, in effect or not. */
  private long copied;

  /** Likewise, but without the sequences that a new consumer has begun behind. */
  private long lastStored;

  /** The identity of the stream that had that message. */
  private String copiedFrom;

  private byte[] consumer = {};

  /** Number of the last delivery. */
  private long delivered;

  /** The sequence behind which the consumer delivers next. */
  private long reached;

  private long lag;
  private ApiError refusal;

  /** Whether a mirrored stream that was created anew has yet to show that it was restored. */
  private boolean isProving;

  /** What the origin says of itself. */
  private String identity = "";

  Copier(CopyingStream copying, Origin origin) {
    this.copying = copying;
    this.origin = origin;
    copy = new Copy(copying.buffers().copied);
    answers = new FlowAnswers(copying);
    copiedBefore = origin.isMirror() ? List.of() : new SourceEdits(copying).of(origin);
    resume();
  }

  /** Goes on behind what is in effect. */
  void resume() {
    SourcePosition stored = copying.position(origin.name());
    copied = origin.isMirror() ? copying.next() - 1 : stored.sequence();
    lastStored = copied;
    copiedFrom = stored.identity();
  }

  /** Last message of the origin that was copied. */
  long sequence() {
    return copied;
  }

  SourcePosition position() {
    return new SourcePosition(copied, copiedFrom);
  }

  long lag() {
    return lag;
  }

  /** Whether the present consumer has delivered a message. */
  boolean hasDelivered() {
    return delivered > 0;
  }

  /** Takes the number of messages that the origin has yet to deliver. */
  void behind(long pending) {
    lag = pending;
    if (pending < CAUGHT_UP && origin.isMirror() && !isProving) {
      copying.caughtUp();
    }
  }

  /** Why nothing is taken, null if something is. */
  ApiError refusal() {
    return refusal;
  }

  /** Behind which message the next consumer is to begin. */
  SourcePosition begin() {
    return isProving ? new SourcePosition(copied - 1, "") : position();
  }

  /**
   * The origin is not the stream that was copied. A source begins anew. A mirror has other messages
   * under the same sequences, unless the origin is a restored one: then it delivers the last
   * message again.
   */
  void createdAnew() {
    if (origin.isMirror() && copied > 0) {
      isProving = true;
      refusal = origin.failed(ANEW);
    } else {
      copied = 0;
      lastStored = 0;
      copiedFrom = "";
    }
  }

  /**
   * There is a new consumer.
   *
   * @param name its name
   * @param before sequence of the message before the first that it delivers
   * @param newIdentity what tells the origin from another one, empty if it does not say
   */
  void begin(byte[] name, long before, String newIdentity) {
    consumer = name;
    delivered = 0;
    reached = before;
    identity = newIdentity;
    answers.clear();
    if (!origin.isMirror()) {
      copy.sourcedFrom(origin, identity);
    }
    // The origin resets a consumer that the user has made whichever stream the request expects.
    boolean isAnother =
        !identity.isEmpty() && !copiedFrom.isEmpty() && !identity.equals(copiedFrom);
    if (isAnother && !(origin.isMirror() && before == copied)) {
      createdAnew();
    }
    if (!isProving) {
      accept(before);
    }
  }

  private void accept(long before) {
    refusal = null;
    if (origin.isMirror()) {
      if (before > copied) {
        copying.skipTo(before);
      }
      if (!identity.isEmpty() && !identity.equals(copiedFrom)) {
        copying.identify(origin.name(), identity);
      }
    }
    copied = Math.max(before, copied);
    copiedFrom = identity;
  }

  /** Takes a message of the consumer. */
  Outcome take(Message message, long now) {
    Outcome outcome = isControl(message) ? control(message) : takeDelivery(message, now);
    delivery.release();
    return outcome;
  }

  private Outcome takeDelivery(Message message, long now) {
    if (!delivery.read(message) || !delivery.isOf(consumer) || delivery.deliveries() > 1) {
      return Outcome.FINE; // of a former one
    }
    if (delivery.deliveries() == 0) {
      return takeDropped(message, now);
    }
    long number = delivery.number();
    long sequence = delivery.sequence();
    if (number != delivered + 1 || sequence <= reached) {
      return Outcome.MISSED; // also if the consumer was reset, or created anew
    }
    Outcome outcome = isProving ? prove() : Outcome.FINE;
    if (outcome == Outcome.FINE && sequence > copied && !wasCopied(message, sequence)) {
      outcome = store(message, sequence, now);
    }
    if (outcome == Outcome.FINE) {
      delivered = number;
      reached = sequence;
      copied = Math.max(sequence, copied);
      behind(delivery.pending());
    }
    return outcome;
  }

  /** A publish for MQTT that the origin has dropped since, or has refused, and so has no time. */
  private Outcome takeDropped(Message message, long now) {
    if (delivery.number() != delivered) {
      return Outcome.MISSED;
    }
    boolean isNew = delivery.time() == 0 || delivery.sequence() > lastStored;
    return isNew && copying.config().name().equals(MqttQueues.STREAM)
        ? store(message, Math.max(lastStored, delivery.sequence()), now)
        : Outcome.FINE;
  }

  void consuming(boolean isAcknowledged) {
    isConsuming = isAcknowledged;
  }

  private boolean wasCopied(Message message, long sequence) {
    for (int i = 0; i < copiedBefore.size(); i++) {
      if (copiedBefore.get(i).has(message, sequence, delivery.time(), identity)) {
        return true;
      }
    }
    return false;
  }

  private Outcome prove() {
    if (delivery.sequence() != copied || delivery.time() != copying.lastTime()) {
      refusal = origin.failed(ANEW);
      return Outcome.REFUSED;
    }
    isProving = false;
    accept(0);
    return Outcome.FINE;
  }

  private Outcome store(Message message, long sequence, long now) {
    byte[] subject = origin.transform(message, copying.buffers().transforms);
    Copied result =
        origin.isMirror()
            ? copying.mirror(copy.mirrored(message, subject), sequence, delivery.time(), now)
            : copying.source(copy.sourced(message, subject, sequence), now);
    if (result == Copied.REFUSED && !isConsuming && copying.refusal().isInvalidPayload()) {
      copying.countDropped(
          copying.refusal()); // it would hold up the source, and the origin keeps it
      result = Copied.STORED;
    }
    refusal = result == Copied.REFUSED ? copying.refusal() : null;
    if (result == Copied.STORED) {
      lastStored = sequence;
      copied = Math.max(sequence, copied);
    }
    return switch (result) {
      case STORED -> Outcome.FINE;
      case WAIT -> Outcome.WAIT;
      case REFUSED -> Outcome.REFUSED;
    };
  }

  private static boolean isControl(Message message) {
    int from = message.headerOffset();
    return message.payloadLength() == 0
        && message.headerLength() > CONTROL.length
        && Arrays.equals(message.buffer(), from, from + CONTROL.length, CONTROL, 0, CONTROL.length);
  }

  private Outcome control(Message message) {
    if (message.replyLength() > 0) {
      answers.asked(message.reply(), delivered, reached);
      return Outcome.FINE;
    }
    String block = HeaderBlock.of(message);
    String last = HeaderBlock.value(block, "Nats-Last-Consumer");
    if (last != null && !last.equals(Long.toString(delivered))) {
      return Outcome.MISSED;
    }
    String stalled = HeaderBlock.value(block, "Nats-Consumer-Stalled");
    if (stalled != null && !answers.stalls(stalled, delivered, reached)) {
      return Outcome.STALLED;
    }
    return Outcome.FINE;
  }

  /** Answers flow control as far as copies are stored; false if more is to be answered. */
  boolean answer(Outbox outbox) {
    return answers.send(outbox);
  }
}
