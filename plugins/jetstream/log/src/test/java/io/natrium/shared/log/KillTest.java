package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.store.JournalProvider;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a process that writes, at random moments, and looks for every message that it acknowledged.
 */
@Tag("slow")
class KillTest {

  private static final int ROUNDS = Integer.getInteger("natrium.kill.rounds", 3);

  private final Random random = new Random();

  @TempDir private Path directory;

  /** The journal under test. Its class has a public constructor without arguments. */
  JournalProvider journals() {
    return new FileJournals();
  }

  /** Runs the process for a while; the result is the last sequence that it told. */
  private long runAndKill() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("--add-"))
        .forEach(command::add);
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-Xshare:auto",
            "-cp",
            System.getProperty("java.class.path"),
            KilledStore.class.getName(),
            directory.toString(),
            journals().getClass().getName()));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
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
              journals(),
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
