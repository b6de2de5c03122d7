package io.natrium.jetstream.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SubjectIndexTest {

  private final SubjectIndex index = new SubjectIndex();

  private int number(String subject) {
    byte[] bytes = ("x" + subject + "y").getBytes(UTF_8);
    return index.number(bytes, 1, bytes.length - 2);
  }

  private int find(String subject) {
    byte[] bytes = subject.getBytes(UTF_8);
    return index.find(bytes, 0, bytes.length);
  }

  @Test
  void shouldKnowTheMessagesOfEachSubjectWhileSubjectsComeAndGo() {
    Random random = new Random(3);
    Map<String, ArrayDeque<Long>> model = new HashMap<>();
    for (long sequence = 1; sequence < 60_000; sequence++) {
      String subject = "orders." + random.nextInt(5_000) + "a".repeat(random.nextInt(20));
      index.stored(number(subject), sequence);
      model.computeIfAbsent(subject, key -> new ArrayDeque<>()).add(sequence);
      if (sequence % 10 > 1) {
        String other = model.keySet().iterator().next();
        ArrayDeque<Long> messages = model.get(other);
        boolean stays = index.removed(find(other), messages.poll());
        assertEquals(!messages.isEmpty(), stays);
        if (!stays) {
          model.remove(other);
        }
      }
    }
    assertEquals(model.size(), index.size());
    model.forEach(
        (subject, messages) -> {
          int number = find(subject);
          assertArrayEquals(subject.getBytes(UTF_8), index.subject(number));
          assertEquals(messages.size(), index.count(number));
          assertTrue(index.first(number) <= messages.getFirst());
          assertEquals(messages.getLast(), index.last(number));
        });
    assertTrue(index.end() < 20_000, "numbers are used again");
  }

  @Test
  void shouldKeepASubjectWhoseOnlyMessageIsInFlight() {
    int number = number("a");
    index.stored(number, 1);
    index.sent(number, 2);
    assertEquals(1, index.last(number));
    assertEquals(2, index.latest(number));
    assertFalse(index.removed(number, 1));
    assertEquals(number, find("a"));
    assertEquals(0, index.last(number));
    index.landed(number);
    index.tidy(number);
    assertEquals(SubjectIndex.NONE, find("a"));
  }

  @Test
  void shouldTellSubjectsThatCameLater() {
    int old = number("a");
    int age = index.age();
    assertFalse(index.isNewer(old, age));
    assertTrue(index.isNewer(number("b"), age));
    assertTrue(index.matches(old, "*".getBytes(UTF_8)));
  }
}
