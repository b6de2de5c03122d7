package io.natrium.jetstream.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.spi.subject.Subjects;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OverlapsTest {
  private final Random random = new Random(1);

  private List<String> subjects() {
    return IntStream.range(0, random.nextInt(12)).mapToObj(any -> subject()).toList();
  }

  private String subject() {
    return random
        .ints(1 + random.nextInt(4), 0, 6)
        .mapToObj(token -> "*abcde".substring(token, token + 1))
        .collect(Collectors.joining(".", "", random.nextInt(6) == 0 ? ".>" : ""));
  }

  private static Set<String> byPairs(List<String> all, BiPredicate<String, String> test) {
    Set<String> found = new HashSet<>();
    for (int i = 0; i < all.size(); i++) {
      for (int j = 0; j < all.size(); j++) {
        if (i != j && test.test(all.get(i), all.get(j))) {
          found.add(all.get(i));
        }
      }
    }
    return found;
  }

  @Test
  void shouldAgreeWithAComparisonOfAllPairs() {
    for (int run = 0; run < 3000; run++) {
      List<String> some = subjects();
      List<String> others = subjects();
      assertEquals(byPairs(some, Subjects::overlap), Overlaps.among(some), some::toString);
      assertEquals(
          !byPairs(some, Subjects::covers).isEmpty(), Overlaps.anyCovers(some), some::toString);
      assertEquals(
          some.stream()
              .anyMatch(one -> others.stream().anyMatch(other -> Subjects.overlap(one, other))),
          Overlaps.between(some, others),
          () -> some + " and " + others);
    }
  }

  @Test
  void shouldCheckAsManyLeadingWildcardsAsARequestHolds() {
    List<String> subjects =
        IntStream.range(0, 80_000).mapToObj(at -> at % 2 == 0 ? "*." + at : at + ".*").toList();
    assertEquals(subjects.size(), Overlaps.among(subjects).size());
    assertFalse(Overlaps.anyCovers(subjects));
  }
}
