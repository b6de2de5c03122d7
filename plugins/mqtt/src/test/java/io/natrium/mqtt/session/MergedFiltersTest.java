package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.mqtt.Seeds;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MergedFiltersTest {

  private static List<TopicSubscription> subscriptions(String... filters) throws PacketException {
    List<TopicSubscription> all = new ArrayList<>();
    for (String filter : filters) {
      all.add(TopicSubscription.of(filter.getBytes(UTF_8), 1, 0, 0));
    }
    return all;
  }

  @Test
  void shouldLeaveFiltersAloneThatDoNotOverlap() throws PacketException {
    assertEquals(List.of("a.b", "c.*"), MergedFilters.of(subscriptions("a/b", "c/+")));
    assertEquals(List.of("a", "a.>"), MergedFilters.of(subscriptions("a/#", "a/b")));
  }

  @Test
  void shouldWidenManyFilters() throws PacketException {
    String[] filters = new String[1000];
    for (int i = 0; i < filters.length; i++) {
      filters[i] = i < 10 ? "other/" + i : "site/device" + i + "/commands";
    }
    List<String> merged = MergedFilters.of(subscriptions(filters));
    assertEquals(11, merged.size());
    assertTrue(merged.contains("site.*.commands"));
    String[] unlike = new String[200];
    for (int i = 0; i < unlike.length; i++) {
      unlike[i] = i + "/" + i;
    }
    assertEquals(List.of("*.*"), MergedFilters.of(subscriptions(unlike)));
  }

  @ParameterizedTest
  @MethodSource(Seeds.ALL)
  void shouldCoverAllFiltersWithoutOverlap(long seed) throws PacketException {
    Random random = new Random(seed);
    String[] levels = {"a", "b", "c", "+", "+"};
    for (int round = 0; round < 2000; round++) {
      String[] filters = new String[1 + random.nextInt(12)];
      for (int i = 0; i < filters.length; i++) {
        StringBuilder filter = new StringBuilder(levels[random.nextInt(levels.length)]);
        for (int level = random.nextInt(4); level > 0; level--) {
          filter.append('/').append(levels[random.nextInt(levels.length)]);
        }
        filters[i] = filter + (random.nextInt(4) == 0 ? "/#" : "");
      }
      List<TopicSubscription> all = subscriptions(filters);
      List<String> merged = MergedFilters.of(all);
      String where = "seed " + seed + ", " + String.join(" ", filters) + " become " + merged;
      for (int i = 0; i < merged.size(); i++) {
        for (int k = 0; k < i; k++) {
          assertFalse(Subjects.overlap(merged.get(i), merged.get(k)), where);
        }
      }
      for (TopicSubscription each : all) {
        assertTrue(isCovered(merged, each.subject()), where);
        assertTrue(each.parent() == null || isCovered(merged, each.parent()), where);
      }
    }
  }

  private static boolean isCovered(List<String> merged, byte[] subject) {
    return merged.stream().anyMatch(wide -> Subjects.covers(wide.getBytes(UTF_8), subject));
  }
}
