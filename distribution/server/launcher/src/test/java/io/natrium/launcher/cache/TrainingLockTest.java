package io.natrium.launcher.cache;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class TrainingLockTest {

  @TempDir Path folder;

  @Test
  void waitsWhileAnotherProcessMakesTheArchive() throws Exception {
    Path lock = Files.createDirectory(TrainingLock.beside(folder.resolve("a.jsa")).folder());
    FutureTask<Boolean> stillLocked =
        new FutureTask<>(
            () -> {
              TrainingLock.beside(folder.resolve("b.jsa")).await();
              return Files.exists(lock);
            });
    Thread waiting = new Thread(stillLocked);
    waiting.start();
    while (waiting.isAlive() && waiting.getState() != Thread.State.TIMED_WAITING) {
      Thread.yield();
    }
    assertFalse(stillLocked.isDone());

    Files.delete(lock);
    assertFalse(stillLocked.get());
  }

  @Test
  void doesNotWaitForAProcessThatIsGone() throws Exception {
    Path lock = Files.createDirectory(TrainingLock.beside(folder.resolve("a.jsa")).folder());
    Files.setLastModifiedTime(lock, FileTime.fromMillis(0));

    TrainingLock.beside(folder.resolve("b.jsa")).await();

    assertFalse(Files.exists(lock));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs /bin/sh")
  void lastsAsLongAsItsTraining() throws Exception {
    TrainingLock lock = TrainingLock.beside(folder.resolve("a.jsa"));
    Process training =
        new ProcessBuilder("/bin/sh", "-c", "read -r line", "bin/nats-server").start();
    try {
      Files.createFile(Files.createDirectory(lock.folder()).resolve(Long.toString(training.pid())));
      Files.setLastModifiedTime(lock.folder(), FileTime.fromMillis(0));
      assertTrue(lock.isHeld());
    } finally {
      training.destroyForcibly().waitFor();
    }

    assertFalse(lock.isHeld());
    assertFalse(Files.exists(lock.folder()));
  }
}
