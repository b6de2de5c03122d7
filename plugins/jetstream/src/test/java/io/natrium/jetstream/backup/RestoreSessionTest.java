package io.natrium.jetstream.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A restore takes no more than it has room for, and harms no other stream. */
class RestoreSessionTest {

  private final NatsServer server =
      NatsServer.builder().configText("").withoutListener().build().start();
  private final InternalClient client = server.client("$G");
  private final HeapMeter room = CountedHeap.RESTORES.meter(MemoryBudget.of(80));

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  @Test
  void shouldCutOffWhoSendsMoreThanCanWait() throws IOException {
    Message chunk = Message.of("to", "r", null, new byte[4]);
    try (ChunkInput input = new ChunkInput(client, "to", room)) {
      client.publish(chunk);
      client.publish(chunk);
      assertEquals(0, room.free());
      assertArrayEquals(new byte[4], input.readNBytes(4));
      assertEquals(5, room.free());
      client.publish(chunk);
      client.publish(chunk);
      assertThrows(IOException.class, input::read);
    }
    assertEquals(10, room.free());
  }

  @Test
  void shouldNotDeleteAStreamThatItHasNotMade() {
    List<Throwable> problems = new ArrayList<>();
    Throwable taken = ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.exception();
    new RestoreSession(client, "to", room, null)
        .run(
            () -> {
              throw new CompletionException(taken);
            },
            () -> fail("the stream of somebody else is deleted"),
            () -> null,
            (info, problem) -> {
              problems.add(problem);
              return new byte[0];
            });
    assertEquals(List.of(taken), problems);
  }
}
