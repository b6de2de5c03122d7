package io.natrium.shared.log.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.journal.StoreGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class StoreOwnerTest {
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final Duration LONG = Duration.ofMinutes(1);

  private final StoreGuard guard = new StoreGuard();
  private final ExecutorService remote = Executors.newSingleThreadExecutor();

  @TempDir private Path store;
  @TempDir private Path copy;
  private Path file;
  private StoreOwner owner;

  @BeforeEach
  void claim() {
    file = store.resolve("OWNER");
    owner = new StoreOwner(store);
    owner.claim();
  }

  @AfterEach
  void stop() throws InterruptedException {
    remote.shutdown();
    assertTrue(remote.awaitTermination(1, TimeUnit.MINUTES));
  }

  /** Replaces the ID, the start and the scope of the process in the file. */
  private void name(String id, String start, String scope) throws IOException {
    String rest = Files.readString(file).split(" ", 5)[4];
    Files.writeString(file, String.join(" ", "!", id, start, scope, rest));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void keepsTheStoreForAProcessAsLongAsItRuns() throws Exception {
    Process other = new ProcessBuilder("cat").start();
    try {
      String id = Long.toString(other.pid());
      String start = Files.readString(Path.of("/proc", id, "stat")).split(" ")[21];
      String scope = ProcessIdentity.own().scope();
      name(id, "1", scope);
      assertTrue(StoreOwner.isFree(store, LONG), "a later process has got the ID");

      name(id, start, scope);
      assertTrue(StoreOwner.isTaken(store));
      assertFalse(StoreOwner.isFree(store, SHORT), "even if it is frozen");
      Files.copy(file, copy.resolve("OWNER"));
      assertTrue(StoreOwner.isFree(copy, LONG));
    } finally {
      other.destroyForcibly().waitFor();
    }
    assertFalse(StoreOwner.isTaken(store));
    assertTrue(StoreOwner.isFree(store, LONG));
  }

  @Test
  void refusesEveryShardWhileAServerInAnotherContainerAnswers() throws IOException {
    name("1", "5", "elsewhere");
    remote.submit(
        () -> {
          while (!remote.isShutdown()) {
            Files.write(file, new byte[] {'!'}, StandardOpenOption.WRITE);
            LockSupport.parkNanos(1_000_000);
          }
          return file;
        });
    for (Path shard : new Path[] {store, StoreShards.of(store, 1)}) {
      IOException refusal = assertThrows(IOException.class, () -> new StoreDirectory(shard));
      assertTrue(refusal.getMessage().endsWith("is in use by another process"));
    }
  }

  @Test
  void takesOverFromASilentServerWhichThenStops() throws IOException {
    name("1", "5", "elsewhere");
    assertTrue(StoreOwner.isFree(store, SHORT));
    assertFalse(Files.exists(file), "so that the next shard does not wait again");

    owner.confirm(guard);
    assertTrue(guard.loss().orElseThrow().contains("OWNER"));
  }

  @Test
  void answersAQuestion() throws IOException {
    String line = Files.readString(file);
    Files.writeString(file, "?" + line.substring(1));
    owner.confirm(guard);
    assertEquals(line, Files.readString(file));
    assertEquals(Optional.empty(), guard.loss());

    owner.close();
    assertFalse(Files.exists(file));
  }

  @Test
  void leavesTheFileOfASuccessor() throws IOException {
    name("1", "5", "elsewhere");
    owner.close();
    assertTrue(Files.exists(file));
  }

  @Test
  void ignoresWhatAPowerLossHasLeft() throws IOException {
    Files.write(file, new byte[80]);
    assertTrue(StoreOwner.isFree(store, LONG));
  }
}
