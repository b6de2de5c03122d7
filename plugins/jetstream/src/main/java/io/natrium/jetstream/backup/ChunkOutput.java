package io.natrium.jetstream.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.time.Monotonic;
import io.natrium.shared.flow.LinkWindow;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Sends bytes in chunks, of which so many may be on their way that a window is full. The receiver
 * confirms each. The window follows the link, because a backlog would make the receiver a slow
 * consumer. One thread at a time; blocks while the window is full.
 */
final class ChunkOutput extends OutputStream {

  private static final int LEAST = 1 << 10;
  private static final int CHUNK = 128 << 10;
  private static final int MOST_CHUNK = 1 << 20;
  private static final int WINDOW = 8 << 20;
  private static final int MOST_WINDOW = 32 << 20;
  private static final int LEAST_WINDOW = 2 * CHUNK;
  private static final long LONGEST_QUEUE = TimeUnit.SECONDS.toNanos(1);
  private static final long SUBSCRIBE_MILLIS = 2000;

  private final InternalClient client;
  private final String to;
  private final String answers;
  private final Subscription subscription;

  /** Guarded by itself, because confirmations come on the threads of their publishers. */
  private final LinkWindow window;

  private final int size;
  private final Message message = new Message();

  /**
   * The payload, and behind it the subject and the reply subject, so that sending copies nothing.
   */
  private final byte[] chunk;

  private int length;
  private int sent;
  private int confirmed;

  /**
   * Opens the window.
   *
   * @param to subject of the receiver
   * @param answers prefix of the subjects on which it confirms
   * @param chunkSize bytes of a chunk, 0 for the default
   * @param windowSize most bytes that may be on their way, 0 for the default
   */
  ChunkOutput(InternalClient client, String to, String answers, long chunkSize, long windowSize) {
    this.client = client;
    this.to = to;
    this.answers = answers;
    size = (int) within(chunkSize, CHUNK, MOST_CHUNK);
    chunk = new byte[size + (to + reply(Integer.MIN_VALUE)).getBytes(UTF_8).length];
    long most = Math.max(1, within(windowSize, WINDOW, MOST_WINDOW) / size) * size;
    window = new LinkWindow(LEAST_WINDOW, LEAST_WINDOW, most, LONGEST_QUEUE);
    subscription = client.subscribe(answers + ".>", null, answer -> confirm());
  }

  private void confirm() {
    synchronized (window) {
      confirmed = Math.min(sent, confirmed + 1);
      window.answered(confirmed, Monotonic.nanos());
      window.notifyAll();
    }
  }

  /** Waits for room in the window, and takes it for the next chunk. */
  private void awaitRoom() throws IOException, InterruptedException {
    synchronized (window) {
      long since = Monotonic.nanos();
      for (int before = confirmed; confirmed < sent && !window.isOpen(); before = confirmed) {
        window.wait(ChunkPatience.POLL_MILLIS);
        long now = Monotonic.nanos();
        if (confirmed != before) {
          since = now;
        } else if (ChunkPatience.isOver(now - since, size, client.hasInterest(to))) {
          throw new IOException("No Flow Response");
        }
      }
      long now = Monotonic.nanos();
      window.sent(size, now);
      sent++;
      if (window.wantsProbe() || !window.isOpen()) {
        window.probed(sent, now);
      }
    }
  }

  /** Waits for the receiver, which subscribes only when it has the answer to its request. */
  void awaitReceiver() throws IOException {
    long end = Monotonic.nanos() + TimeUnit.MILLISECONDS.toNanos(SUBSCRIBE_MILLIS);
    try {
      while (!client.hasLiteralInterest(to) && Monotonic.nanos() - end < 0) {
        TimeUnit.MILLISECONDS.sleep(2);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the server ends", e);
    }
  }

  private static long within(long wanted, long usual, long most) {
    return wanted == 0 ? usual : Math.max(LEAST, Math.min(most, wanted));
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    int done = 0;
    while (done < count) {
      int part = Math.min(count - done, size - length);
      System.arraycopy(bytes, from + done, chunk, length, part);
      length += part;
      done += part;
      if (length == size) {
        send();
      }
    }
  }

  private String reply(int number) {
    return answers + '.' + size + '.' + number;
  }

  private void send() throws IOException {
    try {
      awaitRoom();
      byte[] subjects = (to + reply(sent)).getBytes(UTF_8);
      int split = to.getBytes(UTF_8).length;
      System.arraycopy(subjects, 0, chunk, size, subjects.length);
      message.wrap(chunk).headers(0, 0).payload(0, size);
      message.subject(size, split).reply(size + split, subjects.length - split);
      if (client.publish(message) == PublishResult.NO_INTEREST) {
        throw new IOException("No Interest");
      }
      length = 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the server ends", e);
    }
  }

  /** Sends the rest, and says that it is the end. */
  void finish() throws IOException {
    if (length > 0) {
      client.publish(Message.of(to, null, null, Arrays.copyOf(chunk, length)));
    }
    end(sent > 0 ? "204" : "");
  }

  /** Says that there is no more because something failed. */
  void fail(String status) {
    end(status);
  }

  private void end(String status) {
    byte[] block = status.isEmpty() ? null : ("NATS/1.0 " + status + "\r\n\r\n").getBytes(UTF_8);
    client.publish(Message.of(to, null, block, new byte[0]));
    client.unsubscribe(subscription);
  }
}
