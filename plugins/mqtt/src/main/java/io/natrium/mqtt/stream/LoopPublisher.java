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
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes to streams for the connections of one loop and one account. Each reply subject has the
 * number of its publish, because a cluster can lose a publish or its acknowledgement. Owned by the
 * loop; acknowledgements come on any thread.
 */
public final class LoopPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(LoopPublisher.class);
  private static final String NO_STREAM = "no stream takes the message";

  /** A number is written as so many letters, four bits in each. */
  private static final int LETTERS = 8;

  /** Is told what became of a publish. Thread: the loop. */
  public interface Listener {
    /** The stream has the message that was published with this ticket. */
    void stored(int ticket);

    /** The stream refused a message, or did not answer in time. */
    void notStored(String why);
  }

  private final MessagePublisher publisher;
  private final IoLoop loop;
  private final Supplier<Duration> timeout;
  private final BooleanSupplier isPatient;
  private final Supplier<Domain> domain;
  private final byte[] reply;

  /** The open publishes, from number {@link #oldest} to before {@link #next}, in a ring. */
  private Listener[] listeners = new Listener[64];

  private int[] tickets = new int[64];
  private int oldest;
  private int next;
  private boolean watching;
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
    this.isPatient = isPatient;
    this.domain = domain;
    this.publisher = client.publisher();
    this.loop = loop;
    this.timeout = timeout;
    this.reply = (inbox + '.' + "a".repeat(LETTERS)).getBytes(US_ASCII);
    client.subscribe(inbox + ".*", null, new Acknowledgements());
  }

  /** Publishes a message to {@link MqttStreams#MESSAGES}, and tells the listener the result. */
  public void store(Message message, Listener listener, int ticket) {
    for (int i = 0; i < LETTERS; i++) {
      reply[reply.length - 1 - i] = (byte) ('a' + (next >>> 4 * i & 15));
    }
    used = true;
    if (publisher.publish(null, message, reply, 0, reply.length) != PublishResult.DELIVERED) {
      listener.notStored(NO_STREAM);
      return;
    }
    if (next - oldest == listeners.length) {
      grow();
    }
    int slot = next++ & listeners.length - 1;
    listeners[slot] = listener;
    tickets[slot] = ticket;
    watch();
  }

  private void grow() {
    Listener[] moreListeners = new Listener[listeners.length * 2];
    int[] moreTickets = new int[moreListeners.length];
    for (int number = oldest; number != next; number++) {
      moreListeners[number & moreListeners.length - 1] = listeners[number & listeners.length - 1];
      moreTickets[number & moreTickets.length - 1] = tickets[number & tickets.length - 1];
    }
    listeners = moreListeners;
    tickets = moreTickets;
  }

  private void watch() {
    if (!watching && oldest != next) {
      watching = true;
      int end = next;
      loop.schedule(() -> expire(end), timeout.get().toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void expire(int end) {
    while (oldest - end < 0 && !isPatient.getAsBoolean()) {
      settle(oldest, "the stream did not answer in time");
    }
    watching = false;
    watch();
  }

  /** Ends a publish, unless it has ended; the refusal is null if the stream has the message. */
  private void settle(int number, String refusal) {
    int slot = number & listeners.length - 1;
    Listener listener = listeners[slot];
    if (number - oldest < 0 || number - next >= 0 || listener == null) {
      return;
    }
    listeners[slot] = null;
    while (oldest != next && listeners[oldest & listeners.length - 1] == null) {
      oldest++;
    }
    if (refusal == null) {
      listener.stored(tickets[slot]);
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
      int number = numberOf(message);
      if (ApiResponse.isNoResponders(message)) {
        onLoop(() -> settle(number, NO_STREAM));
        return;
      }
      StreamAcks acks = domain.get().acksOf(MqttStreams.MESSAGES);
      if (acks.confirms(message)) {
        add(number);
      } else if (acks.refuses(message)) {
        String refusal = new String(message.payload(), UTF_8);
        onLoop(() -> settle(number, refusal));
      }
    }

    private int numberOf(Message message) {
      int end = message.subjectOffset() + message.subjectLength();
      int number = 0;
      for (int i = end - LETTERS; i < end; i++) {
        number = number << 4 | (message.buffer()[i] - 'a');
      }
      return number;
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
      onLoop(hand);
      return true;
    }

    private void onLoop(Runnable task) {
      try {
        loop.execute(task);
      } catch (RejectedExecutionException ended) {
        LOG.debug("A loop has ended with its connections", ended);
      }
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
