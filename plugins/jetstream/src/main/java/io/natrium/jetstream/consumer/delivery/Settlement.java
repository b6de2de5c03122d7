package io.natrium.jetstream.consumer.delivery;

import static java.util.Objects.requireNonNull;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.protocol.Acknowledgement;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.Progress.Step;
import io.natrium.jetstream.consumer.state.SequenceSet;
import io.natrium.jetstream.messages.SequenceQueue;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.work.WorkMeter;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of messages that a consumer delivered: whether they are acknowledged,
 * delivered again or given up. Owned by the consumer.
 */
final class Settlement {

  private static final long NEVER = Long.MAX_VALUE;

  private static final int GIVEN_UP_AT_ONCE = 2048;

  private final ConsumerParts parts;
  private final String consumer;
  private final ConsumerContext context;
  private final ConsumerState state;
  private final PendingMessages pending;
  private final Redeliveries redeliveries;

  @SuppressWarnings("NullAway.Init") // set by configure
  private ConsumerConfig config;

  /** What goes to another stream, null where nothing does. */
  private @Nullable DeadLetters deadLetters;

  private int sampled;

  Settlement(ConsumerParts parts) {
    this.parts = parts;
    consumer = parts.name();
    context = parts.context();
    redeliveries = parts.redeliveries();
    state = parts.state();
    pending = state.pending();
  }

  void configure(ConsumerConfig changed) {
    config = changed;
    String stream = changed.deadLetterStream();
    if (deadLetters == null && !(stream.isEmpty() && state.dead().isEmpty())) {
      deadLetters = new DeadLetters(parts);
    }
    if (deadLetters != null) {
      deadLetters.configure(stream);
    }
    redeliveries.configure(changed);
  }

  /**
   * Takes what a client says about a delivery, if it may.
   *
   * @param argument what it says beside the word
   * @param sequence of the message, which was delivered as number {@code number}
   * @return whether the client is to be told that it was understood
   */
  boolean acknowledge(
      Acknowledgement what, String argument, long sequence, long number, int deliveries, long now) {
    if (sequence <= 0 || pending.holds(sequence)) {
      return false;
    }
    switch (what) {
      case ACK, NEXT -> {
        return settle(sequence, true, now);
      }
      case TERM -> {
        return terminate(sequence, number, deliveries, argument, now);
      }
      case NAK -> refuse(sequence, number, deliveries, argument, now);
      case PROGRESS -> {
        int slot = pending.find(sequence);
        if (slot >= 0 && !state.dead().containsKey(sequence)) {
          long until = now + redeliveries.ackWait(pending.deliveries(slot));
          state.take(Step.EXTENDED, sequence, redeliveries.postpone(slot, until));
        }
      }
      case STORED -> {
        if (deadLetters != null) {
          deadLetters.answered(sequence, argument, now);
        }
      }
      case UNKNOWN -> {
        // understood, as nats-server says
      }
    }
    return true;
  }

  private boolean settle(long sequence, boolean counts, long now) {
    if (sequence >= state.next()) {
      return false;
    }
    if (config.ackPolicy() != AckPolicy.EXPLICIT) {
      settleAll(sequence, now);
      return true;
    }
    int slot = pending.find(sequence);
    if (slot >= 0 && counts && isSampled()) {
      long delay = now - pending.time(slot);
      context
          .events()
          .acknowledged(consumer, sequence, pending.number(slot), pending.deliveries(slot), delay);
    }
    if (slot >= 0 || state.givenUp().contains(sequence)) {
      state.take(Step.ACKNOWLEDGED, sequence, now);
      context.settled().accept(sequence);
    }
    return true;
  }

  /** Settles all messages up to a sequence. */
  void settleAll(long sequence, long now) {
    SequenceSet givenUp = state.givenUp();
    boolean late = givenUp.size() > 0 && givenUp.get(0) <= sequence;
    if (sequence <= state.floorSequence() && !late) {
      return;
    }
    SequenceQueue covered = new SequenceQueue();
    for (int slot = 0; slot < pending.slots(); slot++) {
      if (pending.isHole(slot)) {
        continue;
      }
      if (pending.sequence(slot) > sequence) {
        break;
      }
      covered.add(pending.sequence(slot));
    }
    for (int i = 0; i < givenUp.size() && givenUp.get(i) <= sequence; i++) {
      covered.add(givenUp.get(i));
    }
    context.messages().readers().meter().spend(covered.size());
    state.take(Step.ALL_ACKNOWLEDGED, sequence, now);
    for (int i = 0; i < covered.size(); i++) {
      context.settled().accept(covered.get(i));
    }
  }

  private boolean terminate(long sequence, long number, int deliveries, String reason, long now) {
    if (sendsDeadLetters() && pending.find(sequence) >= 0) {
      if (config.ackPolicy() == AckPolicy.ALL) {
        settleAll(sequence - 1, now);
      }
      requireNonNull(deadLetters).add(sequence, DeadLetters.terminated(reason), now);
      return true;
    }
    boolean known = settle(sequence, false, now);
    context.events().terminated(consumer, sequence, number, deliveries, reason);
    return known;
  }

  private boolean sendsDeadLetters() {
    return !config.deadLetterStream().isEmpty();
  }

  private void refuse(long sequence, long number, int deliveries, String argument, long now) {
    int slot = pending.find(sequence);
    if (slot < 0 || state.dead().containsKey(sequence)) {
      return;
    }
    context.events().refused(consumer, sequence, number, deliveries);
    long delay = Timestamp.span(Acknowledgement.delay(argument));
    if (delay > 0) {
      state.take(Step.EXTENDED, sequence, redeliveries.postpone(slot, now + delay));
    } else {
      redeliveries.onNak(slot);
    }
  }

  /** Whether the next acknowledgement is one of those that are published as metrics. */
  private boolean isSampled() {
    String share = config.sampleFreq();
    if (share.isEmpty()) {
      return false;
    }
    String number = share.endsWith("%") ? share.substring(0, share.length() - 1) : share;
    sampled += Integer.parseInt(number);
    if (sampled < 100) {
      return false;
    }
    sampled %= 100;
    return true;
  }

  /** Whether the first of the redeliveries is to go. If not, another one is the first then. */
  boolean mayRedeliver(long sequence, int deliveries, long now) {
    if (!state.dead().isEmpty() && state.dead().containsKey(sequence)) {
      redeliveries.skipFirst(); // it was queued before it became a dead letter
      return false;
    }
    if (config.maxDeliver() > 0 && deliveries > config.maxDeliver()) {
      giveUp(sequence, now);
      return false;
    }
    return true;
  }

  /** Gives up a message that was delivered as often as allowed. */
  private void giveUp(long sequence, long now) {
    if (sendsDeadLetters()) {
      requireNonNull(deadLetters).add(sequence, DeadLetters.MAX_DELIVER, now);
    } else {
      int deliveries = pending.deliveries(pending.find(sequence));
      state.take(Step.GIVEN_UP, sequence, now);
      context.events().givenUp(consumer, sequence, deliveries);
    }
  }

  /** Does what is due. */
  void onTime(long now) {
    redeliveries.onTime(now);
    for (int left = GIVEN_UP_AT_ONCE; left > 0; left--) {
      long spent = redeliveries.takeSpent();
      if (spent == 0) {
        break;
      }
      giveUp(spent, now);
      context.messages().readers().meter().spend(WorkMeter.sending(1, 0));
    }
    if (deadLetters != null) {
      deadLetters.run(now);
    }
  }

  /** When there is something to do. */
  long due() {
    return Math.min(redeliveries.due(), deadLetters == null ? NEVER : deadLetters.due());
  }

  /** What has to come before messages can be given up, empty if nothing has to. */
  String waitsFor() {
    String problem = deadLetters == null ? "" : deadLetters.problem();
    return problem.isEmpty() ? "" : "dead letter stream " + problem;
  }

  /** The consumer is gone. */
  void close() {
    if (deadLetters != null) {
      deadLetters.close();
    }
  }
}
