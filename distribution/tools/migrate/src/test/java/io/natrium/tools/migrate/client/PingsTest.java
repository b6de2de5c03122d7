package io.natrium.tools.migrate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PingsTest {
  private static final long SECOND = 1_000_000_000;
  private static final int LARGE = 1_000_000;

  private final Pings pings = new Pings(0);

  private CompletableFuture<Void> sendLarge(long now) {
    assertTrue(pings.count(LARGE));
    return pings.add(now);
  }

  @Test
  void aServerWithLittleToReadHasTwelveSeconds() {
    assertFalse(pings.count(1000));
    assertFalse(pings.add(0).isDone());
    assertEquals(12 * SECOND, pings.patience());
  }

  @Test
  void aLargeMessageHasTimeToCrossASlowLink() {
    long crossing = 32 * SECOND;
    CompletableFuture<Void> first = sendLarge(0);
    CompletableFuture<Void> second = sendLarge(0);
    assertTrue(pings.patience() > 2 * crossing);
    pings.onPong(crossing);
    assertTrue(first.isDone() && !second.isDone());
    assertTrue(pings.patience() > 2 * crossing);
    pings.onPong(2 * crossing);
    assertEquals(12 * SECOND, pings.patience());
  }

  @Test
  void aLinkThatWasFastGetsLittleMoreTime() {
    CompletableFuture<Void> first = sendLarge(100 * SECOND);
    pings.onPong(100 * SECOND + SECOND / 100);
    assertTrue(first.isDone());
    assertFalse(sendLarge(200 * SECOND).isDone());
    assertTrue(pings.patience() < 13 * SECOND);
  }
}
