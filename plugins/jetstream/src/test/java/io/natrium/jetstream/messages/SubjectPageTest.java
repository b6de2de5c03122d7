package io.natrium.jetstream.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectListing;
import io.natrium.jetstream.index.SubjectPage;
import io.natrium.jetstream.index.SubjectPattern;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SubjectPageTest {

  private final Random random = new Random(3);
  private final SubjectIndex subjects = new SubjectIndex();
  private final Map<String, Long> model = new TreeMap<>();

  private int number(String subject) {
    byte[] text = subject.getBytes(UTF_8);
    return subjects.number(text, 0, text.length);
  }

  private void add(int count) {
    for (int i = 0; i < count; i++) {
      String subject = "s." + Integer.toString(random.nextInt(), 36);
      subjects.stored(number(subject), 1);
      model.merge(subject, 1L, Long::sum);
    }
  }

  private SubjectPage page(int offset, long maxBytes) {
    return SubjectPage.of(
        subjects.list(new SubjectPattern(new byte[] {'>'})), offset, 1000, maxBytes);
  }

  private void assertPagesEqualTheModel(long maxBytes) {
    List<Map.Entry<String, Long>> listed = new ArrayList<>();
    int limit = page(0, maxBytes).limit();
    for (int offset = 0; offset < model.size(); offset += limit) {
      SubjectPage page = page(offset, maxBytes);
      assertEquals(
          List.of(model.size(), offset, limit), List.of(page.total(), page.offset(), page.limit()));
      listed.addAll(counts(page).entrySet());
    }
    assertEquals(List.copyOf(model.entrySet()), listed);
  }

  @Test
  void shouldListEverySubjectOnceAndInOrder() {
    add(5500);

    assertPagesEqualTheModel(Long.MAX_VALUE);
    assertEquals(Map.of(), counts(page(Integer.MAX_VALUE, Long.MAX_VALUE)));
  }

  @Test
  void shouldListTheSubjectsOfTheMomentOfTheSnapshot() {
    add(900);
    subjects.stored(number(model.keySet().iterator().next()), 2);
    model.merge(model.keySet().iterator().next(), 1L, Long::sum);
    Map<String, Long> before = new TreeMap<>(model);
    SubjectListing listing = subjects.list(new SubjectPattern(new byte[] {'>'}));

    before.keySet().forEach(subject -> subjects.removed(number(subject), 1));
    add(2000);

    assertEquals(
        List.copyOf(before.entrySet()),
        List.copyOf(counts(SubjectPage.of(listing, 0, 1000, Long.MAX_VALUE)).entrySet()));
  }

  @Test
  void shouldShortenPagesThatWouldBeTooLong() {
    add(500);

    assertTrue(page(0, 1000).limit() < 100);
    assertPagesEqualTheModel(1000);
  }

  @Test
  void shouldKeepTheRemainingSubjectsWhenTheIndexShrinks() {
    for (int round = 0; round < 4; round++) {
      add(80_000);
      long full = subjects.memory();
      for (String subject : List.copyOf(model.keySet())) {
        if (random.nextInt(100) > 0) {
          for (long left = model.remove(subject); left > 0; left--) {
            subjects.removed(number(subject), 1);
          }
          subjects.trim();
        }
      }

      assertTrue(subjects.memory() < full);
      assertPagesEqualTheModel(Long.MAX_VALUE);
    }
  }

  private static Map<String, Long> counts(SubjectPage page) {
    Map<String, Long> counts = new LinkedHashMap<>();
    page.forEach(counts::put);
    return counts;
  }
}
