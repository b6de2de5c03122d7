package io.natrium.mqtt.account;

import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.spi.Registration;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.time.Backoff;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the accounts that have streams of MQTT, so that their wills do not wait for a client. A
 * stream shows as a subscriber of its subjects, so most other accounts are never asked. Owned by
 * the plugin's thread.
 */
final class AccountDiscovery {

  private static final long SCAN_MILLIS = 10_000;
  private static final long MIN_PAUSE_MILLIS = 1000;
  private static final long MAX_PAUSE_MILLIS = 300_000;

  /** A subscriber of all subjects looks like a stream, and would see the requests. */
  private static final long DOUBT_MILLIS = 10_000;

  private final Accounts accounts;
  private final Function<String, MqttAccount> open;
  private final Executor thread;
  private final Map<String, Candidate> byName = new ConcurrentHashMap<>();
  private final Set<Candidate> subscribed = new HashSet<>();
  private final Set<String> added = ConcurrentHashMap.newKeySet();
  private long scanAt = Long.MIN_VALUE;

  private final class Candidate {
    private final String name;
    private final List<Registration> watches;
    private boolean wildcard;
    private long askAt;
    private int attempts;

    Candidate(String name) {
      this.name = name;
      watches =
          List.of(
              accounts.watch(name, "$MQTT.none.x", null, thread, any -> wildcard = any),
              accounts.watch(name, RetainedMessages.PREFIX + 'x', null, thread, this::onInterest));
    }

    private void onInterest(boolean any) {
      if (any) {
        subscribed.add(this);
      } else {
        subscribed.remove(this);
      }
      askAt = Monotonic.millis();
      attempts = 1;
    }

    private void ask(long now) {
      if (now >= askAt + (wildcard ? DOUBT_MILLIS : 0) && accounts.spec(name).isPresent()) {
        askAt = now + Backoff.delay(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS, attempts);
        MqttAccount account = open.apply(name);
        attempts = account.isWatched() ? 1 : attempts + 1;
        account.watch();
      }
    }
  }

  AccountDiscovery(Accounts accounts, Function<String, MqttAccount> open, Executor thread) {
    this.accounts = accounts;
    this.open = open;
    this.thread = thread;
  }

  /** The server has a new account, or one that is back with other subscriptions. Thread: any. */
  void onAccount(String name) {
    added.add(name);
  }

  /** The accounts that it knows. Thread: any. */
  Set<String> names() {
    return Stream.concat(added.stream(), byName.keySet().stream()).collect(Collectors.toSet());
  }

  void onTime() {
    long now = Monotonic.millis();
    for (String name : List.copyOf(added)) {
      added.remove(name);
      forget(name);
      if (accounts.spec(name).isPresent() && !name.equals(accounts.system())) {
        byName.put(name, new Candidate(name));
      }
    }
    if (now >= scanAt) {
      scanAt = now + SCAN_MILLIS;
      byName.keySet().stream().filter(name -> accounts.spec(name).isEmpty()).forEach(this::forget);
    }
    subscribed.forEach(each -> each.ask(now));
  }

  private void forget(String name) {
    Candidate gone = byName.remove(name);
    if (gone != null) {
      gone.watches.forEach(Registration::close);
      subscribed.remove(gone);
    }
  }
}
