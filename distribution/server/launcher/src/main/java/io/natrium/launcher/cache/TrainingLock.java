package io.natrium.launcher.cache;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The folder that the start script holds during a training, with a file that is named after its
 * process. All caches of a directory share it, so one training runs at a time. Thread: any.
 */
record TrainingLock(Path folder) {
  /** The process may be in another container, so a lock without a visible one lasts this long. */
  private static final Duration UNOWNED_LIFE = Duration.ofMinutes(3);

  private static final Duration POLL = Duration.ofMillis(500);

  static TrainingLock beside(Path archive) {
    return new TrainingLock(archive.resolveSibling("training.lock"));
  }

  /** Whether a training runs. Removes the lock of one that was killed. */
  boolean isHeld() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      List<Path> owners = files.toList();
      Instant taken = Files.getLastModifiedTime(folder).toInstant();
      if (Duration.between(taken, Instant.now()).abs().compareTo(UNOWNED_LIFE) <= 0
          || owners.stream().anyMatch(TrainingLock::isRunning)) {
        return true;
      }
      for (Path owner : owners) {
        Files.delete(owner);
      }
      Files.delete(folder);
      return false;
    } catch (NoSuchFileException released) {
      return false;
    }
  }

  /** Another program may have the process ID by now. */
  private static boolean isRunning(Path owner) {
    String name = owner.getFileName().toString();
    return name.matches("\\d{1,10}")
        && ProcessHandle.of(Long.parseLong(name))
            .flatMap(process -> process.info().commandLine())
            .filter(line -> line.contains("bin/nats-server"))
            .isPresent();
  }

  /** Blocks for as long as it is held. */
  void await() throws IOException {
    try {
      while (isHeld()) {
        Thread.sleep(POLL.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + folder);
    }
  }
}
