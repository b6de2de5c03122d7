package io.natrium.jetstream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that remove more messages than one record may. */
class LongRemovalTest {

  @Test
  void shouldAnswerAfterTheLastBatchAndRecoverTheSameState(@TempDir Path directory) {
    try (StoreServer server = new StoreServer(directory).start("")) {
      server.api("STREAM.CREATE.S", "{'name':'S','subjects':['s.>']}");
      server.api("CONSUMER.CREATE.S.C", "{'stream_name':'S','config':{'durable_name':'C'}}");
      for (int i = 0; i < 20_000; i++) {
        String subject = "s." + i % 2 + "." + i % 100;
        if (i % 2000 == 1999) {
          server.ask(subject, "x");
        } else {
          server.client().publish(subject, new byte[1]);
        }
      }

      JsonObject purged = server.api("STREAM.PURGE.S", "{'filter':'s.0.*','keep':50}");
      assertEquals(9950, purged.number("purged"));
      assertEquals(10_050, server.api("CONSUMER.INFO.S.C", "").number("num_pending"));

      JsonObject updated =
          server.api("STREAM.UPDATE.S", "{'name':'S','subjects':['s.>'],'max_msgs_per_subject':2}");
      assertEquals(150, updated.object("state").number("messages"));
      assertEquals(150, server.api("CONSUMER.INFO.S.C", "").number("num_pending"));
      assertEquals(updated.object("state"), server.start("").state("S"));
    }
  }
}
