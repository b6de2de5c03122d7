package io.natrium.tcp.netty;

import io.netty.channel.ChannelException;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps accepted connections from the last file descriptors of the process. The JDK opens native
 * libraries and data files on first use, and a class that fails to do so is broken until the JVM
 * ends. Linux always hands out the lowest free number, so the numbers tell how full the table is.
 * Owner: the accepting loop.
 */
final class DescriptorLimit {
  static final int RESERVED = 48;

  /** Health checks get in while clients wait, or an orchestrator would restart the server. */
  static final int RESERVED_FROM_MONITORING = 16;

  private static final Logger LOG = LoggerFactory.getLogger(DescriptorLimit.class);
  private static final String OPEN_FILES = "Max open files";

  /** The limit can change, so it is read again whenever the numbers have risen by so much. */
  private static final int STEP = 16;

  private final int reserved;
  private final IntSupplier currentLimit;
  private final IntSupplier lowestFree;
  private int limit = Integer.MAX_VALUE;
  private int nextRead;

  /** Makes the limit of a listener, such as "tcp" or "https". */
  DescriptorLimit(String scheme) {
    this(
        scheme.startsWith("http") ? RESERVED_FROM_MONITORING : RESERVED,
        DescriptorLimit::readLimit,
        DescriptorLimit::findLowestFree);
  }

  DescriptorLimit(int reserved, IntSupplier currentLimit, IntSupplier lowestFree) {
    this.reserved = reserved;
    this.currentLimit = currentLimit;
    this.lowestFree = lowestFree;
  }

  /** Whether the connection behind the one with this descriptor would get a reserved one. */
  boolean isReachedAfter(int descriptor) {
    if (descriptor >= nextRead) {
      nextRead = descriptor + STEP;
      limit = currentLimit.getAsInt();
    }
    return nextRead >= limit - reserved && isReached();
  }

  /** Whether the next connection would get a reserved descriptor. */
  boolean isReached() {
    limit = currentLimit.getAsInt();
    return lowestFree.getAsInt() >= limit - reserved;
  }

  /** Without a known limit nothing is reserved. */
  private static int readLimit() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
        if (line.startsWith(OPEN_FILES)) {
          return Integer.parseInt(line.substring(OPEN_FILES.length()).strip().split(" ", 2)[0]);
        }
      }
    } catch (IOException | NumberFormatException e) {
      LOG.debug("The limit of file descriptors is not known: {}", e.toString());
    }
    return Integer.MAX_VALUE;
  }

  private static int findLowestFree() {
    try {
      Socket probe = Socket.newSocketStream();
      probe.close();
      return probe.intValue();
    } catch (ChannelException | IOException e) {
      LOG.debug("No file descriptor is free: {}", e.toString());
      return Integer.MAX_VALUE;
    }
  }
}
