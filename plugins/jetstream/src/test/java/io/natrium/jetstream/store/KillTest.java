package io.natrium.jetstream.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a process that writes, at random moments, and looks for every message that it acknowledged.
 */
class KillTest {

  private static final int ROUNDS = Integer.getInteger("natrium.kill.rounds", 3);

  private final Random random = new Random();

  @TempDir private Path directory;

  /** Runs the process for a while; the result is the last sequence that it told. */
  private long runAndKill() throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-Xshare:auto",
                "-cp",
                System.getProperty("java.class.path"),
                KilledStore.class.getName(),
                directory.toString(),
                FileJournals.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    long last = 0;
    try (BufferedReader told = process.inputReader()) {
      int lines = 1 + random.nextInt(500);
      for (int i = 0; i < lines; i++) {
        last = Long.parseLong(told.readLine());
      }
      process.toHandle().destroyForcibly(); // that of the process would close its output
      for (String line = told.readLine(); line != null; line = told.readLine()) {
        last = line.isEmpty() ? last : Math.max(last, Long.parseLong(line));
      }
    }
    process.waitFor();
    return last;
  }

  @Test
  void losesNothingThatWasAcknowledged() throws Exception {
    kill(ROUNDS);
  }

  @Test
  @Tag("long")
  void losesNothingInAHundredRounds() throws Exception {
    kill(100);
  }

  private void kill(int rounds) throws Exception {
    for (int round = 0; round < rounds; round++) {
      final long acknowledged = runAndKill();
      ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);
      ModelStreams streams = new ModelStreams();
      try (JournalLog log =
          new JournalLog(
              directory,
              new FileJournals(),
              new JournalLog.Settings(256 << 10, 0),
              new OwnerThread(),
              workers)) {
        streams.log = log;
        log.recover(streams);
        ModelStreams.Stream stream = streams.streams.get(1L);
        assertTrue(stream.last >= acknowledged, () -> stream.last + " < " + acknowledged);
        assertEquals(0, streams.losses);
        assertEquals(Math.min(KilledStore.LIMIT, stream.last), stream.positions.size());
        assertEquals(stream.last, stream.positions.lastKey());
        streams.verify();
      }
      workers.shutdownNow();
    }
  }
}
