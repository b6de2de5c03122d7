package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.shared.jetstream.ApiResponse;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.transport.IoLoop;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The inbox for the PubAcks of applications' streams, for the connections of one loop and one
 * account. Owned by the loop; replies come on any thread.
 */
@NullMarked
public final class StreamPubAcks implements MessageSink {

  /** Is told one outcome of a publish. Thread: the loop. */
  public interface Listener {

    /** The stream whose answer counts. */
    ListeningStream stream();

    /** The stream has stored the message. */
    void stored(Message pubAck);

    /** The stream has not stored it. */
    void refused(PubAck pubAck);

    /** Nobody knows whether it has. */
    void unanswered(String why);

    /** The stream had no leader when the message came, or was deleted. */
    void missed(String why);

    /**
     * The stream is deleted, so its answer may never come. This is no outcome.
     *
     * @param endWait ends the wait without one; false if there has been one meanwhile
     */
    void onStreamDeleted(BooleanSupplier endWait);
  }

  private final AwaitedPubAcks<Listener> awaited;
  private final Queue<Message> replies = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isHanding = new AtomicBoolean();
  private final byte[] ofStreamsOnly;
  private final byte[] ofAll;

  /**
   * Subscribes to the PubAcks.
   *
   * @param token one that nobody else uses
   * @param isPatient whether publishes may wait beyond the timeout
   */
  public StreamPubAcks(
      InternalClient client,
      String token,
      IoLoop loop,
      Supplier<Duration> timeout,
      BooleanSupplier isPatient) {
    awaited =
        new AwaitedPubAcks<>(
            loop, timeout, isPatient, each -> each.unanswered(LoopPublisher.NO_ANSWER));
    ofStreamsOnly = ("$MQTT.PUBACK." + token + '.' + AwaitedPubAcks.NUMBER).getBytes(US_ASCII);
    ofAll = ("$MQTT.JSA." + token + '.' + AwaitedPubAcks.NUMBER).getBytes(US_ASCII);
    client.subscribe("$MQTT.*." + token + ".*", null, this);
  }

  /**
   * The reply subject for the publish that {@link #await} is given next.
   *
   * @param isForStreamsOnly whether routers keep the publish from all other subscribers
   */
  public String nextReply(boolean isForStreamsOnly) {
    byte[] reply = isForStreamsOnly ? ofStreamsOnly : ofAll;
    awaited.number(reply);
    return new String(reply, US_ASCII);
  }

  /** Waits for the PubAck of a publish. */
  public void await(Listener listener) {
    awaited.add(listener, 0);
  }

  /** Tells those who wait for a stream that it is deleted. Thread: any. */
  public void onDeleted(String stream) {
    awaited.onLoop(
        () ->
            awaited.forEach(
                (listener, number) -> {
                  if (listener.stream().name().equals(stream)) {
                    listener.onStreamDeleted(() -> endWait(number));
                  }
                }));
  }

  private boolean endWait(int number) {
    boolean isAwaited = awaited.get(number) != null;
    if (isAwaited) {
      awaited.remove(number);
    }
    return isAwaited;
  }

  @Override
  public void onMessage(Message message) {
    replies.add(message.copy());
  }

  @Override
  public boolean onBatchEnd() {
    if (!replies.isEmpty() && isHanding.compareAndSet(false, true)) {
      awaited.onLoop(this::hand);
    }
    return true;
  }

  private void hand() {
    isHanding.set(false);
    for (Message reply = replies.poll(); reply != null; reply = replies.poll()) {
      int number = AwaitedPubAcks.numberOf(reply);
      Listener listener = awaited.get(number);
      if (listener == null) {
        continue;
      }
      if (listener.stream().confirms(reply)) {
        awaited.remove(number);
        listener.stored(reply);
      } else if (listener.stream().refuses(reply)) {
        awaited.remove(number);
        listener.refused(PubAck.read(reply.payload()).orElseThrow());
      } else if (ApiResponse.isNoResponders(reply)) {
        awaited.remove(number);
        listener.missed(LoopPublisher.NO_STREAM);
      }
    }
  }
}
