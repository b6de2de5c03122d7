package io.natrium.jetstream.api;

import io.natrium.jetstream.cluster.ApiCounts;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ConfiguredStreams;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.auth.Grant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** All accounts, and what they have reserved together. Thread: any. */
final class ApiAccounts implements ToLongFunction<Storage> {

  private final Function<String, Optional<JetStreamAccount>> served;
  private final Map<String, ApiAccount> accounts = new ConcurrentHashMap<>();
  private volatile String system = "";
  private volatile Function<String, Optional<AccountSpec>> specs = name -> Optional.empty();

  /** Makes the accounts; {@code served} is empty for those that may not use JetStream. */
  ApiAccounts(Function<String, Optional<JetStreamAccount>> served) {
    this.served = served;
  }

  /** Adds an account, in place of a former one of that name. */
  void add(ApiAccount account) {
    ApiAccount former = accounts.put(account.name(), account);
    if (former != null) {
      former.close();
    }
  }

  /** A removed account keeps only its counts, for the totals. */
  void changed(String name) {
    ApiAccount account = accounts.get(name);
    if (account != null && specs.apply(name).isEmpty()) {
      account.leave();
    }
  }

  /** An account that was added. */
  ApiAccount get(String name) {
    return accounts.get(name);
  }

  /** Names the account of the server itself. */
  void systemIs(String name) {
    system = name;
  }

  void specifyBy(Accounts inServer) {
    specs = inServer::spec;
  }

  /** The name of an account for people. */
  String label(String name) {
    return specs.apply(name).map(AccountSpec::label).orElse(name);
  }

  /** Whether allow lists too hold for the stored messages of an account. */
  boolean limitsReads(ApiAccount account) {
    return specs.apply(account.name()).filter(ReadLimit::appliesIn).isPresent();
  }

  /** The most that a client of an account may publish, on a server with some limit. */
  long maxPayload(ApiAccount account, int ofServer) {
    long own = specs.apply(account.name()).map(spec -> spec.limits().payload()).orElse(-1L);
    return own > 0 ? Math.min(own, ofServer) : ofServer;
  }

  /** A request as it is, or without the right to read if it needs a limit and may lack it. */
  ApiRequest limited(ApiAccount account, ApiRequest request, boolean isChecked) {
    return isChecked || !limitsReads(account) ? request : request.readingNothing();
  }

  /** Whether it is the default account, and the server has no other than its own. */
  boolean isOnlyOne(ApiAccount account) {
    return account.name().equals(Grant.GLOBAL_ACCOUNT)
        && accounts.keySet().stream()
            .allMatch(name -> name.equals(account.name()) || name.equals(system));
  }

  /** The account of the server itself, empty if it has none. */
  Optional<ApiAccount> system() {
    return Optional.ofNullable(accounts.get(system));
  }

  boolean isSystem(ApiAccount account) {
    return account.name().equals(system);
  }

  /** The answered requests of each account that has made any. */
  Map<String, ApiCounts> counts() {
    return all().stream()
        .filter(account -> account.counts().total() > 0)
        .collect(Collectors.toMap(ApiAccount::name, ApiAccount::counts));
  }

  /** Every account. */
  Collection<ApiAccount> all() {
    return accounts.values();
  }

  /** The streams, consumers and limits of an account; empty if it may not use JetStream. */
  Optional<JetStreamAccount> served(String name) {
    return served.apply(name);
  }

  /** Bytes that streams of a kind may take by their {@code max_bytes}, in all accounts. */
  @Override
  public long applyAsLong(Storage storage) {
    return accounts.values().stream()
        .flatMap(account -> withCreations(account).stream())
        .mapToLong(streams -> reserved(streams, storage))
        .sum();
  }

  private Optional<ConfiguredStreams> withCreations(ApiAccount account) {
    return served(account.name())
        .map(served -> account.changes().beside(served.streams().as(Access.SERVER)));
  }

  /** Bytes that streams of a kind may take in one account. */
  static long reserved(JetStreamAccount account, Storage storage) {
    return reserved(account.streams().as(Access.SERVER), storage);
  }

  private static long reserved(ConfiguredStreams streams, Storage storage) {
    return streams.configs().stream()
        .filter(config -> config.storage() == storage)
        .mapToLong(ArchivePolicy::reservedBytes)
        .filter(bytes -> bytes > 0)
        .sum();
  }
}
