package io.natrium.jetstream.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MessageIdsTest {

  private MessageIds ids = new MessageIds();

  private long find(String id) {
    byte[] bytes = ("--" + id).getBytes(UTF_8);
    return ids.find(bytes, 2, bytes.length - 2);
  }

  private void add(String id, long sequence, long time) {
    byte[] bytes = id.getBytes(UTF_8);
    ids.add(bytes, 0, bytes.length, sequence, time);
  }

  @Test
  void shouldKnowTheIdsOfAWindowAlsoAfterARestart() {
    Random random = new Random(5);
    Map<String, Long> model = new HashMap<>();
    Map<String, Long> times = new HashMap<>();
    long time = 1_000_000;
    for (long sequence = 1; sequence < 50_000; sequence++) {
      time += random.nextInt(3);
      long oldest = time - 4_000 + (sequence > 25_000 ? 3_900 : 0);
      ids.forgetBefore(oldest);
      String id = "message-" + random.nextInt(8_000);
      if (times.getOrDefault(id, 0L) < oldest) {
        assertEquals(0, find(id));
        add(id, sequence, time);
        model.put(id, sequence);
        times.put(id, time);
      } else {
        assertEquals(model.get(id), find(id));
      }
    }
    byte[] written = ids.write();
    ids = new MessageIds();
    ids.read(written);
    long oldest = ids.oldest();
    model.forEach((id, sequence) -> assertEquals(times.get(id) < oldest ? 0 : sequence, find(id)));
  }

  @Test
  void shouldForgetIdsOfMessagesThatWereNotStored() {
    for (int i = 1; i <= 100; i++) {
      add("a" + i, i, i);
    }
    ids.forgetBehind(60);
    assertEquals(60, ids.count());
    assertEquals(60, find("a60"));
    assertEquals(0, find("a61"));
  }
}
