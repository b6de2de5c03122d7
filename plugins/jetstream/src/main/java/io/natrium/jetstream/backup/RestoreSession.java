package io.natrium.jetstream.backup;

import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.InternalClient;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** A client that sends a backup, from its first chunk to the answer to the last. */
public final class RestoreSession {

  private final ChunkInput chunks;
  private final StreamRestore restore;

  /**
   * Begins to take chunks on a subject.
   *
   * @param room bytes that may wait in all sessions
   */
  public RestoreSession(
      InternalClient client, String subject, HeapMeter room, StreamRestore restore) {
    this.chunks = new ChunkInput(client, subject, room);
    this.restore = restore;
  }

  /** Bytes that the client has sent. */
  public long received() {
    return chunks.received();
  }

  /**
   * Restores. Blocks.
   *
   * @param begin waits until the stream is created
   * @param undo deletes it again if it cannot be restored
   * @param end opens it to publishers
   * @param answer makes what the client is told: one of its parameters is null
   */
  public void run(
      Runnable begin,
      Runnable undo,
      Supplier<StreamInfo> end,
      BiFunction<StreamInfo, Throwable, byte[]> answer) {
    byte[] result;
    try {
      begin.run();
      result = answer.apply(store(undo, end), null);
    } catch (CompletionException e) {
      result = answer.apply(null, e.getCause());
    } catch (IOException | RuntimeException | Error e) {
      result = answer.apply(null, e);
    }
    chunks.finish(result);
  }

  private StreamInfo store(Runnable undo, Supplier<StreamInfo> end) throws IOException {
    boolean isStored = false;
    try {
      restore.run(chunks, chunks::keepAlive);
      chunks.drain();
      StreamInfo info = end.get();
      isStored = true;
      return info;
    } finally {
      if (!isStored) {
        undo.run();
      }
    }
  }
}
