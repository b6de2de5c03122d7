package io.natrium.jetstream.options;

import io.natrium.jetstream.heap.CappedHeap;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * The options in force, with the limits of the machine where the configuration has none (STO-01):
 * half of the heap, and three quarters of the disk space that is free or in the store. Thread: any.
 */
public final class MachineLimits implements Supplier<JetStreamOptions> {

  private final Supplier<JetStreamOptions> configured;
  private final long memory;
  private final long storage;

  /**
   * Measures the disk. Blocks.
   *
   * @param directory of the store, which need not exist
   */
  public MachineLimits(Supplier<JetStreamOptions> configured, Path directory, long heap) {
    memory = CappedHeap.MEMORY_STREAMS.of(heap);
    this.configured = configured;
    long volume = volume(directory);
    // A disk that is full now may have room later, and some do not tell.
    storage = volume == 0 ? -1 : volume / 4 * 3;
  }

  /** Bytes that are free on the disk or in a store; 0 if none are free. Blocks. */
  public static long volume(Path directory) {
    File present = directory.toAbsolutePath().toFile();
    while (!present.exists() && present.getParentFile() != null) {
      present = present.getParentFile();
    }
    long free = present.getUsableSpace();
    return free == 0 ? 0 : free + size(directory.toFile());
  }

  private static long size(File file) {
    File[] within = file.listFiles();
    return within == null
        ? file.length()
        : Arrays.stream(within).mapToLong(MachineLimits::size).sum();
  }

  @Override
  public JetStreamOptions get() {
    JetStreamOptions options = configured.get();
    return options.with(options.limits().orElse(memory, storage));
  }
}
