package io.natrium.kernel.server.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server without JetStream slows an upload down to the PubAcks of a stream elsewhere. */
@Tag("slow")
class UploadWindowTest {
  private static final int CHUNKS = 600;
  private static final int SIZE = 128 << 10;

  /** The largest window, and a few reads beyond it. */
  private static final int MOST_IN_FLIGHT = (16 << 20) / SIZE + 8;

  @Test
  void keepsFewChunksInFlight() throws Exception {
    try (EmbeddedServer server = EmbeddedServer.start("");
        RawClient stream = RawClient.login(server.server(), "", "");
        RawClient uploader = RawClient.login(server.server(), "", "")) {
      stream.subscribe("$O.B.>", "1");
      stream.flush();
      FutureTask<Void> upload = new FutureTask<>(() -> upload(uploader));
      new Thread(upload).start();
      Queue<String> unanswered = new ArrayDeque<>();
      for (int received = 0; received < CHUNKS; ) {
        unanswered.add(stream.message().reply());
        received++;
        // It answers only when several round trips have brought nothing.
        for (int quiet = 0; quiet < 20; quiet++) {
          for (var chunk : stream.flush()) {
            unanswered.add(chunk.reply());
            received++;
            quiet = 0;
          }
        }
        assertTrue(unanswered.size() <= MOST_IN_FLIGHT, unanswered.size() + " are in flight");
        while (!unanswered.isEmpty()) {
          stream.publish(unanswered.remove(), "ack");
        }
      }
      upload.get();
      for (int i = 0; i < CHUNKS; i++) {
        assertEquals("acks." + i, uploader.message().subject());
      }
    }
  }

  private static Void upload(RawClient uploader) throws IOException {
    uploader.subscribe("acks.*", "1");
    String payload = "x".repeat(SIZE);
    for (int i = 0; i < CHUNKS; i++) {
      uploader.send("PUB $O.B.C.n acks." + i + ' ' + SIZE + "\r\n" + payload + "\r\n");
    }
    return null;
  }
}
