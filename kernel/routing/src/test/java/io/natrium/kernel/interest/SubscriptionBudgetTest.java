package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class SubscriptionBudgetTest {

  private static final byte[] DEEP = ("a.".repeat(2000) + "*").getBytes(UTF_8);
  private static final byte[] INBOX = "_INBOX.abcdefghijklmnopqrstuv.*".getBytes(UTF_8);

  private final SubscriptionBudget budget = new SubscriptionBudget(MemoryBudget.of(128 << 20));

  private static int fill(SubscriptionBudget.Share share, byte[] subject) {
    int count = 0;
    for (; share.admits(subject, null); count++) {
      share.add(new SubscriptionEntry(null, null, subject, null, new byte[] {'1'}, null));
    }
    return count;
  }

  @Test
  void shouldCountEachTokenOfASubjectWithWildcards() {
    int deep = fill(budget.share(), DEEP);

    assertTrue(deep > 50 && deep < 80, "deep subscriptions: " + deep);
  }

  @Test
  void shouldLeaveRoomForOtherConnections() {
    fill(budget.share(), DEEP);

    assertTrue(fill(budget.share(), INBOX) > 1000);
    for (int connection = 0; connection < 100; connection++) {
      assertTrue(fill(budget.share(), INBOX) >= 4);
    }
  }

  @Test
  void shouldFreeTheShareOfAConnectionThatHasEnded() {
    SubscriptionBudget.Share first = budget.share();
    int count = fill(first, DEEP);

    first.close();
    first.remove(new SubscriptionEntry(null, null, DEEP, null, null, null));

    assertEquals(count, fill(budget.share(), DEEP));
  }
}
