package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PublishResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * A stream in memory, small enough to read at once, on the contracts that a real one needs: it
 * collects messages on the threads of publishers, stores and acknowledges them on a thread of its
 * own, and delivers them to a pull consumer that is shown their subjects.
 *
 * <p>What is published on {@code orders.>} with a reply subject is acknowledged as {@code
 * {"stream":"ORDERS", "seq":N}}. A request to {@code stream.next} with a number gets so many of the
 * messages that were not delivered yet. All of them are pushed to {@code stream.pushed}, as long as
 * somebody is subscribed there.
 */
public final class MemoryStreamPlugin implements ServerPlugin {

  private static final int MOST_WAITING = 32 << 20;
  private static final String PUSHED = "stream.pushed";

  private final String account;
  private final Object lock = new Object();
  private ArrayDeque<Message> arrived = new ArrayDeque<>();
  private long waitingBytes;
  private final List<Runnable> publishers = new ArrayList<>();
  private volatile boolean running;
  private volatile long stored;
  private volatile boolean pushes;
  private Thread writer;

  /** Makes a stream over the subjects of an account. */
  public MemoryStreamPlugin(String account) {
    this.account = account;
  }

  /** How many messages are stored. Thread: any. */
  public long stored() {
    return stored;
  }

  @Override
  public void start(PluginContext context) {
    InternalClient client = context.sessions().internal(account, "memory stream");
    running = true;
    MessagePublisher publisher = client.publisher();
    writer = context.executors().threads("writer").newThread(() -> write(publisher));
    writer.start();
    client.subscribe("orders.>", null, new Arrivals());
    client.subscribe("stream.next", null, new Arrivals());
    context.accounts().watch(account, PUSHED, null, Runnable::run, this::push);
  }

  private void push(boolean subscribed) {
    pushes = subscribed;
    LockSupport.unpark(writer);
  }

  /** Collects what publishers bring, and wakes the writer once for many messages. */
  private final class Arrivals implements MessageSink {

    @Override
    public void onMessage(Message message) {
      Message copy = message.copy();
      synchronized (lock) {
        arrived.add(copy);
        waitingBytes += copy.buffer().length;
      }
    }

    @Override
    public boolean onBatchEnd() {
      LockSupport.unpark(writer);
      synchronized (lock) {
        return waitingBytes < MOST_WAITING;
      }
    }

    @Override
    public boolean awaitRoom(Runnable resume) {
      synchronized (lock) {
        return waitingBytes >= MOST_WAITING && publishers.add(resume);
      }
    }
  }

  private void write(MessagePublisher publisher) {
    List<Message> log = new ArrayList<>();
    ArrayDeque<Message> batch = new ArrayDeque<>();
    int next = 0;
    int pushed = 0;
    while (running) {
      batch = take(batch);
      if (batch.isEmpty() && !(pushes && pushed < log.size())) {
        LockSupport.park(this);
        continue;
      }
      for (Message message : batch) {
        if (message.subjectLength() == 11 && message.subject().equals("stream.next")) {
          next = deliver(publisher, log, next, message);
        } else {
          log.add(message);
          acknowledge(publisher, message, log.size());
        }
      }
      pushed = push(publisher, log, pushed);
      stored = log.size();
      publisher.flush();
      batch.clear();
    }
  }

  private ArrayDeque<Message> take(ArrayDeque<Message> empty) {
    List<Runnable> resumed;
    ArrayDeque<Message> batch;
    synchronized (lock) {
      batch = arrived;
      arrived = empty;
      waitingBytes = 0;
      resumed = List.copyOf(publishers);
      publishers.clear();
    }
    resumed.forEach(Runnable::run);
    return batch;
  }

  private static void acknowledge(MessagePublisher publisher, Message message, int sequence) {
    if (message.replyLength() > 0) {
      byte[] body = ("{\"stream\":\"ORDERS\", \"seq\":" + sequence + "}").getBytes(US_ASCII);
      publisher.publish(Message.of(message.reply(), null, null, body));
    }
  }

  private static int deliver(
      MessagePublisher publisher, List<Message> log, int from, Message request) {
    byte[] inbox = request.reply().getBytes(US_ASCII);
    int wanted = Integer.parseInt(new String(request.payload(), US_ASCII));
    int end = Math.min(log.size(), from + wanted);
    for (Message message : log.subList(from, end)) {
      Message shown =
          Message.of(message.subject(), "ack." + from, message.headers(), message.payload());
      publisher.publish(inbox, shown);
    }
    return end;
  }

  private int push(MessagePublisher publisher, List<Message> log, int from) {
    int at = from;
    while (pushes
        && at < log.size()
        && publisher.publish(PUSHED.getBytes(US_ASCII), log.get(at)) == PublishResult.DELIVERED) {
      at++;
    }
    return at;
  }

  @Override
  public void stop() {
    running = false;
    LockSupport.unpark(writer);
  }
}
