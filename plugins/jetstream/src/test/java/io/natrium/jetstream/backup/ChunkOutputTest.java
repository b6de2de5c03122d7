package io.natrium.jetstream.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.session.InternalClient;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backup suits a slow link. */
@Timeout(60)
class ChunkOutputTest {

  private static final int TOTAL = 4 << 20;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  @ParameterizedTest
  @CsvSource({"131072,0,2", "131072,1,1", "1024,0,256", "1024,4500,4", "1048576,0,1"})
  void shouldSendLittleUntilTheLinkIsKnown(int chunkSize, int windowSize, int first)
      throws Exception {
    try (NatsServer server = NatsServer.builder().configText("").withoutListener().build().start();
        InternalClient client = server.client("$G")) {
      BlockingQueue<String> replies = new LinkedBlockingQueue<>();
      client.subscribe("to", null, chunk -> replies.add(chunk.reply()));
      ChunkOutput out = new ChunkOutput(client, "to", "answers", chunkSize, windowSize);
      FutureTask<Boolean> written =
          new FutureTask<>(
              () -> {
                out.write(new byte[TOTAL]);
                return true;
              });
      Thread sender = new Thread(written);
      sender.start();
      while (sender.isAlive()
          && (replies.isEmpty() || sender.getState() != Thread.State.TIMED_WAITING)) {
        Thread.sleep(1);
      }
      assertEquals(first, replies.size());
      for (int i = 0; i < TOTAL / chunkSize; i++) {
        client.publish(replies.take(), new byte[0]);
      }
      assertTrue(written.get());
    }
  }

  @Test
  void shouldWaitForAChunkToCrossOnlyWhileItsClientIsConnected() {
    assertFalse(ChunkPatience.isOver(35 * SECOND, 1 << 20, true));
    assertTrue(ChunkPatience.isOver(6 * SECOND, 1 << 20, false));
    assertTrue(ChunkPatience.isOver(6 * SECOND, 1 << 10, true));
  }
}
