package io.natrium.launcher.cache;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ClassCacheTest {

  @TempDir Path folder;

  @Test
  void waitsWhileAnotherProcessMakesTheArchive() throws Exception {
    Path lock = Files.createDirectory(ClassCache.lockOf(folder.resolve("a.jsa")));
    FutureTask<Boolean> stillLocked =
        new FutureTask<>(
            () -> {
              ClassCache.awaitUnlocked(lock);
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
    Path lock = Files.createDirectory(ClassCache.lockOf(folder.resolve("a.jsa")));
    Files.setLastModifiedTime(lock, FileTime.fromMillis(0));

    ClassCache.awaitUnlocked(lock);

    assertFalse(Files.exists(lock));
  }
}
