package io.natrium.jetstream.consumer.receiver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.spi.session.Message;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The subscribers of the deliver subject of a push consumer. With flow control they get only so
 * many bytes before they have to answer, as a {@link FlowWindow} decides. Owned by the consumer.
 */
public final class PushSubscribers implements Receivers {

  private static final long NEVER = Long.MAX_VALUE;

  /** How soon it notices that somebody subscribes: the sooner, the later the last one left. */
  private static final long SHORTEST_LOOK = 10_000_000;

  private static final long LONGEST_LOOK = 250_000_000;
  private static final long LONGEST_LOOK_WHILE_ACTIVE = 2_000_000_000;

  /** With so many consumers more in a stream, each looks less often by its usual interval. */
  private static final int CROWD = 2000;

  /** The pause after which it asks for the acknowledgement of a burst, before a later heartbeat. */
  private static final long BURST_END = 1_000_000_000;

  private final DeliveryGate outlet;
  private final ConsumerState state;
  private final Supplier<String> answerPrefix;
  private final CopyAnswers copyAnswers;
  private final long largestWindow;
  private final FlowQuestions questions = new FlowQuestions();
  private ConsumerConfig config;
  private byte[] subject;

  /** The queue group of the subscribers, null for none. */
  private byte @Nullable [] queue;

  private boolean active;
  private long inactiveSince;
  private long heartbeatAt = NEVER;
  private long burstEndsAt = NEVER;
  private long looksAt;
  private int slowdown = 1;

  /** Null without flow control, and until the present subscribers get a message. */
  private @Nullable FlowWindow window;

  /**
   * Begins with the subscribers there are.
   *
   * @param answerPrefix where they answer flow control, up to the question
   * @param heap bytes of the memory budget
   */
  public PushSubscribers(
      ConsumerConfig config,
      DeliveryGate outlet,
      ConsumerState state,
      Supplier<String> answerPrefix,
      CopyAnswers copyAnswers,
      long heap,
      long now) {
    this.outlet = outlet;
    this.state = state;
    this.answerPrefix = answerPrefix;
    this.copyAnswers = copyAnswers;
    // MQTT reads through a queue on the heap, which drops what does not fit.
    largestWindow =
        Math.min(FlowWindow.LARGEST, MqttQueues.includes(config) ? heap / 64 : Long.MAX_VALUE);
    inactiveSince = now;
    configure(config, now);
  }

  public void configure(ConsumerConfig changed, long now) {
    config = changed;
    subject = changed.deliverSubject().getBytes(UTF_8);
    queue = changed.deliverGroup().isEmpty() ? null : changed.deliverGroup().getBytes(UTF_8);
    checkInterest(now);
  }

  /** Says how many consumers the stream has, so that all their looks together stay cheap. */
  public void among(int consumers) {
    slowdown = 1 + consumers / CROWD;
  }

  /** Looks whether anybody is subscribed, and says so. */
  public boolean checkInterest(long now) {
    boolean interest = outlet.hasSubscriber(subject, queue);
    if (interest != active) {
      active = interest;
      inactiveSince = now;
      if (window instanceof CopyWindow ofCopy && questions.isAnyOpen()) {
        ofCopy.abandoned();
      }
      restartFlow();
      restartHeartbeat(now);
    }
    looksAt = now + untilNextLook(now);
    return active;
  }

  /** Forgets what the subscribers have not confirmed, because they begin again. */
  public void restartFlow() {
    window = null;
    questions.closeAll();
  }

  private FlowWindow window() {
    if (window == null) {
      boolean isOfCopy =
          config.direct() || config.sourcing() || config.ackPolicy() == AckPolicy.FLOW_CONTROL;
      window =
          isOfCopy ? new CopyWindow(largestWindow, copyAnswers) : new ClientWindow(largestWindow);
    }
    return window;
  }

  /** Subscribers come and go without a word; asking whether there are any costs next to nothing. */
  private long untilNextLook(long now) {
    if (!active) {
      return slowdown * Math.max(SHORTEST_LOOK, Math.min(LONGEST_LOOK, (now - inactiveSince) / 16));
    }
    long threshold = Timestamp.span(config.inactiveThreshold());
    return threshold == 0 ? NEVER - now : slowdown * pollInterval(threshold);
  }

  /** How often a consumer with an inactive threshold checks that its clients are still there. */
  public static long pollInterval(long threshold) {
    return Math.max(SHORTEST_LOOK, Math.min(LONGEST_LOOK_WHILE_ACTIVE, threshold / 4));
  }

  /** Whether anybody is subscribed. */
  public boolean isActive() {
    return active;
  }

  /** Since when nobody is subscribed. */
  public long inactiveSince() {
    return inactiveSince;
  }

  @Override
  public boolean isReady() {
    return active && (window == null || window.isOpen());
  }

  @Override
  public boolean chooseUncongested(long pending) {
    return !outlet.direct().isCongested(subject);
  }

  @Override
  public Outcome send(Message message, byte[] reply, int replyLength, long pending, long now) {
    if (config.flowControl()
        && !questions.isAnyOpen()
        && window().asksBefore(message.payloadLength())) {
      ask(now);
    }
    if (!outlet.deliver(subject, message, reply, replyLength)) {
      checkInterest(now);
      return Outcome.NOT_TAKEN;
    }
    restartHeartbeat(now);
    if (config.ackPolicy() == AckPolicy.FLOW_CONTROL && heartbeatAt > now + BURST_END) {
      burstEndsAt = now + BURST_END;
    }
    return Outcome.SENT;
  }

  /** Counts a message that was delivered, and asks for an answer if it is time. */
  @Override
  public void delivered(int bytes, long now) {
    if (config.flowControl()) {
      FlowWindow flow = window();
      flow.sent(bytes, now);
      boolean full =
          config.ackPolicy() == AckPolicy.FLOW_CONTROL
              && config.maxAckPending() > 0
              && state.pending().size() >= config.maxAckPending();
      if (flow.wantsQuestion() || full) {
        ask(now);
      }
    }
  }

  private void ask(long now) {
    window().asked(questions.open(answerPrefix.get()), now);
    Status.flowControl(outlet, subject, questions.newest());
  }

  /**
   * Takes an answer to flow control.
   *
   * @return false if it is to no open question
   */
  public boolean answered(String on, long now) {
    long question = questions.close(on);
    if (question == 0) {
      return false;
    }
    FlowWindow flow = window();
    flow.answered(question, now);
    if (flow.asksAfterAnswer()) {
      ask(now);
    }
    return true;
  }

  /**
   * Makes a mirror or a source ask for a new consumer at once. The protocol has no status for that,
   * but both kinds of server do it when a heartbeat counts a delivery that they lack.
   */
  public void dismiss() {
    Status.heartbeat(outlet, subject, state.deliveredNumber() + 1, state.next() - 1, "");
  }

  private void restartHeartbeat(long now) {
    long every = Timestamp.span(config.idleHeartbeat());
    heartbeatAt = active && every > 0 ? now + every : NEVER;
  }

  @Override
  public void onEnd(long now) {
    // subscribers wait for ever
  }

  @Override
  public void onTime(long now) {
    if (active || now >= looksAt) {
      checkInterest(now);
    }
    if (active && now >= heartbeatAt) {
      Status.heartbeat(
          outlet, subject, state.deliveredNumber(), state.next() - 1, questions.newest());
      restartHeartbeat(now);
      if (needsAcks() || isQuestionOutdated()) {
        ask(now);
      }
    }
    if (now >= burstEndsAt) {
      burstEndsAt = NEVER;
      if (active && needsAcks()) {
        ask(now);
        restartHeartbeat(now); // a heartbeat would report the new request as stalled
      }
    }
  }

  /**
   * After a change of {@code js_ack_fc_v2}, the client may lack the permission for the former one.
   */
  private boolean isQuestionOutdated() {
    return questions.isAnyOpen() && !questions.newest().startsWith(answerPrefix.get());
  }

  private boolean needsAcks() {
    return config.ackPolicy() == AckPolicy.FLOW_CONTROL
        && state.pending().size() > 0
        && !questions.isAnyOpen();
  }

  @Override
  public long memory() {
    return window == null ? 0 : window.memory();
  }

  @Override
  public long due() {
    return Math.min(burstEndsAt, Math.min(heartbeatAt, looksAt));
  }

  @Override
  public String waitsFor() {
    if (!active) {
      String group = queue == null ? "" : " in the queue group " + config.deliverGroup();
      return "a subscriber of " + config.deliverSubject() + group;
    }
    return isReady() ? "" : "an answer to flow control";
  }
}
