package io.natrium.shared.log.loss;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.chunk.Bytes;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The names of the streams by number, in a file of their own, so that a report can name a stream
 * whose configuration is lost. Nothing else depends on them. Thread: any, but only one at a time
 * saves.
 */
public final class StreamNames {

  private enum State {
    SAVED,
    CHANGED
  }

  private final CheckedFile file;
  private final Map<Long, String> names = new TreeMap<>();
  private State state = State.SAVED;
  private boolean isSecret;

  StreamNames(Path shard) throws IOException {
    file = new CheckedFile(shard.resolve("NAMES"));
    Bytes from = file.read().orElse(new Bytes(new byte[1], 0));
    for (int left = from.getInt(); left > 0; left--) {
      long stream = from.get();
      int length = from.getInt();
      names.put(stream, new String(from.array(), from.position(), length, UTF_8));
      from.position(from.position() + length);
    }
  }

  /** Keeps no names from now on, because the store is encrypted. */
  synchronized void keepSecret() {
    isSecret = true;
    retain(stream -> false);
  }

  public synchronized void put(long stream, String name) {
    if (!isSecret && !name.equals(names.put(stream, name))) {
      state = State.CHANGED;
    }
  }

  public synchronized void retain(Predicate<Long> streams) {
    if (names.keySet().removeIf(stream -> !streams.test(stream))) {
      state = State.CHANGED;
    }
  }

  /** Empty if the store is encrypted, or the stream was too new to be noted. */
  public synchronized Optional<String> find(long stream) {
    return Optional.ofNullable(names.get(stream));
  }

  /** A stream, for people. */
  public synchronized String describe(long stream) {
    String name = names.get(stream);
    return name == null ? "stream number " + stream : "stream " + Quoted.of(name);
  }

  /** Blocks if there are changes. After a failure, the next change is the next try. */
  void save() throws IOException {
    Bytes to = new Bytes();
    synchronized (this) {
      if (state == State.SAVED) {
        return;
      }
      state = State.SAVED;
      to.put(names.size());
      for (Map.Entry<Long, String> each : names.entrySet()) {
        byte[] name = each.getValue().getBytes(UTF_8);
        to.put(each.getKey()).put(name.length).put(name, 0, name.length);
      }
    }
    file.write(to);
  }
}
