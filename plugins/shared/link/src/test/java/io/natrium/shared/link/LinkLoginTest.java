package io.natrium.shared.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.link.config.LinkAccess;
import io.natrium.spi.auth.LoginThrottle.Result;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LinkLoginTest {
  private final Queue<Runnable> comparisons = new ArrayDeque<>();
  private final LinkLogin login =
      new LinkLogin(
          () -> Optional.of((hash, shown) -> hash.equals("$2" + shown)), comparisons::add);

  private List<Result> judge(String hash, String password) {
    List<Result> verdict = new ArrayList<>();
    LinkAccess access = new LinkAccess("route", hash, Duration.ZERO);
    login.judge(
        new LinkLogin.Terms(access, Optional.empty(), List.of()),
        "route",
        password,
        Optional.empty(),
        verdict::add);
    return verdict;
  }

  private List<Result> compared(String hash, String password) {
    List<Result> verdict = judge(hash, password);
    comparisons.remove().run();
    return verdict;
  }

  @Test
  void shouldAdmitAKnownPasswordWhileStrangersFillTheQueue() {
    assertEquals(List.of(Result.RIGHT), compared("$2right", "right"));
    for (int i = 0; i < LinkLogin.MOST_WAITING; i++) {
      assertEquals(List.of(), judge("$2right", "wrong"));
    }

    assertEquals(List.of(Result.UNCHECKED), judge("$2right", "wrong"));
    assertEquals(List.of(Result.RIGHT), judge("$2right", "right"));
    comparisons.remove().run();
    assertEquals(List.of(), judge("$2right", "wrong"), "there is room again");
  }

  @Test
  void shouldRefuseTheFormerPasswordUnderAnotherHash() {
    assertEquals(List.of(Result.RIGHT), compared("$2former", "former"));
    assertEquals(List.of(Result.WRONG), compared("$2current", "former"));
  }
}
