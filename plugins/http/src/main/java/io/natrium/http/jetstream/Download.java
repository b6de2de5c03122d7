package io.natrium.http.jetstream;

import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Response;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.session.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the chunks of an object. The last one waits for the digest, so that a damaged object never
 * arrives whole, not in ranges either: the chunks before a range are read too. Owner: the request's
 * loop.
 */
public final class Download {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ObjectInfo info;
  private final Exchange exchange;
  private final StreamReader reader;
  private final ByteRange range;
  private final Runnable begin;
  private final MessageDigest digest = ObjectInfo.newDigest();
  private long size;
  private long chunksLeft;
  private long lastWritten = System.nanoTime();

  /**
   * The task begins the response. It runs at the first chunk, when it is clear that the user may
   * read.
   */
  public Download(BucketObject.Found found, ByteRange range, Runnable begin) {
    StreamClient stream = found.place().stream();
    info = found.info();
    exchange = stream.caller().exchange();
    reader =
        new StreamReader(
            stream, found.place().chunkSubject(info.nuid()), StreamReader.Start.at(1), 0);
    this.range = range;
    this.begin = begin;
  }

  public CompletableFuture<Void> run() {
    return Stages.andFinally(
        reader
            .open()
            .thenCompose(
                pending -> {
                  if (pending < info.json().number("chunks")) {
                    throw incomplete();
                  }
                  chunksLeft = pending;
                  return Stages.repeat(
                      exchange.loop(), () -> reader.next().thenCompose(this::write));
                }),
        reader::close);
  }

  private static Problem incomplete() {
    return new Problem(409, "chunks of the object are gone; it may have been replaced just now");
  }

  private CompletableFuture<Boolean> write(List<Stored> chunks) {
    chunksLeft -= chunks.size();
    // A range that ends early has no digest to reveal a chunk that was skipped.
    if (range.end() < info.size()
        && reader.consumer().filter(source -> source.pending() < chunksLeft).isPresent()) {
      throw incomplete();
    }
    ByteBuf bytes =
        Unpooled.wrappedUnmodifiableBuffer(
            chunks.stream()
                .map(chunk -> Response.payloadOf(chunk.message()))
                .toArray(ByteBuf[]::new));
    if (bytes.capacity() == 0) {
      if (exchange.reservation().bytes() > 0) {
        lastWritten = System.nanoTime(); // it has waited for its turn, not for the chunk
      } else if (System.nanoTime() - lastWritten > MAX_WAIT_NANOS) {
        throw incomplete();
      }
      return CompletableFuture.completedFuture(true);
    }
    for (Stored chunk : chunks) {
      Message each = chunk.message();
      digest.update(each.buffer(), each.payloadOffset(), each.payloadLength());
    }
    long offset = size;
    size += bytes.capacity();
    if (size > info.size() || (size == info.size() && !info.hasDigest(digest))) {
      throw new Problem(502, "the chunks do not match the object's size and digest");
    }
    lastWritten = System.nanoTime();
    if (size <= range.start()) {
      return CompletableFuture.completedFuture(true);
    }
    int from = (int) Math.max(0, range.start() - offset);
    int to = (int) (Math.min(size, range.end()) - offset);
    if (!exchange.response().hasBegun()) {
      begin.run();
    }
    return exchange
        .response()
        .write(bytes.slice(from, to - from))
        .thenApply(
            sent -> {
              lastWritten = System.nanoTime();
              return size < range.end();
            });
  }
}
