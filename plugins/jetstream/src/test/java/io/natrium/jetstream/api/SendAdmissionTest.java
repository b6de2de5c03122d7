package io.natrium.jetstream.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SendAdmissionTest {
  private static final int LARGE = 1 << 20;

  @AutoClose private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
  private final CompletableFuture<String> result = new CompletableFuture<>();
  private final AtomicInteger polls = new AtomicInteger();

  @Test
  void shouldSendASmallAnswerWithoutRoom() {
    new SendAdmission(bytes -> false, timer).complete(result, "small", 1000, () -> true);
    assertEquals("small", result.getNow(null));
  }

  @Test
  void shouldHoldALargeAnswerUntilThereIsRoom() {
    new SendAdmission(bytes -> polls.incrementAndGet() == 3, timer)
        .complete(result, "big", LARGE, () -> false);
    assertEquals("big", result.join());
    assertEquals(3, polls.get());
  }

  @Test
  void shouldClaimNoRoomWhileTheLinkIsCongested() {
    AtomicInteger claims = new AtomicInteger();
    new SendAdmission(bytes -> claims.incrementAndGet() > 0, timer)
        .complete(result, "big", LARGE, () -> polls.incrementAndGet() < 3);
    assertEquals("big", result.join());
    assertEquals(3, polls.get());
    assertEquals(1, claims.get());
  }

  @Test
  void shouldStopAskingForRoomOnceTheRequestIsDismissed() throws Exception {
    SendAdmission admission =
        new SendAdmission(
            bytes -> {
              polls.incrementAndGet();
              result.completeExceptionally(new IllegalStateException("dismissed"));
              return false;
            },
            timer);
    admission.complete(result, "big", LARGE, () -> false);
    timer.shutdown();
    assertTrue(timer.awaitTermination(1, TimeUnit.MINUTES));
    assertEquals(1, polls.get());
  }
}
