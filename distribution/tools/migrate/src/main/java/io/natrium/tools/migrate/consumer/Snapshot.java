package io.natrium.tools.migrate.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.s2.S2InputStream;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/**
 * The consumers at the start of a stream's snapshot, in the format of nats-server 2.15.
 *
 * @param states by name, those that list open messages. A cluster of nats-server lists none
 * @param obstacle why a consumer with open messages is not among them
 */
record Snapshot(Map<String, ConsumerState> states, String obstacle) {
  static final Snapshot NONE = without("the origin does not say which");

  private static final String MAGIC = "NATSARC1";
  private static final String FOLDER = "consumers/";
  private static final int MAX_ENTRY = 64 << 20;
  private static final int MAX_ATTEMPTS = 2;

  private static Snapshot without(String obstacle) {
    return new Snapshot(Map.of(), obstacle);
  }

  /** Reads a snapshot up to its first message. */
  static Snapshot of(JetStream origin, StreamInfo stream) {
    if (!mayListMessages(origin.serverInfo(), stream)) {
      return NONE;
    }
    Retry retry = origin.retry();
    int failures = 0;
    while (true) {
      try (SnapshotChunks chunks = new SnapshotChunks(origin.client())) {
        origin.attempt("STREAM.SNAPSHOT." + stream.name(), chunks.request(), retry.answerTime());
        return read(new S2InputStream(chunks));
      } catch (RejectedException e) {
        return without(e.reason());
      } catch (UnavailableException e) {
        // An account may export its API without this request.
        if (!origin.isLocal() && ++failures == MAX_ATTEMPTS) {
          return without(e.reason());
        }
        retry.after(e);
      } catch (IOException | JsonException | NumberFormatException e) {
        if (++failures == MAX_ATTEMPTS) {
          return without("the stream's snapshot cannot be read (" + e.getMessage() + ')');
        }
      }
    }
  }

  /** Before 2.15, the consumers follow all messages. */
  private static boolean mayListMessages(JsonObject server, StreamInfo stream) {
    String version =
        stream.json().object("config").object("metadata").text("_nats.ver", server.text("version"));
    return !version.matches("2\\.(\\d|1[0-4])\\..*")
        && (server.has("natrium") || !stream.json().object("cluster").has("replicas"));
  }

  private static Snapshot read(InputStream in) throws IOException {
    if (!MAGIC.equals(text(in, MAGIC.length()))) {
      return NONE;
    }
    Map<String, ConsumerState> states = new HashMap<>();
    for (long left = Entry.read(in).json().number("consumer_count"); left > 0; left--) {
      Entry entry = Entry.read(in);
      ConsumerState state = ConsumerState.of(entry.json().object("state"), entry.time());
      if (entry.name().startsWith(FOLDER) && !state.open().isEmpty()) {
        states.put(entry.name().substring(FOLDER.length()), state);
      }
    }
    return new Snapshot(states, NONE.obstacle());
  }

  private record Entry(String name, long time, JsonObject json) {
    static Entry read(InputStream in) throws IOException {
      long nameLength = varint(in);
      long zigzag = varint(in);
      long sequence = varint(in);
      long headerLength = varint(in);
      long length = varint(in);
      if (sequence != 0 || headerLength != 0) {
        throw new IOException("a consumer is missing");
      }
      return new Entry(
          text(in, nameLength), (zigzag >>> 1) ^ -(zigzag & 1), JsonObject.read(text(in, length)));
    }
  }

  private static String text(InputStream in, long length) throws IOException {
    if (length < 0 || length > MAX_ENTRY) {
      throw new IOException("a consumer is too large");
    }
    return new String(in.readNBytes((int) length), UTF_8);
  }

  private static long varint(InputStream in) throws IOException {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int next = in.read();
      number |= (next & 0x7FL) << shift;
      if ((next & 0x80) == 0) {
        return number;
      }
    }
    throw new IOException("it is damaged");
  }
}
