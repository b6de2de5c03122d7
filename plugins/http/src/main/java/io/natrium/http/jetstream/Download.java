package io.natrium.http.jetstream;

import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the chunks of an object. The last one waits for the digest, so that a damaged object never
 * arrives whole. Owner: the request's loop.
 */
public final class Download {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ObjectInfo info;
  private final Exchange exchange;
  private final StreamReader reader;
  private final Runnable begin;
  private final MessageDigest digest = ObjectInfo.newDigest();
  private long size;
  private long lastWritten = System.nanoTime();

  /**
   * The task begins the response. It runs at the first chunk, when it is clear that the user may
   * read.
   */
  public Download(BucketObject.Found found, Runnable begin) {
    StreamClient stream = found.place().stream();
    info = found.info();
    exchange = stream.caller().exchange();
    reader =
        new StreamReader(stream, found.place().chunkSubject(info.nuid()), StreamReader.Start.at(1));
    this.begin = begin;
  }

  public CompletableFuture<Void> run() {
    return reader.closeAfter(
        reader
            .open()
            .thenCompose(
                pending -> {
                  if (pending < info.json().number("chunks")) {
                    throw incomplete();
                  }
                  return Stages.repeat(
                      exchange.loop(), () -> reader.next().thenCompose(this::write));
                }));
  }

  private static Problem incomplete() {
    return new Problem(409, "chunks of the object are gone; it may have been replaced just now");
  }

  private CompletableFuture<Boolean> write(List<Stored> chunks) {
    ByteBuffer bytes =
        ByteBuffer.allocate(
            chunks.stream().mapToInt(chunk -> chunk.message().payloadLength()).sum());
    chunks.forEach(
        chunk ->
            bytes.put(
                chunk.message().buffer(),
                chunk.message().payloadOffset(),
                chunk.message().payloadLength()));
    if (bytes.capacity() == 0) {
      if (System.nanoTime() - lastWritten > MAX_WAIT_NANOS) {
        throw incomplete();
      }
      return CompletableFuture.completedFuture(true);
    }
    digest.update(bytes.array());
    size += bytes.capacity();
    if (size > info.size() || (size == info.size() && !info.hasDigest(digest))) {
      throw new Problem(502, "the chunks do not match the object's size and digest");
    }
    if (!exchange.response().hasBegun()) {
      begin.run();
    }
    return exchange
        .response()
        .write(bytes.array())
        .thenApply(
            sent -> {
              lastWritten = System.nanoTime();
              return size < info.size();
            });
  }
}
