package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.outbound.BlockPool;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MatchCacheTest {

  private static final int STEPS = 60_000;

  private final SubscriptionIndex index =
      new SubscriptionIndex(new MatchMemory(MemoryBudget.of(1L << 30)));
  private final MatchCache cache = new MatchCache(index);
  private final OutboundBuffer outbound = new OutboundBuffer(new BlockPool(1 << 20), 1 << 20);
  private final Random random = new Random(20261125);

  @Test
  void shouldFindWhoMatchesWhileSubscriptionsComeAndGo() {
    List<SubscriptionEntry> present = new ArrayList<>();
    for (int step = 0; step < STEPS; step++) {
      int kind = random.nextInt(40);
      if (kind == 0 && present.size() < 60) {
        present.add(subscribe(pattern()));
      } else if (kind == 1 && !present.isEmpty()) {
        index.remove(present.remove(random.nextInt(present.size())));
      } else {
        if (kind == 2) {
          cache.sweep();
        }
        // few subjects at first, then more than a small table has room for
        byte[] subject = literal(1 + step / 3);
        assertEquals(expected(present, subject), found(subject));
      }
    }
  }

  @Test
  void shouldForgetSubjectsWhoseReceiversHaveGone() {
    match("first".getBytes(US_ASCII));
    int smallest = cache.room();
    List<SubscriptionEntry> present = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      present.add(subscribe("gone." + i));
      match(("gone." + i).getBytes(US_ASCII));
    }
    assertTrue(cache.room() > smallest);
    present.forEach(index::remove);
    cache.sweep();
    assertEquals(smallest, cache.room());
    assertEquals(Set.of(), found("gone.1".getBytes(US_ASCII)));
  }

  @Test
  void shouldKeepWhatHoldsInASweep() {
    MatchResult[] first = new MatchResult[3_000];
    for (int round = 0; round < 2; round++) { // while it grows it may let some go
      for (int i = 0; i < first.length; i++) {
        first[i] = match(("kept." + i).getBytes(US_ASCII));
      }
    }
    int room = cache.room();
    cache.sweep();
    assertEquals(room, cache.room());
    for (int i = 0; i < first.length; i++) {
      assertSame(first[i], match(("kept." + i).getBytes(US_ASCII)));
    }
  }

  @Test
  void shouldRememberEverySubjectInUse() {
    int subjects = 3_000;
    MatchResult[] first = new MatchResult[subjects];
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < subjects; i++) {
        MatchResult result = match(("in.use." + i).getBytes(US_ASCII));
        if (round == 2) {
          assertSame(first[i], result);
        }
        first[i] = result;
      }
    }
  }

  @Test
  void shouldKnowTheSubjectThatWasMatched() {
    subscribe("one.only");
    subscribe("two.>");
    subscribe("two.*");
    for (String subject : List.of("none", "one.only", "two.or.one", "two.both")) {
      assertArrayEquals(subject.getBytes(US_ASCII), match(subject.getBytes(US_ASCII)).subject());
    }
  }

  @Test
  void shouldTellALoneReceiverFromSeveralAndFromGroups() {
    SubscriptionEntry one = subscribe("one");
    subscribe("two");
    subscribe("two");
    assertSame(one, match("one".getBytes(US_ASCII)).lone().entry());
    assertNull(match("two".getBytes(US_ASCII)).lone());
    assertNull(match("none".getBytes(US_ASCII)).lone());
  }

  @Test
  void shouldKeepLittleOfReplySubjects() {
    for (int i = 0; i < 20_000; i++) {
      match(("_INBOX.client." + i).getBytes(US_ASCII));
    }
    int room = cache.room();
    for (int i = 0; i < 20_000; i++) {
      match(("subject." + i).getBytes(US_ASCII));
    }
    assertTrue(room < cache.room() / 2, room + " and " + cache.room());
  }

  @Test
  void shouldKeepAReplySubjectFromItsSecondMessageOn() {
    SubscriptionEntry inbox = subscribe("_INBOX.a.*");
    byte[] subject = "_INBOX.a.1".getBytes(US_ASCII);
    MatchResult first = match(subject);
    assertFalse(first.isLasting());
    assertSame(first, match("_INBOX.a.2".getBytes(US_ASCII)), "made once for the receiver");
    MatchResult second = match(subject);
    assertTrue(second.isLasting());
    assertSame(second, match(subject));
    for (MatchResult result : List.of(first, second)) {
      assertEquals(1, result.plain().length);
      assertSame(inbox, result.plain()[0].entry());
    }
    assertTrue(cache.matchLasting("_INBOX.a.3".getBytes(US_ASCII), 0, 10).isLasting());
  }

  @Test
  void shouldNotKeepTheKeysOfABucket() {
    SubscriptionEntry bucket = subscribeSink("$KV.B.>");
    MatchResult first = match("$KV.B.first".getBytes(US_ASCII));
    int room = cache.room();
    for (int i = 0; i < 20_000; i++) {
      assertSame(first.run(), match(("$KV.B." + i).getBytes(US_ASCII)));
    }
    assertEquals(room, cache.room());
    assertSame(bucket, first.run().sinks()[0].entry());

    MatchResult repeated = match("$KV.B.19999".getBytes(US_ASCII));
    assertTrue(repeated.isLasting());
    assertSame(first.run(), repeated.run());
  }

  @Test
  void shouldShareARunOnlyWhereTheSameSinkIsAlone() {
    List<SubscriptionEntry> present = new ArrayList<>();
    int shared = 0;
    for (int step = 0; step < STEPS; step++) {
      if (random.nextInt(20) == 0) {
        if (present.size() == 8) {
          index.remove(present.remove(random.nextInt(8)));
        }
        present.add(random.nextInt(4) == 0 ? subscribe(pattern()) : subscribeSink(pattern()));
      }
      byte[] subject = literal(200);
      MatchResult result = match(subject);
      assertEquals(expected(present, subject), receivers(result));
      assertEquals(expected(present, subject), receivers(result.run()));
      shared += result.run().isLasting() ? 0 : 1;
    }
    assertTrue(shared > STEPS / 20, shared + " results were shared");
  }

  @Test
  void shouldSeeEachChangeForNewReplySubjects() {
    assertTrue(match("$JS.ACK.s.c.1".getBytes(US_ASCII)).isEmpty());
    SubscriptionEntry stream = subscribe("$JS.ACK.s.>");
    assertEquals(Set.of(stream), found("$JS.ACK.s.c.2".getBytes(US_ASCII)));
    SubscriptionEntry all = subscribe(">");
    assertEquals(Set.of(stream, all), found("$JS.ACK.s.c.3".getBytes(US_ASCII)));
    index.remove(all);
    stream.filter((subject, queue) -> true);
    assertTrue(match("$JS.ACK.s.c.4".getBytes(US_ASCII)).isEmpty());
  }

  @Test
  void shouldLeaveOutALostLinkBeforeItsInterestIsRemoved() {
    LinkReceiver link =
        new LinkReceiver(LinkRole.ROUTE, "A", (account, headers) -> new byte[0], null);
    List<SubscriptionEntry> behind = new ArrayList<>();
    for (String subject : List.of("far.one", "far.*")) {
      behind.add(
          SubscriptionEntry.behind(
              link, Nobody.INSTANCE, outbound, subject.getBytes(US_ASCII), null, 1));
    }
    behind.forEach(index::add);
    SubscriptionEntry here = subscribe("far.one");
    byte[] subject = "far.one".getBytes(US_ASCII);
    assertEquals(Set.of(here, behind.get(0)), found(subject)); // the other server gets it once
    index.end(link);
    MatchResult left = match(subject);
    assertSame(here, left.lone().entry());
    behind.forEach(index::remove);
    assertSame(left, match(subject), "removing what no result has spoils none");
    assertEquals(1, index.size());
  }

  @Test
  void shouldShareTheResultOfAcknowledgementsWhereTheyGoToTheSameSinks() {
    subscribeSink("$JS.ACK.S.>");
    MatchResult one = match("$JS.ACK.S.C.1.1.1.1.1".getBytes(US_ASCII));
    assertSame(one, match("$JS.ACK.S.D.1.2.2.2.2".getBytes(US_ASCII)));
    assertEquals(Set.of(), found("$JS.ACK.T.C.1.1.1.1.1".getBytes(US_ASCII)));
  }

  @Test
  void shouldFindWhoGetsAcknowledgementsWhateverElseIsSubscribed() {
    String[] patterns = {
      "$JS.ACK.S.>",
      "$JS.ACK.T.>",
      "$JS.ACK.S.C.>",
      "$JS.ACK.*.C.>",
      "$JS.>",
      "$JS.ACK.S.C.1.1.1.1.1",
      "$JS.ACK.S.*.1.1.1.1.2",
      "*.ACK.T.D.1.1.1.1.1"
    };
    List<SubscriptionEntry> present = new ArrayList<>();
    for (int step = 0; step < STEPS; step++) {
      int kind = random.nextInt(60);
      if (kind == 0 && present.size() < 4) {
        String pattern = patterns[random.nextInt(patterns.length)];
        present.add(random.nextInt(4) == 0 ? subscribe(pattern) : subscribeSink(pattern));
      } else if (kind < 3 && !present.isEmpty()) {
        index.remove(present.remove(random.nextInt(present.size())));
      } else {
        String consumer = (random.nextBoolean() ? "S." : "T.") + (random.nextBoolean() ? 'C' : 'D');
        String text = "$JS.ACK." + consumer + ".1.1.1.1." + random.nextInt(4);
        byte[] subject = text.getBytes(US_ASCII);
        assertEquals(expected(present, subject), found(subject), text);
      }
    }
  }

  private SubscriptionEntry subscribeSink(String subject) {
    SubscriptionEntry entry =
        new SubscriptionEntry(
            Nobody.INSTANCE, outbound, subject.getBytes(US_ASCII), null, null, message -> {});
    index.add(entry);
    return entry;
  }

  private MatchResult match(byte[] subject) {
    return cache.match(subject, 0, subject.length);
  }

  private Set<SubscriptionEntry> found(byte[] subject) {
    return receivers(match(subject));
  }

  private static Set<SubscriptionEntry> receivers(MatchResult result) {
    Set<SubscriptionEntry> found = Collections.newSetFromMap(new IdentityHashMap<>());
    for (MatchResult.Target target : result.plain()) {
      found.add(target.entry());
    }
    return found;
  }

  private static Set<SubscriptionEntry> expected(List<SubscriptionEntry> all, byte[] subject) {
    Set<SubscriptionEntry> expected = Collections.newSetFromMap(new IdentityHashMap<>());
    for (SubscriptionEntry entry : all) {
      if (Subjects.matches(entry.subjectBytes(), subject, 0, subject.length)) {
        expected.add(entry);
      }
    }
    return expected;
  }

  private SubscriptionEntry subscribe(String subject) {
    SubscriptionEntry entry =
        new SubscriptionEntry(
            Nobody.INSTANCE,
            outbound,
            subject.getBytes(US_ASCII),
            null,
            String.valueOf(1 + random.nextInt(3)).getBytes(US_ASCII),
            null);
    index.add(entry);
    return entry;
  }

  private String pattern() {
    return switch (random.nextInt(6)) {
      case 0 -> "a." + random.nextInt(9) + ".>";
      case 1 -> "a.*." + random.nextInt(99);
      case 2 -> "*." + random.nextInt(9) + ".*";
      default -> "a." + random.nextInt(9) + '.' + random.nextInt(99);
    };
  }

  private byte[] literal(int range) {
    return ("a." + random.nextInt(9) + '.' + random.nextInt(range)).getBytes(US_ASCII);
  }

  /** Whoever it is, it is never called: nothing is delivered here. */
  private enum Nobody implements SubscriptionOwner {
    INSTANCE;

    @Override
    public void onExhausted(SubscriptionEntry entry) {
      throw new AssertionError("nothing was delivered");
    }

    @Override
    public void onOverflow(OutboundBuffer buffer) {
      throw new AssertionError("nothing was delivered");
    }
  }
}
