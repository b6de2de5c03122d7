package io.natrium.jetstream.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamsBySubjectTest {

  /** Some are prefixes of others, some sort around the dot, and some only look like wildcards. */
  private static final List<String> TOKENS = List.of("a", "a", "ab", "a-", "a*", ">b", "*", "*");

  private final Random random = new Random(1);

  private String subject() {
    String start = random.nextInt(8) == 0 ? "a.".repeat(14) : "";
    return Stream.generate(() -> TOKENS.get(random.nextInt(TOKENS.size())))
        .limit(1 + random.nextInt(4))
        .collect(Collectors.joining(".", start, random.nextInt(6) == 0 ? ".>" : ""));
  }

  @Test
  void shouldFindWhatComparingAllSubjectsFindsWhileStreamsChange() {
    StreamsBySubject index = new StreamsBySubject();
    Map<String, List<String>> streams = new TreeMap<>();
    for (int step = 0; step < 3000; step++) {
      String name = "S" + random.nextInt(30);
      List<String> subjects = Stream.generate(this::subject).limit(random.nextInt(3)).toList();
      index.replace(name, streams.getOrDefault(name, List.of()), subjects);
      streams.put(name, subjects);
      for (String asked : List.of(subject(), ">", "a.", "a..a", ">.a")) {
        assertEquals(
            streams.keySet().stream()
                .filter(
                    each -> streams.get(each).stream().anyMatch(s -> Subjects.overlap(asked, s)))
                .toList(),
            List.copyOf(index.overlapping(asked)),
            asked);
      }
    }
  }
}
