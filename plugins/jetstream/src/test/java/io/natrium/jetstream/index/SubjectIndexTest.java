package io.natrium.jetstream.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.subject.Subjects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(ints = {60_000, 105_000})
  void shouldReserveAboutAsMuchAsItWouldGrowToAndGrowBeyondIt(int count) {
    SubjectIndex grown = new SubjectIndex();
    index.reserve(count);
    for (int i = 0; i < 2 * count; i++) {
      byte[] text = ("k." + i).getBytes(UTF_8);
      assertEquals(grown.number(text, 0, text.length), index.number(text, 0, text.length));
      if (i == count) {
        assertTrue(index.memory() < grown.memory() + 2L * count, index.memory() + " bytes");
        index.reserve(count);
      }
    }
    for (int i = 0; i < 2 * count; i++) {
      assertEquals(i, find("k." + i));
    }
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

  private List<String> matches(String pattern) {
    List<String> found = new ArrayList<>();
    index.forEach(
        new SubjectPattern(pattern.getBytes(UTF_8)),
        number -> found.add(new String(index.subject(number), UTF_8)));
    Collections.sort(found);
    return found;
  }

  private static String tokens(Random random, String... rare) {
    StringBuilder subject = new StringBuilder();
    int count = random.nextInt(50) == 0 ? 15 + random.nextInt(4) : 1 + random.nextInt(4);
    for (int at = 0; at < count; at++) {
      boolean isRare = random.nextInt(count > 4 ? 12 : 3) == 0;
      String common = count > 4 || at == 0 ? "a" : "t" + random.nextInt(at == 1 ? 3 : 300);
      subject
          .append(at == 0 ? "" : ".")
          .append(isRare ? rare[random.nextInt(rare.length)] : common);
    }
    return subject.toString();
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 40_000})
  void shouldFindTheSubjectsOfAnyPatternWhileSubjectsComeAndGo(int size) {
    Random random = new Random(size);
    TreeSet<String> model = new TreeSet<>();
    for (int round = 0; round < 4; round++) {
      while (model.size() < size) {
        // First subjects that agree in most tokens, then all shapes.
        String subject =
            model.size() < size / 2 && round == 0
                ? "a.t1.t" + model.size()
                : tokens(random, "b", "", "*", "x".repeat(300));
        if (model.add(subject)) {
          index.stored(number(subject), 1);
        }
      }
      index.indexTokens();
      List<byte[]> texts = model.stream().map(each -> each.getBytes(UTF_8)).toList();
      for (int i = 0; i < (size < 1000 ? 200 : 20); i++) {
        String pattern = tokens(random, "*", "*", "*", "b") + (i % 3 == 0 ? ".>" : ".*");
        byte[] wanted = pattern.getBytes(UTF_8);
        assertEquals(
            texts.stream()
                .filter(each -> Subjects.matches(wanted, each, 0, each.length))
                .map(each -> new String(each, UTF_8))
                .toList(),
            matches(pattern),
            pattern);
      }
      for (String subject : List.copyOf(model)) {
        if (random.nextInt(round == 2 ? 2 : 10) == 0 && model.remove(subject)) {
          index.removed(find(subject), 1);
        }
      }
    }
  }

  @Test
  void shouldVisitFewSubjectsForAWildcardAtAnyPositionAndTakeLittleHeap() {
    int keys = 5 << 14;
    for (int i = 0; i < keys; i++) {
      index.stored(number("$KV.B.user." + (10_000_000 + i / 10) + ".field" + i % 10), i + 1);
    }
    while (index.isIndexingDue()) {
      index.indexTokens();
    }

    for (String pattern :
        List.of("$KV.B.user.10000777.*", "*.*.*.10000777.>", "*.B.*.10000777.*")) {
      assertEquals(10, matches(pattern).size());
      assertTrue(index.cost(new SubjectPattern(pattern.getBytes(UTF_8))) < 200, pattern);
    }
    assertEquals(keys / 10, matches("$KV.B.user.*.field3").size());
    assertEquals(keys, matches("$KV.>").size());
    assertTrue(index.memory() < 36L * keys, "bytes " + index.memory() / keys);
  }

  @Test
  void shouldKeepLongSubjects() {
    for (int i = 0; i < 600; i++) {
      index.stored(number(i + "y".repeat(i % 7 == 0 ? 70_000 : 1000 + i)), i + 1);
      if (i % 3 == 0) {
        index.removed(number(i + "y".repeat(i % 7 == 0 ? 70_000 : 1000 + i)), i + 1);
      }
    }
    for (int i = 0; i < 600; i++) {
      int number = find(i + "y".repeat(i % 7 == 0 ? 70_000 : 1000 + i));
      assertEquals(i % 3 == 0 ? 0 : i + 1, number == SubjectIndex.NONE ? 0 : index.last(number));
    }
  }

  @Test
  void shouldKeepTheNumbersOfSubjectsInFlightWhenAllOthersAreForgotten() {
    for (int i = 0; i < 20_000; i++) {
      index.stored(number("s." + i), i + 1);
    }
    int flying = find("s.19000");
    index.sent(flying, 20_001);

    index.clear();

    assertEquals(List.of("s.19000"), matches("s.*"));
    assertEquals(List.of(flying, 0), List.of(find("s.19000"), index.count(flying)));
    assertEquals(20_001, index.latest(flying));
    assertEquals(0, number("other"));
  }
}
