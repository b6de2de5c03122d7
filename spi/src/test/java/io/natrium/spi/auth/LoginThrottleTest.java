package io.natrium.spi.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.auth.LoginThrottle.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LoginThrottleTest {
  private static final String SHARED = "192.0.2.1";

  private final List<Runnable> waiting = new ArrayList<>();
  private long now;
  private int rate = 5;
  private int checks;
  private final LoginThrottle throttle = new LoginThrottle(() -> rate, () -> now);

  private CompletableFuture<Boolean> login(String address, String user, String password) {
    return throttle
        .admits(
            new LoginThrottle.Attempt(address, user, password),
            waiting::add,
            () -> {
              checks++;
              return CompletableFuture.completedFuture(password.equals("right"));
            })
        .toCompletableFuture();
  }

  private void guess(String address, int times) {
    for (int i = 0; i < times; i++) {
      login(address, "admin", "guess" + i);
    }
  }

  @Test
  void boundsTheGuessesThatAreChecked() {
    guess(SHARED, 10_000);
    assertEquals(51 + 51, checks, "the burst, and as many that find the queue full");
    assertEquals(128, waiting.size());
  }

  @Test
  void hidesWhetherAGuessIsRightUntilItHasWaited() {
    guess(SHARED, 60);
    CompletableFuture<Boolean> right = login(SHARED, "admin", "right");
    assertFalse(right.isDone());
    waiting.forEach(Runnable::run);
    assertTrue(right.getNow(false));
  }

  @Test
  void letsGoodClientsInDuringAFlood() {
    login(SHARED, "admin", "right");
    guess(SHARED, 10_000);
    assertTrue(login(SHARED, "admin", "right").getNow(false), "it has logged in before");
    assertTrue(login(SHARED, "app", "right").getNow(false), "another user");
    assertTrue(login("192.0.2.2", "admin", "right").getNow(false), "another address");
  }

  @Test
  void countsANetworkOfIpv6AsOneAddress() {
    guess("2001:db8::1", 60);
    assertFalse(login("2001:db8:0:0:ffff::2", "admin", "other").isDone());
    assertTrue(login("2001:db8:0:1::1", "admin", "other").isDone());
  }

  @Test
  void forgivesWithTimeAndCanBeSwitchedOff() {
    guess(SHARED, 100);
    waiting.forEach(Runnable::run);
    now += Duration.ofSeconds(3).toNanos();
    assertTrue(login(SHARED, "admin", "again").isDone());
    rate = 0;
    checks = 0;
    guess(SHARED, 1000);
    assertEquals(1000, checks);
  }

  @Test
  void boundsGuessesThatNameAnotherUserEachTime() {
    login(SHARED, "app", "right");
    for (int i = 0; i < 10_000; i++) {
      login(SHARED, "user" + i, "guess" + i);
    }
    assertEquals(1 + 51 + 101, checks);
    assertTrue(login(SHARED, "app", "right").getNow(false), "it has logged in before");
  }

  @Test
  void letsNoStaleDeviceDelayOtherLoginsOfItsUser() {
    for (int i = 0; i < 10_000; i++) {
      login(SHARED, "fleet", "old" + i % 20);
    }
    assertEquals(128, waiting.size(), "the stale ones are slowed down");
    assertEquals(20 + 51 + 51, checks);
    for (int i = 0; i < 300; i++) {
      assertEquals(Result.RIGHT, checked("fleet", "token" + i, Result.RIGHT));
    }
  }

  @Test
  void admitsACrowdWhileItsUserIsGuessedAt() {
    guess(SHARED, 51 + 128 + 20);
    for (int i = 0; i < 300; i++) {
      assertEquals(Result.RIGHT, checked("admin", "token" + i, Result.RIGHT));
    }
  }

  @Test
  void checksCredentialsAgainThatHaveFailed() {
    assertEquals(Result.WRONG, checked("app", "early", Result.WRONG));
    assertEquals(Result.RIGHT, checked("app", "early", Result.RIGHT));
  }

  @Test
  void countsNoLoginThatCouldNotBeChecked() {
    for (int i = 0; i < 1000; i++) {
      assertEquals(Result.UNCHECKED, checked("", "token" + i, Result.UNCHECKED));
    }
    assertEquals(0, waiting.size());
  }

  @Test
  void callsNoLoginWrongThatItHasNotChecked() {
    guess(SHARED, 10_000);
    assertEquals(Result.UNCHECKED, checked("admin", "right", Result.RIGHT));
  }

  /** The immediate result of a login whose check finds {@code found}; null if it waits. */
  private Result checked(String user, String secret, Result found) {
    return throttle
        .check(
            new LoginThrottle.Attempt(SHARED, user, secret),
            waiting::add,
            () -> CompletableFuture.completedFuture(found))
        .toCompletableFuture()
        .getNow(null);
  }
}
