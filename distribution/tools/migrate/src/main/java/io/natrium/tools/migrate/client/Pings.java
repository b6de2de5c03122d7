package io.natrium.tools.migrate.client;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The pings of a connection that have no answer yet. They lie between its messages, so their
 * answers show how fast those arrive. Times are in ns. Thread: any.
 */
final class Pings {
  private static final long MAX_SILENCE = TimeUnit.SECONDS.toNanos(12);
  private static final int SPACING = 32 << 10;

  /** 64 kbit/s, which is assumed until the link is measured. */
  private static final double MAX_NANOS_PER_BYTE = 125_000;

  /** By how much the link may become slower at once. */
  private static final int MARGIN = 4;

  /** A ping behind so many bytes since the one before. */
  private record Ping(long bytes, long at, CompletableFuture<Void> answered) {}

  private final Queue<Ping> open = new ArrayDeque<>();
  private long bytes;
  private long lastAnswer;
  private double nanosPerByte;

  Pings(long now) {
    lastAnswer = now;
  }

  /** Counts a message; true if a ping should follow it. */
  synchronized boolean count(int size) {
    bytes += size;
    return bytes >= SPACING;
  }

  /** Notes a ping. The result completes with its answer. */
  synchronized CompletableFuture<Void> add(long now) {
    Ping ping = new Ping(bytes, now, new CompletableFuture<>());
    open.add(ping);
    bytes = 0;
    return ping.answered();
  }

  void onPong(long now) {
    removeOldest(now).complete(null);
  }

  private synchronized CompletableFuture<Void> removeOldest(long now) {
    Ping ping = open.poll();
    if (ping == null) {
      return new CompletableFuture<>();
    }
    if (ping.bytes() >= SPACING) {
      // Answers come in bursts, so a quick one counts for little.
      double took = Math.max(1, Math.min(now - ping.at(), now - lastAnswer));
      nanosPerByte = Math.max(took / ping.bytes(), nanosPerByte * 7 / 8);
    }
    lastAnswer = now;
    return ping.answered();
  }

  /** How long the server may be silent. It cannot answer while a message is on its way. */
  synchronized long patience() {
    double pace =
        nanosPerByte == 0
            ? MAX_NANOS_PER_BYTE
            : Math.min(MAX_NANOS_PER_BYTE, MARGIN * nanosPerByte);
    long ahead = open.isEmpty() || open.element().bytes() < SPACING ? 0 : open.element().bytes();
    return MAX_SILENCE + (long) (ahead * pace);
  }
}
