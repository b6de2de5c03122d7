package io.natrium.shared.log.files;

import io.natrium.spi.store.FileIdentity;
import io.natrium.spi.store.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Space that is kept for a full disk. What frees space has to be written first: the removal of a
 * message, and the checkpoint after which its segment can go. Thread: any.
 */
public final class Reserve {

  /** Who asks for space. Each leaves some for those who free more. */
  public enum Claim {
    /** Records such as acknowledgements. */
    STATE(3),
    /** Records that remove messages. */
    REMOVAL(2),
    COMPACTION(1),
    CHECKPOINT(0);

    private final int quartersLeft;

    Claim(int quartersLeft) {
      this.quartersLeft = quartersLeft;
    }
  }

  private static final int SLICE = 256 << 10;

  private final Path file;
  private final FileIdentity directory;
  private final long size;
  private volatile long held;

  Reserve(Path file, long size) throws IOException {
    this.file = file;
    directory = FileIdentity.of(file.resolveSibling(".").normalize());
    this.size = size;
    held = Files.exists(file) ? Files.size(file) : 0;
  }

  /** Gives space away; false if there is none left for the claim. */
  public synchronized boolean release(Claim claim) throws IOException {
    return shrinkTo(size / 4 * claim.quartersLeft);
  }

  /** Frees what a log with larger segments has left, because the disk budget does not count it. */
  synchronized void dropSurplus() throws IOException {
    shrinkTo(size);
  }

  private boolean shrinkTo(long left) throws IOException {
    if (held <= left || !Files.exists(file) || !directory.isInPlace()) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(left);
      channel.force(true); // some file systems free the blocks only then
    }
    held = left;
    return true;
  }

  public long size() {
    return size;
  }

  public boolean isWhole() {
    return held >= size;
  }

  /** Whether the disk has room for what the reserve lacks, and for some messages. */
  public boolean hasRoom() {
    return hasRoomFor(0);
  }

  /** Whether it has room for more bytes beside that. */
  public boolean hasRoomFor(long bytes) {
    File disk = file.getParent().toFile();
    return disk.getTotalSpace() == 0 || disk.getUsableSpace() >= size - held + size / 4 + bytes;
  }

  /**
   * Whether the disk has less room than eight segments take, and less than an eighth of its size.
   */
  public boolean isLowOnSpace() {
    File disk = file.getParent().toFile();
    long usable = disk.getUsableSpace();
    return usable < 16 * size && usable < disk.getTotalSpace() / 8;
  }

  /** Takes the space that it lacks; false if the disk has too little. */
  public synchronized boolean take() throws IOException {
    if (!isWhole() && hasRoom()) {
      directory.require();
      try (FileChannel channel =
          PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        ByteBuffer zeros = ByteBuffer.allocate(SLICE);
        for (long at = held; at < size; held = at) {
          at += channel.write(zeros.clear().limit((int) Math.min(SLICE, size - at)), at);
        }
      }
    }
    return isWhole();
  }
}
