package io.natrium.jetstream.host;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Sessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clients of all shards, which follow their accounts. Thread: any. */
final class AccountClients {

  private static final Logger LOG = LoggerFactory.getLogger(AccountClients.class);

  /** A client with its outbox and its table of subscriptions, beside what the kernel counts. */
  private static final int CLIENT_BYTES = 4 << 10;

  private final HeapMeter heap;
  private final Sessions sessions;
  private final Predicate<String> isEntitled;
  private final Map<String, List<AccountClient>> byAccount = new HashMap<>();

  /** Accounts with streams that the server has not had since the start. */
  private final Set<String> missing = ConcurrentHashMap.newKeySet();

  /**
   * Begins without clients.
   *
   * @param isEntitled whether an account is there and may use JetStream
   */
  AccountClients(Sessions sessions, MemoryBudget memory, Predicate<String> isEntitled) {
    heap = memory.meter("jetstream_accounts", HeapMeter.Kind.LASTING, memory.total() / 8);
    this.sessions = sessions;
    this.isEntitled = isEntitled;
  }

  /**
   * Opens a client. That of a missing account subscribes when the account comes, before its first
   * user.
   */
  synchronized InternalClient open(String account) {
    // It is never refused, because the account may have stored streams.
    AccountClient client = new AccountClient(change -> heap.add((long) change * CLIENT_BYTES));
    byAccount.computeIfAbsent(account, name -> new ArrayList<>()).add(client);
    try {
      client.resume(() -> connect(account));
    } catch (IllegalArgumentException unknown) {
      missing.add(account);
      return client;
    }
    if (!isEntitled.test(account)) {
      client.suspend();
    }
    return client;
  }

  /** Asks the server for the missing accounts, which makes its resolver look for them again. */
  void findMissing() {
    missing.removeIf(this::exists);
  }

  private boolean exists(String account) {
    try {
      connect(account).close();
      return true;
    } catch (IllegalArgumentException unknown) {
      return false;
    }
  }

  private InternalClient connect(String account) {
    return sessions.onBehalf(account, "JetStream");
  }

  /** Suspends or resumes the clients of an account that has changed. */
  void follow(String account) {
    for (AccountClient client : of(account)) {
      if (isEntitled.test(account)) {
        resume(client, account);
      } else {
        client.suspend();
      }
    }
  }

  private void resume(AccountClient client, String account) {
    try {
      client.resume(() -> connect(account));
    } catch (
        IllegalStateException
            stopped) { // after a failed start, the kernel closes the clients first
      LOG.debug("JetStream has stopped before it could serve an account", stopped);
    }
  }

  synchronized List<String> accounts() {
    return List.copyOf(byAccount.keySet());
  }

  private synchronized List<AccountClient> of(String account) {
    return List.copyOf(byAccount.getOrDefault(account, List.of()));
  }
}
