package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WildcardNodeTest {
  private static final List<String> TOKENS = List.of("a", "b", "ab", "*", "*a", ">a");

  private final WildcardNode root = WildcardNode.root();
  private final Random random = new Random(1);

  private SubscriptionEntry add(String subject) {
    SubscriptionEntry entry =
        new SubscriptionEntry(
            SubscriptionOwner.NONE, null, subject.getBytes(UTF_8), null, null, null);
    root.add(entry);
    return entry;
  }

  private Set<SubscriptionEntry> match(String subject) {
    byte[] padded = ("PUB " + subject + ".x").getBytes(UTF_8);
    MatchCollector found = new MatchCollector();
    root.match(padded, 4, padded.length - 2, found);
    // Set.of refuses a subscription that was found twice.
    return Set.of(
        IntStream.range(0, found.count()).mapToObj(found::get).toArray(SubscriptionEntry[]::new));
  }

  private String randomSubject() {
    return random
        .ints(1 + random.nextInt(4), 0, TOKENS.size())
        .mapToObj(TOKENS::get)
        .collect(Collectors.joining("."));
  }

  @Test
  void matchesAsEachPatternAloneWould() {
    List<SubscriptionEntry> present = new ArrayList<>(List.of(add(">")));
    for (int step = 0; step < 10_000; step++) {
      if (present.isEmpty() || random.nextInt(10) < (step / 500 % 2 == 0 ? 7 : 2)) {
        present.add(add(randomSubject() + (random.nextInt(4) == 0 ? ".>" : "")));
      } else {
        SubscriptionEntry entry = present.remove(random.nextInt(present.size()));
        assertTrue(root.remove(entry));
        assertFalse(root.remove(entry));
      }
      String subject = randomSubject();
      Set<SubscriptionEntry> expected = new HashSet<>();
      WildcardNode.visit(root, each -> assertTrue(expected.add(each)));
      assertEquals(Set.copyOf(present), expected);
      expected.removeIf(
          each ->
              !Subjects.matches(each.subjectBytes(), subject.getBytes(UTF_8), 0, subject.length()));
      assertEquals(expected, match(subject), subject);
    }
    present.forEach(root::remove);
    assertEquals(0, root.size());
  }

  @Test
  void makesNodesOnlyForSharedTokens() {
    List<Object> devices = List.of(add("device.1.commands.*"), add("device.2.commands.*"));
    assertIterableEquals(devices, (WildcardNode) root.iterator().next());
  }

  @Test
  void showsAReaderASubscriptionThatMovesDown() throws Exception {
    AtomicInteger moving = new AtomicInteger();
    List<SubscriptionEntry> staying =
        IntStream.range(0, 20_000).mapToObj(i -> add(i + ".a.b.*.c")).toList();
    FutureTask<Void> writer =
        new FutureTask<>(
            () -> {
              for (int i = 0; i < staying.size(); i++) {
                moving.set(i);
                root.remove(add(i + ".a.b.*.d"));
              }
            },
            null);
    new Thread(writer).start();
    do {
      int i = moving.get();
      assertEquals(Set.of(staying.get(i)), match(i + ".a.b.x.c"));
    } while (!writer.isDone());
    writer.get();
  }
}
