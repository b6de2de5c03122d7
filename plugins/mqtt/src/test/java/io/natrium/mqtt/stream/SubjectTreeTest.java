package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The tree finds what a comparison with each subject finds. */
class SubjectTreeTest {

  private static String subject(Random random, String... tokens) {
    return random
        .ints(1 + random.nextInt(4), 0, tokens.length)
        .mapToObj(at -> tokens[at])
        .collect(Collectors.joining("."));
  }

  @Test
  void shouldAgreeWithAScan() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      SubjectTree<String> tree = new SubjectTree<>();
      List<String> all = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        String next = subject(random, "a", "ab", "b", "*") + (random.nextInt(4) == 0 ? ".>" : "");
        if (all.stream().noneMatch(each -> Subjects.overlap(each, next))) {
          all.add(next);
          tree.put(next.getBytes(UTF_8), next);
        }
      }
      for (int i = 0; i < 50; i++) {
        String published = subject(random, "a", "ab", "b", "c");
        byte[] padded = ("x" + published + ".x").getBytes(UTF_8);
        assertEquals(
            all.stream().filter(each -> Subjects.covers(each, published)).findAny().orElse(null),
            tree.find(padded, 1, 1 + published.length()),
            published + " in " + all);
      }
    }
  }
}
