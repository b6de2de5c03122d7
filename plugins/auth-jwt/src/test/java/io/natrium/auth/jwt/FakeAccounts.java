package io.natrium.auth.jwt;

import io.natrium.spi.Registration;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.session.MessageSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Keeps what is applied. */
final class FakeAccounts implements Accounts {

  final Map<String, AccountSpec> applied = new ConcurrentHashMap<>();
  final List<String> reviewed = new ArrayList<>();
  CompletableFuture<Void> outcome = CompletableFuture.completedFuture(null);

  @Override
  public Set<String> configured() {
    return Set.of();
  }

  @Override
  public String system() {
    return "$SYS";
  }

  @Override
  public Optional<AccountSpec> spec(String name) {
    return Optional.ofNullable(applied.get(name));
  }

  @Override
  public CompletionStage<Void> apply(AccountSpec spec) {
    applied.put(spec.name(), spec);
    return outcome;
  }

  @Override
  public CompletionStage<Void> retire(String name) {
    applied.remove(name);
    return CompletableFuture.completedStage(null);
  }

  @Override
  public Registration source(Consumer<String> source) {
    return () -> {};
  }

  @Override
  public CompletionStage<Void> review(String name) {
    reviewed.add(name);
    return CompletableFuture.completedStage(null);
  }

  @Override
  public Registration offer(Offer offer, Function<String, Optional<MessageSink>> sinks) {
    return () -> {};
  }

  @Override
  public Registration lendSystemService(String subject, Predicate<String> borrowers) {
    return () -> {};
  }

  @Override
  public void connectedElsewhere(
      String account, String server, int connections, int leafNodes, boolean makesRoom) {
    throw new UnsupportedOperationException("no other servers here");
  }

  @Override
  public Registration watch(
      String account, String subject, String queue, Executor executor, Consumer<Boolean> listener) {
    return () -> {};
  }
}
