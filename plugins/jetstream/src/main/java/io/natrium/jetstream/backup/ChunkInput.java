package io.natrium.jetstream.backup;

import io.natrium.jetstream.time.Monotonic;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Subscription;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives bytes in chunks, each a request that is answered once it is read: so no more than the
 * sender's window waits. An empty chunk is the end, and is answered with the result. One thread at
 * a time; blocks until a chunk comes.
 */
final class ChunkInput extends InputStream {

  private static final Logger LOG = LoggerFactory.getLogger(ChunkInput.class);

  /** The size that is assumed for the first chunk. */
  private static final int USUAL_CHUNK = 128 << 10;

  /** The nats CLI waits five seconds for the answer to a chunk, and the Java client two. */
  private static final long KEEP_ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  private final InternalClient client;
  private final Subscription subscription;
  private final HeapMeter room;
  private final BlockingQueue<Message> chunks = new LinkedBlockingQueue<>();

  /** Chunks that were answered before their turn. They still count against the room. */
  private final Queue<Message> readAhead = new ArrayDeque<>();

  private long readAheadBytes;
  private long lastAnswer = Monotonic.nanos();

  /** Whether the last answer was an early one, so that the next chunk may still be on its way. */
  private boolean isAhead;

  private volatile boolean isOver;

  /** The chunk that is being read, until it is answered. */
  private Message chunk;

  /** The reply subject of the last chunk, whose subscription ends with the sender; or empty. */
  private String sender = "";

  private byte[] bytes = {};
  private int at;
  private long received;
  private boolean isAtEnd;

  /**
   * Receives what comes on a subject.
   *
   * @param room bytes that may wait here and elsewhere; a client that sends more without waiting
   *     for answers is cut off
   */
  ChunkInput(InternalClient client, String subject, HeapMeter room) {
    this.client = client;
    this.room = room;
    subscription = client.subscribe(subject, null, this::add);
  }

  /** On the threads of publishers. */
  private synchronized void add(Message message) {
    if (!isOver && room.tryAdd(size(message))) {
      chunks.add(message.copy());
    } else {
      isOver = true;
    }
  }

  private static int size(Message chunk) {
    return chunk.payloadLength() + chunk.replyLength();
  }

  /** Bytes that were read. */
  long received() {
    return received;
  }

  @Override
  public int read() throws IOException {
    return fill() ? bytes[at++] & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, bytes.length - at);
    System.arraycopy(bytes, at, into, offset, count);
    at += count;
    return count;
  }

  private boolean fill() throws IOException {
    while (at == bytes.length && !isAtEnd) {
      if (chunk != null) {
        answer(new byte[0]);
      }

      bytes = (readAhead.isEmpty() ? awaitChunk() : takeReadAhead()).payload();
      at = 0;
      received += bytes.length;
      isAtEnd = bytes.length == 0;
    }
    return !isAtEnd;
  }

  private Message awaitChunk() throws IOException {
    isAhead = false;
    long since = Monotonic.nanos();
    try {
      do {
        chunk = chunks.poll(ChunkPatience.POLL_MILLIS, TimeUnit.MILLISECONDS);
      } while (chunk == null && !isOverdue(Monotonic.nanos() - since));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the server ends", e);
    }
    if (chunk == null) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(Monotonic.nanos() - since);
      throw new IOException("no chunk came for " + seconds + " s");
    }
    room.add(-size(chunk));
    if (isOver) {
      throw new IOException("more chunks came than can wait; wait for the answer to each");
    }
    if (chunk.replyLength() == 0) {
      throw new IOException("a chunk has no reply subject");
    }
    sender = chunk.reply();
    return chunk;
  }

  private boolean isOverdue(long waited) {
    return sender.isEmpty()
        ? ChunkPatience.isOver(waited, USUAL_CHUNK, true)
        : ChunkPatience.isOver(waited, bytes.length, client.hasInterest(sender));
  }

  private Message takeReadAhead() {
    Message next = readAhead.remove();
    readAheadBytes -= size(next);
    room.add(-size(next));
    keepAlive();
    return next;
  }

  /**
   * Keeps the sender from timing out while nothing is read: answers one chunk early now and then,
   * as long as those take less than half of the room that others leave.
   */
  void keepAlive() {
    Message next = chunk == null ? chunks.peek() : chunk;
    if (next == null
        || next.payloadLength() == 0
        || next.replyLength() == 0
        || isOver
        || Monotonic.nanos() - lastAnswer < KEEP_ALIVE_NANOS
        || readAheadBytes + size(next) > room.free()) {
      return;
    }
    if (chunk == null) {
      chunk = chunks.remove();
      readAhead.add(chunk);
      readAheadBytes += size(chunk);
    }
    answer(new byte[0]);
    isAhead = true;
  }

  /** Reads up to the end, so that the last answer is the result. */
  void drain() throws IOException {
    while (fill()) {
      at = bytes.length;
    }
  }

  /** Answers the chunk that was read last. */
  private void answer(byte[] body) {
    if (chunk != null && chunk.replyLength() > 0) {
      client.publish(Message.of(chunk.reply(), null, null, body));
    }
    chunk = null;
    lastAnswer = Monotonic.nanos();
  }

  /** Ends, and gives the result to the chunk that was read last and to all that wait. */
  void finish(byte[] result) {
    if (isAhead) {
      try {
        awaitChunk();
      } catch (IOException e) {
        LOG.debug("The sender of a backup may not learn why its restore has failed", e);
      }
    }
    isOver = true;
    try {
      do {
        answer(result);
        chunk = chunks.poll();
        room.add(chunk == null ? 0 : -size(chunk));
      } while (chunk != null);
    } finally {
      close();
    }
  }

  @Override
  public synchronized void close() {
    client.unsubscribe(subscription);
    isOver = true;
    room.add(-readAheadBytes);
    readAheadBytes = 0;
    readAhead.clear();
    for (Message left = chunks.poll(); left != null; left = chunks.poll()) {
      room.add(-size(left));
    }
  }
}
