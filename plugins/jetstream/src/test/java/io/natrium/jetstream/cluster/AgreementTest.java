package io.natrium.jetstream.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.replica.RangeChecksums;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AgreementTest {
  /**
   * Each text has the checksums of one replica from sequence 1: a letter, in upper case if it is
   * archived, or a dash.
   */
  private static List<NavigableMap<Long, Long>> readings(String... replicas) {
    List<NavigableMap<Long, Long>> all = new ArrayList<>();
    for (String text : replicas) {
      NavigableMap<Long, Long> checksums = new TreeMap<>();
      for (int at = 0; at < text.length(); at++) {
        char letter = text.charAt(at);
        if (letter != '-') {
          checksums.put(at + 1L, Character.isUpperCase(letter) ? -1L * letter : letter);
        }
      }
      all.add(RangeChecksums.unpack(new RangeChecksums(0, 0, 0, 0, checksums).pack()));
    }
    return all;
  }

  private static Agreement atRest(String... replicas) {
    Agreement agreement = new Agreement(replicas.length);
    agreement.compare(readings(replicas), readings(replicas), Long.MAX_VALUE);
    return agreement;
  }

  @Test
  void shouldOutvoteOtherMissingAndSurplusMessages() {
    assertEquals(List.of(0), atRest("axc", "abc", "abc").outvoted());
    assertEquals(List.of(1), atRest("abc", "a-c", "abc").outvoted());
    assertEquals(List.of(2), atRest("ab", "ab", "abc").outvoted());
    assertEquals(List.of(2), atRest("A", "A", "B").outvoted());
    assertEquals(List.of(0, 4), atRest("xb", "ab", "ab", "ab", "a-").outvoted());
    assertEquals("2 messages from sequence 2 to 4", atRest("axc-", "abcd", "abcd").differences());
  }

  @Test
  void shouldOutvoteNobodyUnlessAMajorityAgreesOnEverything() {
    for (Agreement each :
        List.of(
            atRest("a", "b"),
            atRest("a", "b", "c"),
            atRest("-b", "a-", "ab"),
            atRest("a", "a", "b", "b"))) {
      assertFalse(each.isUnanimous());
      assertEquals(List.of(), each.outvoted());
    }
  }

  @Test
  void shouldAcceptALocalCopyOfAnArchivedMessage() {
    assertTrue(atRest("a", "X", "X").isUnanimous());
    assertEquals(List.of(2), atRest("a", "X", "-").outvoted());
  }

  @Test
  void shouldIgnoreWhatOnlySomeReplicasHaveRead() {
    Agreement agreement = new Agreement(2);
    agreement.compare(readings("ab", "abc"), readings("ab", "abc"), 2);
    assertTrue(agreement.isUnanimous());
  }

  @Test
  void shouldFindNoDifferenceAtAnyLagInOneHistory() {
    List<String> history = List.of("abcd", "a-cd", "X-Xd", "--Xd", "--YY", "----");
    Random random = new Random(1);
    Agreement agreement = new Agreement(3);
    for (int run = 0; run < 1_000; run++) {
      int between = random.nextInt(history.size());
      agreement.compare(
          readings(random.ints(3, 0, between + 1).mapToObj(history::get).toArray(String[]::new)),
          readings(
              random
                  .ints(3, between, history.size())
                  .mapToObj(history::get)
                  .toArray(String[]::new)),
          4);
    }
    assertTrue(agreement.isUnanimous());
  }
}
