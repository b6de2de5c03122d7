package io.natrium.jetstream.api;

import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.spi.json.JsonOut;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers requests on a server without a cluster. Its system account can also delete all streams of
 * an account (JS-022). Thread: any.
 */
final class StandaloneResponder implements Responder {

  private static final Logger LOG = LoggerFactory.getLogger(StandaloneResponder.class);

  private final ApiAccounts accounts;
  private final Function<String, JetStreamAccount> stored;
  private final LocalResponder local;
  private final LocalResponder system;

  /** Makes the responder; {@code stored} also knows the accounts that were removed. */
  StandaloneResponder(
      ApiAccounts accounts, Function<String, JetStreamAccount> stored, LocalResponder local) {
    this.accounts = accounts;
    this.stored = stored;
    this.local = local;
    Endpoint purge = Endpoint.request("ACCOUNT.PURGE", 1, "account_purge", this::purge);
    system =
        new LocalResponder(
            new Endpoints(List.of(purge)),
            stored.andThen(Optional::of),
            local.options(),
            local.executor());
  }

  @Override
  public Optional<Endpoints.Match> find(ApiAccount account, String subject) {
    return responder(account, subject).find(account, subject);
  }

  @Override
  public CompletionStage<Reply> answer(
      ApiAccount account, ApiRequest request, Endpoints.Match found) {
    return responder(account, request.subject()).answer(account, request, found);
  }

  private Responder responder(ApiAccount account, String subject) {
    return accounts.isSystem(account) && system.find(account, subject).isPresent() ? system : local;
  }

  private CompletionStage<Consumer<JsonOut>> purge(ApiCall call) {
    String name = call.names().get(0);
    ApiAccount turn = Optional.ofNullable(accounts.get(name)).orElse(call.account());
    return turn.changes()
        .add(() -> deleteStreams(name))
        .thenApply(deleted -> out -> out.name("initiated").value(true));
  }

  private CompletionStage<Void> deleteStreams(String account) {
    AccountStreams streams = stored.apply(account).streams();
    List<String> names = streams.names();
    LOG.info("Purge request for account {} (streams: {})", account, names.size());
    return CompletableFuture.allOf(
        names.stream()
            .map(name -> streams.delete(name).thenRun(() -> tellDeleted(account, name)))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new));
  }

  private void tellDeleted(String account, String stream) {
    accounts
        .served(account)
        .map(served -> accounts.get(account))
        .ifPresent(owner -> StreamEndpoints.tell(owner.advisories(), "DELETED", "delete", stream));
  }
}
