package io.natrium.auth.jwt;

import static io.natrium.auth.jwt.Resolver.account;
import static io.natrium.auth.jwt.Resolver.deletion;
import static io.natrium.auth.jwt.Resolver.full;
import static io.natrium.auth.jwt.Resolver.jwt;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.trust.Claim;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three servers get the same claims and deletions in any order, some only through each other, with
 * reloads, restarts and late answers between.
 */
class ConvergenceTest {
  private static final int SERVERS = 3;
  private static final List<String> ACCOUNTS = List.of(account(1), account(2));

  /** What has to win, written without the rules that are tested. */
  private static final Comparator<Claim> RANK =
      Comparator.comparingLong((Claim claim) -> claim.data().issuedAt())
          .thenComparing(claim -> claim instanceof Claim.Deleted);

  private interface Step {
    void run() throws Exception;
  }

  @TempDir private Path folder;
  private final Resolver[] servers = new Resolver[SERVERS];
  private final List<Claim> claims = new ArrayList<>();
  private final Map<String, String> preload = new HashMap<>();
  private final List<Step> steps = new ArrayList<>();
  private final Map<String, Claim> seen = new HashMap<>();
  private Instant now = Instant.ofEpochSecond(1000);

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("natrium.test.seeds", 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allServersEndInTheSameState(int seed) throws Exception {
    Random random = new Random(new Random(seed).nextLong());
    plan(random);
    while (!steps.isEmpty()) {
      now = now.plusMillis(random.nextInt(1000));
      steps.remove(random.nextInt(steps.size())).run();
      checkThatNothingGoesBack();
    }
    now = now.plus(ClaimStore.PUSH_IN_FLIGHT);
    for (Resolver server : servers) {
      for (Resolver other : servers) {
        server.ask(other).forEach(server.packs::merge);
      }
    }
    checkAgreement();
    for (int i = 0; i < SERVERS; i++) {
      start(i);
    }
    checkAgreement();
  }

  private void plan(Random random) throws Exception {
    for (String account : ACCOUNTS) {
      Claim first = jwt(account, 1 + random.nextInt(2), "preloaded");
      claims.add(first);
      preload.put(account, first.token());
      for (int i = 0; i < 5; i++) {
        int second = 1 + random.nextInt(3);
        Claim claim =
            random.nextInt(4) == 0
                ? deletion(account, second, "d" + i)
                : jwt(account, second, "j" + i);
        claims.add(claim);
        random
            .ints(1 + random.nextInt(4), 0, SERVERS)
            .forEach(to -> steps.add(() -> servers[to].push(claim)));
      }
    }
    for (int i = 0; i < 2 * SERVERS; i++) {
      int server = i % SERVERS;
      int other = random.nextInt(SERVERS);
      start(server);
      steps.add(() -> start(server));
      steps.add(() -> servers[server].reload());
      ACCOUNTS.forEach(account -> steps.add(() -> servers[server].login(account)));
      steps.add(
          () ->
              servers[server]
                  .ask(servers[other])
                  .forEach(line -> steps.add(() -> servers[server].packs.merge(line))));
    }
  }

  private void start(int server) throws IOException {
    servers[server] =
        new Resolver(full(folder.resolve("s" + server), server == 0), preload, () -> now);
  }

  private void checkThatNothingGoesBack() throws IOException {
    for (int i = 0; i < SERVERS; i++) {
      for (String account : ACCOUNTS) {
        String text =
            servers[i].directory.load(account).orElse("")
                + servers[i].directory.deletion(account).orElse("");
        Claim held =
            claims.stream().filter(claim -> claim.token().equals(text)).findAny().orElseThrow();
        Claim former = seen.put(i + account, held);
        assertTrue(former == null || RANK.compare(held, former) >= 0);
        servers[i].accounts.token(account).ifPresent(inForce -> assertEquals(text, inForce));
      }
    }
  }

  private void checkAgreement() throws IOException {
    for (String account : ACCOUNTS) {
      Claim latest =
          claims.stream().filter(claim -> claim.account().equals(account)).max(RANK).orElseThrow();
      Claim agreed = servers[0].store.held(account).orElseThrow();
      assertEquals(0, RANK.compare(latest, agreed));
      for (Resolver server : servers) {
        assertEquals(agreed.token(), server.store.held(account).orElseThrow().token());
        assertEquals(agreed instanceof Claim.Issued ? agreed.token() : "", server.login(account));
        assertEquals(List.of(), server.ask(servers[0]));
      }
    }
  }
}
