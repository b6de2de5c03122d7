package io.natrium.shared.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.link.config.LinkAccess;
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

  private List<Boolean> judge(String hash, String password) {
    List<Boolean> verdict = new ArrayList<>();
    LinkAccess access = new LinkAccess("route", hash, Duration.ZERO);
    login.judge(
        new LinkLogin.Terms(access, Optional.empty(), List.of()),
        "route",
        password,
        Optional.empty(),
        verdict::add);
    return verdict;
  }

  private List<Boolean> compared(String hash, String password) {
    List<Boolean> verdict = judge(hash, password);
    comparisons.remove().run();
    return verdict;
  }

  @Test
  void shouldAdmitAKnownPasswordWhileStrangersFillTheQueue() {
    assertEquals(List.of(true), compared("$2right", "right"));
    for (int i = 0; i < LinkLogin.MOST_WAITING; i++) {
      assertEquals(List.of(), judge("$2right", "wrong"));
    }

    assertEquals(List.of(false), judge("$2right", "wrong"));
    assertEquals(List.of(true), judge("$2right", "right"));
    comparisons.remove().run();
    assertEquals(List.of(), judge("$2right", "wrong"), "there is room again");
  }

  @Test
  void shouldRefuseTheFormerPasswordUnderAnotherHash() {
    assertEquals(List.of(true), compared("$2former", "former"));
    assertEquals(List.of(false), compared("$2current", "former"));
  }
}
