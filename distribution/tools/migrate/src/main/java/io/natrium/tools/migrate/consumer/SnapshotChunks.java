package io.natrium.tools.migrate.consumer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.tools.migrate.client.Client;
import io.natrium.tools.migrate.client.Inbox;
import io.natrium.tools.migrate.client.Reply;
import io.natrium.tools.migrate.client.UnavailableException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;

/** The bytes of a stream's snapshot. Closing it early ends the snapshot. Owner: one thread. */
final class SnapshotChunks extends InputStream {
  private static final int WINDOW = 1 << 20;
  private static final Duration CHUNK_TIME = Duration.ofSeconds(10);

  private final Inbox chunks;

  /** Apart from the chunks, since a late confirmation is answered with "no responders". */
  private final Inbox confirmations;

  private ByteArrayInputStream chunk = new ByteArrayInputStream(new byte[0]);

  SnapshotChunks(Client client) {
    confirmations = client.inbox();
    chunks = client.deliveries();
  }

  /** The body of the request that starts it. */
  Map<String, Object> request() {
    return Map.of("deliver_subject", chunks.subject(0), "window_size", WINDOW);
  }

  @Override
  public int read() throws IOException {
    return current().read();
  }

  @Override
  public int read(byte[] into, int at, int length) throws IOException {
    return current().read(into, at, length);
  }

  private InputStream current() throws IOException {
    if (chunk.available() == 0) {
      Reply next;
      try {
        next = chunks.take(CHUNK_TIME);
      } catch (UnavailableException e) {
        throw new IOException("it does not arrive", e);
      }
      int length = next.content().length - next.headerLength();
      if (length == 0) {
        throw new EOFException(("it ends too early " + next.status()).strip());
      }
      if (!next.replyTo().isEmpty()) {
        confirmations.send(new String(next.replyTo().getBytes(ISO_8859_1), UTF_8), 0, "");
      }
      chunk = new ByteArrayInputStream(next.content(), next.headerLength(), length);
    }
    return chunk;
  }

  @Override
  public void close() {
    chunks.close();
    confirmations.close();
  }
}
