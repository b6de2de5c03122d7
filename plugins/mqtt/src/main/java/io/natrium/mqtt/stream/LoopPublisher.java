package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.ApiResponse;
import io.natrium.shared.jetstream.StreamAcks;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.transport.IoLoop;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Publishes to {@link MqttStreams#MESSAGES} for the connections of one loop and one account. Owned
 * by the loop; acknowledgements come on any thread.
 */
public final class LoopPublisher {
  static final String NO_STREAM = "no stream takes the message";
  static final String NO_ANSWER = "the stream did not answer in time";

  /** Is told what became of a publish. Thread: the loop. */
  public interface Listener {
    /** The stream has the message that was published with this ticket. */
    void stored(int ticket);

    /** The stream refused a message, or did not answer in time. */
    void notStored(String why);
  }

  private final MessagePublisher publisher;
  private final AwaitedPubAcks<Listener> awaited;
  private final Supplier<Domain> domain;
  private final byte[] reply;
  private boolean used;

  /**
   * Subscribes to the acknowledgements.
   *
   * @param inbox a subject that nobody else uses
   * @param isPatient whether publishes may wait beyond the timeout
   */
  public LoopPublisher(
      InternalClient client,
      String inbox,
      IoLoop loop,
      Supplier<Duration> timeout,
      BooleanSupplier isPatient,
      Supplier<Domain> domain) {

    this.domain = domain;
    this.publisher = client.publisher();
    awaited = new AwaitedPubAcks<>(loop, timeout, isPatient, each -> each.notStored(NO_ANSWER));
    this.reply = (inbox + '.' + AwaitedPubAcks.NUMBER).getBytes(US_ASCII);
    client.subscribe(inbox + ".*", null, new Acknowledgements());
  }

  /** Publishes a message to {@link MqttStreams#MESSAGES}, and tells the listener the result. */
  public void store(Message message, Listener listener, int ticket) {
    awaited.number(reply);
    used = true;
    if (publisher.publish(null, message, reply, 0, reply.length) != PublishResult.DELIVERED) {
      listener.notStored(NO_STREAM);
      return;
    }
    awaited.add(listener, ticket);
  }

  /** Ends a publish, unless it has ended; the refusal is null if the stream has the message. */
  private void settle(int number, String refusal) {
    Listener listener = awaited.get(number);
    if (listener == null) {
      return;
    }
    int ticket = awaited.remove(number);
    if (refusal == null) {
      listener.stored(ticket);
    } else {
      listener.notStored(refusal);
    }
  }

  /** Publishes a short message to a subject. */
  public void publish(String subject, byte[] body) {
    used = true;
    publisher.publish(Message.of(subject, null, null, body));
  }

  /** Sends what was published. Called at the end of each read. */
  public void flush() {
    if (used) {
      used = false;
      publisher.flush();
    }
  }

  /** Collects the numbers of stored publishes, and hands them to the loop once for many. */
  private final class Acknowledgements implements MessageSink {
    private final Runnable hand = this::hand;
    private int[] numbers = new int[64];
    private int[] spare = new int[64];
    private int count;
    private boolean handing;

    @Override
    public void onMessage(Message message) {
      int number = AwaitedPubAcks.numberOf(message);
      if (ApiResponse.isNoResponders(message)) {
        awaited.onLoop(() -> settle(number, NO_STREAM));
        return;
      }
      StreamAcks acks = domain.get().acksOf(MqttStreams.MESSAGES);
      if (acks.confirms(message)) {
        add(number);
      } else if (acks.refuses(message)) {
        String refusal = new String(message.payload(), UTF_8);
        awaited.onLoop(() -> settle(number, refusal));
      }
    }

    private synchronized void add(int number) {
      if (count == numbers.length) {
        numbers = Arrays.copyOf(numbers, count * 2);
      }
      numbers[count++] = number;
    }

    @Override
    public boolean onBatchEnd() {
      synchronized (this) {
        if (handing || count == 0) {
          return true;
        }
        handing = true;
      }
      awaited.onLoop(hand);
      return true;
    }

    private void hand() {
      int[] taken;
      int size;
      synchronized (this) {
        taken = numbers;
        size = count;
        numbers = spare;
        spare = taken;
        count = 0;
        handing = false;
      }
      for (int i = 0; i < size; i++) {
        settle(taken[i], null);
      }
    }
  }
}
