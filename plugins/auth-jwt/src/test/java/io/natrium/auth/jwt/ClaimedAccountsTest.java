package io.natrium.auth.jwt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.nkey.AllowedAlgorithms;
import io.natrium.spi.nkey.PublicNkey.Kind;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Accounts that import from one another and come in any order. */
class ClaimedAccountsTest {

  private static final TestKey OPERATOR = TestKey.of(Kind.OPERATOR, 1);
  private static final TestKey EXPORTER = TestKey.of(Kind.ACCOUNT, 1);
  private static final List<String> IMPORTERS =
      List.of(
          TestKey.of(Kind.ACCOUNT, 2).name(),
          TestKey.of(Kind.ACCOUNT, 3).name(),
          TestKey.of(Kind.ACCOUNT, 4).name());

  private static final String EXPORTS = "\"exports\":[{\"subject\":\"a\",\"type\":\"stream\"}]";
  private static final String IMPORTS =
      "\"imports\":[{\"subject\":\"a\",\"account\":\"%s\",\"type\":\"stream\"}]"
          .formatted(EXPORTER.name());

  private final OperatorOptions options =
      new OperatorOptions(
          List.of(),
          List.of(OPERATOR.name()),
          new ResolverOptions.Memory(),
          Map.of(),
          Set.of(),
          "");
  private final FakeAccounts kernel = new FakeAccounts();
  private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
  private final ClaimedAccounts accounts =
      new ClaimedAccounts(this::rules, kernel, timers, Runnable::run, Clock.systemUTC());

  private SigningRules rules() {
    return options.rules(AllowedAlgorithms.ALL);
  }

  @AfterEach
  void stop() {
    timers.shutdownNow();
  }

  private static String token(String account, String shared) {
    String limits = "\"limits\":{\"imports\":-1,\"exports\":-1,\"conn\":-1,\"subs\":-1}";
    String nats = "{" + limits + ',' + shared + ",\"type\":\"account\",\"version\":2}";
    return OPERATOR.token(account, 1, nats);
  }

  private void put(String account, String shared) {
    accounts.put(account, token(account, shared)).toCompletableFuture().join();
  }

  private List<Integer> imports() {
    return IMPORTERS.stream().map(name -> kernel.applied.get(name).imports().size()).toList();
  }

  @Test
  void shouldGiveAllImportersWhatAnAccountExportsAndTakeItBack() {
    IMPORTERS.forEach(name -> put(name, IMPORTS));
    assertEquals(List.of(0, 0, 0), imports());
    put(EXPORTER.name(), EXPORTS);
    assertEquals(List.of(1, 1, 1), imports());
    accounts.remove(EXPORTER.name()).toCompletableFuture().join();
    assertEquals(List.of(0, 0, 0), imports());
    assertEquals(List.of(EXPORTER.name()), kernel.reviewed);
  }

  @Test
  void shouldImportFromAccountsThatAReloadBrings() throws IOException {
    String importer = IMPORTERS.get(0);
    String unused = IMPORTERS.get(1);
    put(importer, IMPORTS);
    Map<String, String> tokens =
        Map.of(
            importer,
            token(importer, IMPORTS),
            EXPORTER.name(),
            token(EXPORTER.name(), EXPORTS),
            unused,
            token(unused, IMPORTS));
    new Preload(
            () -> tokens,
            new ClaimStore(new ClaimStorage.InMemory(), this::rules, accounts, Clock.systemUTC()))
        .offerAll();
    assertEquals(1, kernel.applied.get(importer).imports().size());
    assertEquals(Set.of(importer, EXPORTER.name()), kernel.applied.keySet());
  }

  @Test
  void shouldLookForAccountsOnly() {
    List<String> asked = new ArrayList<>();
    AccountResolver resolver =
        name -> {
          asked.add(name);
          return CompletableFuture.completedStage(Optional.empty());
        };
    AccountLookup lookup = new AccountLookup(accounts, resolver, Clock.systemUTC());
    for (String name : List.of("../" + EXPORTER.name(), OPERATOR.name(), EXPORTER.name())) {
      assertThrows(CompletionException.class, () -> lookup.find(name).toCompletableFuture().join());
    }
    assertEquals(List.of(EXPORTER.name()), asked);
  }

  @Test
  void shouldPreferAnUpdateToATokenThatWasFetchedBefore() {
    String name = EXPORTER.name();
    CompletableFuture<Optional<String>> slow = new CompletableFuture<>();
    CompletionStage<ClaimedAccount> found =
        new AccountLookup(accounts, any -> slow, Clock.systemUTC()).find(name);
    String revoking = token(name, "\"revocations\":{\"*\":5}");
    accounts.update(name, revoking);
    slow.complete(Optional.of(token(name, EXPORTS)));
    assertEquals(revoking, found.toCompletableFuture().join().token());
  }

  @Test
  void shouldNotBringBackAnAccountThatWasRemovedWhileItWasFetched() {
    CompletableFuture<Optional<String>> slow = new CompletableFuture<>();
    new AccountLookup(accounts, any -> slow, Clock.systemUTC()).find(EXPORTER.name());
    accounts.remove(EXPORTER.name());
    slow.complete(Optional.of(token(EXPORTER.name(), EXPORTS)));
    assertEquals(Map.of(), kernel.applied);
  }

  @Test
  void shouldFetchTheExporterThatAnUpdateNames() {
    String importer = IMPORTERS.get(0);
    Map<String, String> tokens =
        Map.of(
            importer, token(importer, EXPORTS), EXPORTER.name(), token(EXPORTER.name(), EXPORTS));
    new AccountLookup(accounts, new MemoryResolver(() -> tokens), Clock.systemUTC()).find(importer);
    accounts.update(importer, token(importer, IMPORTS));
    assertEquals(1, kernel.applied.get(importer).imports().size());
  }

  @Test
  void shouldLetEveryUserWaitUntilTheKernelHasTheAccount() {
    kernel.outcome = new CompletableFuture<>();
    accounts.put(EXPORTER.name(), token(EXPORTER.name(), EXPORTS));
    CompletableFuture<ClaimedAccount> found =
        new AccountLookup(accounts, AccountResolver.none(), Clock.systemUTC())
            .find(EXPORTER.name())
            .toCompletableFuture();
    assertFalse(found.isDone());
    kernel.outcome.complete(null);
    assertTrue(found.isDone());
  }

  /** CVE-2021-3127: an activation token holds for the account that it names alone. */
  @Test
  void shouldRefuseTheActivationTokenOfAnotherAccount() {
    String activation =
        EXPORTER.token(
            IMPORTERS.get(0),
            1,
            "{\"subject\":\"a\",\"kind\":\"stream\",\"type\":\"activation\",\"version\":2}");
    String imports = IMPORTS.replace("}", ",\"token\":\"" + activation + "\"}");
    put(IMPORTERS.get(0), imports);
    assertThrows(CompletionException.class, () -> put(IMPORTERS.get(1), imports));
  }

  @Test
  void shouldEndAnAccountWhoseLatestTokenHasExpired() {
    put(EXPORTER.name(), EXPORTS);
    accounts.update(
        EXPORTER.name(),
        OPERATOR.token(EXPORTER.name(), 2, 0, 3, "{\"type\":\"account\",\"version\":2}"));
    assertFalse(accounts.isUsable(accounts.get(EXPORTER.name())));
  }

  @Test
  void shouldApplyAnUpdateOnceItBecomesValid() {
    put(EXPORTER.name(), EXPORTS);
    long begin = Instant.now().getEpochSecond() + 1;
    String next =
        OPERATOR.token(EXPORTER.name(), 2, begin, 0, "{\"type\":\"account\",\"version\":2}");
    CompletableFuture<Long> appliedAt = new CompletableFuture<>();
    accounts.onUpdate(account -> appliedAt.complete(Instant.now().getEpochSecond()));
    accounts.update(EXPORTER.name(), next);
    assertTrue(appliedAt.orTimeout(20, TimeUnit.SECONDS).join() >= begin);
    assertEquals(next, accounts.get(EXPORTER.name()).token());
  }

  @Test
  void shouldFetchAnExporterAgainAfterAnOutage() {
    String importer = IMPORTERS.get(0);
    Map<String, String> tokens = new HashMap<>(Map.of(importer, token(importer, IMPORTS)));
    AccountResolver resolver =
        name ->
            tokens.containsKey(name)
                ? CompletableFuture.completedStage(Optional.of(tokens.get(name)))
                : CompletableFuture.failedStage(new IOException("no answer"));
    List<Runnable> due = new ArrayList<>();
    LookupLimit none = new LookupLimit(() -> 0, System::nanoTime, (task, nanos) -> task.run());
    new AccountLookup(accounts, resolver, Clock.systemUTC(), none, (task, nanos) -> due.add(task))
        .find(importer);
    due.remove(0).run();
    tokens.put(EXPORTER.name(), token(EXPORTER.name(), EXPORTS));
    due.remove(0).run();
    assertEquals(1, kernel.applied.get(importer).imports().size());
    assertEquals(List.of(), due);
  }

  @Test
  void shouldLoadAStoredJwtThatNamesADestinationTwice() {
    put(
        EXPORTER.name(),
        "\"mappings\":{\"a\":[{\"subject\":\"b\"},{\"subject\":\"b\",\"cluster\":\"c\"}]}");
    assertEquals(2, kernel.applied.get(EXPORTER.name()).mappings().get(0).destinations().size());
  }

  @Test
  void shouldMatchImportsWithExportsByTheirHashes() {
    put(EXPORTER.name(), EXPORTS.replace("\"a\"", "\"a.{{account-hash()}}\""));
    put(IMPORTERS.get(0), IMPORTS.replace("\"a\"", "\"a.{{account-hash-import()}}\""));
    put(IMPORTERS.get(1), IMPORTS.replace("\"a\"", "\"a.{{account-hash()}}\""));
    put(IMPORTERS.get(2), IMPORTS);
    assertEquals(List.of(1, 0, 0), imports());
  }
}
