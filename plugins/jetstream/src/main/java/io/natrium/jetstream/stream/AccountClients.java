package io.natrium.jetstream.stream;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Sessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The clients of all shards, which follow their accounts. Thread: any. */
final class AccountClients {

  private final Sessions sessions;
  private final Predicate<String> isEntitled;
  private final Map<String, List<AccountClient>> byAccount = new HashMap<>();

  /**
   * Begins without clients.
   *
   * @param isEntitled whether an account is there and may use JetStream
   */
  AccountClients(Sessions sessions, Predicate<String> isEntitled) {
    this.sessions = sessions;
    this.isEntitled = isEntitled;
  }

  /** Opens a client, null if there is no such account. */
  synchronized InternalClient open(String account) {
    AccountClient client;
    try {
      client = new AccountClient(connect(account));
    } catch (IllegalArgumentException e) {
      return null; // it may come with the next reload
    }
    byAccount.computeIfAbsent(account, name -> new ArrayList<>()).add(client);
    if (!isEntitled.test(account)) {
      client.suspend();
    }
    return client;
  }

  private InternalClient connect(String account) {
    return sessions.internal(account, "JetStream");
  }

  /** Suspends or resumes the clients of an account that has changed. */
  void follow(String account) {
    for (AccountClient client : of(account)) {
      if (isEntitled.test(account)) {
        client.resume(() -> connect(account));
      } else {
        client.suspend();
      }
    }
  }

  private synchronized List<AccountClient> of(String account) {
    return List.copyOf(byAccount.getOrDefault(account, List.of()));
  }
}
