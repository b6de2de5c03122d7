package io.natrium.jetstream.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.time.Monotonic;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Sends bytes in chunks, of which so many may be on their way that a window is full. The receiver
 * confirms each. One thread at a time; blocks while the window is full.
 */
final class ChunkOutput extends OutputStream {

  private static final int LEAST = 1 << 10;
  private static final int CHUNK = 128 << 10;
  private static final int MOST_CHUNK = 1 << 20;
  private static final int WINDOW = 8 << 20;
  private static final int MOST_WINDOW = 32 << 20;
  private static final long PATIENCE_SECONDS = 5;
  private static final long SUBSCRIBE_MILLIS = 2000;

  private final InternalClient client;
  private final String to;
  private final String answers;
  private final Subscription subscription;
  private final Semaphore window;
  private final int size;
  private final Message message = new Message();

  /**
   * The payload, and behind it the subject and the reply subject, so that sending copies nothing.
   */
  private final byte[] chunk;

  private int length;
  private int sent;

  /**
   * Opens the window.
   *
   * @param to subject of the receiver
   * @param answers prefix of the subjects on which it confirms
   * @param chunkSize bytes of a chunk, 0 for the default
   * @param windowSize bytes that may be on their way, 0 for the default
   */
  ChunkOutput(InternalClient client, String to, String answers, long chunkSize, long windowSize) {
    this.client = client;
    this.to = to;
    this.answers = answers;
    size = (int) within(chunkSize, CHUNK, MOST_CHUNK);
    chunk = new byte[size + (to + reply(Integer.MIN_VALUE)).getBytes(UTF_8).length];
    window = new Semaphore((int) Math.max(1, within(windowSize, WINDOW, MOST_WINDOW) / size));
    subscription = client.subscribe(answers + ".>", null, answer -> window.release());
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
      if (!window.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("No Flow Response");
      }
      byte[] subjects = (to + reply(++sent)).getBytes(UTF_8);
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
