package io.natrium.tools.migrate;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.time.Backoff;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.WrongSetupException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.finding.Findings;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import io.natrium.tools.migrate.state.TakenOverException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Repeats the passes of {@code follow} for some accounts, and after a failure begins again from
 * what the target has recorded. Owner: one thread.
 */
final class PassLoop {

  private static final Duration MIN_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

  /** Bounds the memory of a failure whose text keeps changing. */
  private static final int MAX_REMEMBERED = 10_000;

  /** What the loops of one run share. Thread: any. */
  static final class Shared {
    private final Options options;
    private final Report report;

    /** The lines since all accounts were last current, which are not printed again. */
    private final Set<String> printed = ConcurrentHashMap.newKeySet();

    /** The positions of the accounts whose follower this run has become. */
    private final Set<Integer> claimed = ConcurrentHashMap.newKeySet();

    private volatile Optional<String> superseded = Optional.empty();

    Shared(Options options, Report report) {
      this.options = options;
      this.report = report;
    }

    /** Why the run must not go on. */
    Optional<String> superseded() {
      return superseded;
    }

    boolean hasEnded() {
      return superseded.isPresent() || Thread.currentThread().isInterrupted();
    }

    void say(String line) {
      if (printed.size() > MAX_REMEMBERED) {
        printed.clear();
      }
      if (printed.add(line)) {
        report.say(line);
      }
    }
  }

  private enum Health {
    STARTING,
    CURRENT,
    IN_TROUBLE
  }

  private final Shared shared;
  private final Supplier<List<Selection>> read;

  /** The position of its first account. */
  private final int offset;

  private final boolean isApart;
  private volatile Health health = Health.STARTING;

  /** How many streams the last complete pass has covered. */
  private int streams;

  private int failures;

  PassLoop(Shared shared, Supplier<List<Selection>> read, int offset, boolean isApart) {
    this.shared = shared;
    this.read = read;
    this.offset = offset;
    this.isApart = isApart;
  }

  /** Any thread may ask. */
  boolean isCurrent() {
    return health == Health.CURRENT;
  }

  boolean isInTrouble() {
    return health == Health.IN_TROUBLE;
  }

  /** Runs until the run ends, or a condition holds between two passes. */
  void run(BooleanSupplier isDone) {
    health = Health.STARTING;
    BooleanSupplier goesOn = () -> !shared.hasEnded() && !isDone.getAsBoolean();
    while (goesOn.getAsBoolean()) {
      List<Selection> accounts = List.of();
      try {
        Retry.sleep(backoff());
        accounts = read.get();
        Optional<String> end = whyToEnd(accounts);
        if (end.isPresent()) {
          shared.superseded = end;
          return;
        }
        follow(accounts, goesOn);
      } catch (WrongSetupException e) {
        throw e;
      } catch (TakenOverException e) {
        failures++; // the records say whether that is the end
      } catch (MigrationException | JsonException e) {
        failures++;
        if (!Thread.currentThread().isInterrupted()) {
          onProblem(accounts, String.valueOf(e.getMessage()));
        }
      }
      for (int i = 0; i < accounts.size(); i++) {
        if (accounts.get(i).migration().ledger().isFollower()) {
          shared.claimed.add(offset + i);
        }
      }
    }
  }

  /** Each new beginning asks about every stream, so a lasting failure is retried slowly. */
  private Duration backoff() {
    return Duration.ofMillis(Backoff.delay(MIN_PAUSE.toMillis(), MAX_BACKOFF.toMillis(), failures));
  }

  private Optional<String> whyToEnd(List<Selection> accounts) {
    for (int i = 0; i < accounts.size(); i++) {
      Selection account = accounts.get(i);
      for (StreamRecord each : account.records()) {
        if (each.phase().isDecided()) {
          return Optional.of(
              "the target has taken over "
                  + account.ref(each.stream())
                  + "; a new standby needs a target without these streams and without "
                  + Ledger.STREAM);
        }
      }
      Ledger ledger = account.migration().ledger();
      if (shared.claimed.contains(offset + i) && !ledger.isFollower()) {
        return Optional.of(
            ledger.heartbeat().isPresent()
                ? "another 'follow' has taken over"
                : "the standby was removed from the target");
      }
    }
    return Optional.empty();
  }

  private void follow(List<Selection> accounts, BooleanSupplier goesOn) {
    for (Selection account : accounts) {
      if (!account.records(Phase.FENCED).isEmpty() || !account.records(Phase.ABORTING).isEmpty()) {
        throw new MigrationException("a switch or an abort is unfinished");
      }
      warnOfOtherAccount(account.migration());
    }
    Standby standby =
        new Standby(
            accounts, shared.options, isApart, () -> new Findings(shared.report, shared.printed));
    boolean hadGap = false;
    while (goesOn.getAsBoolean()) {
      long start = System.nanoTime();
      Optional<String> gap = standby.pass();
      if (gap.isEmpty()) {
        onComplete(standby.size());
      } else if (hadGap) { // a single one is normal, as when a stream is created during the pass
        onProblem(accounts, gap.get());
      }
      hadGap = gap.isPresent();
      Retry.sleep(shared.options.interval().minusNanos(System.nanoTime() - start));
    }
  }

  /** That can be intended, but more often the credentials of two accounts are mixed up. */
  private void warnOfOtherAccount(Migration migration) {
    String from = migration.origin().accountName();
    String to = migration.target().accountName();
    if (!from.equals(to) && Stream.of(from, to).noneMatch(it -> it.isEmpty() || it.equals("$G"))) {
      shared.say("Warning: the streams of account " + from + " are copied into account " + to);
    }
  }

  private void onComplete(int count) {
    if (!isApart) {
      if (health != Health.CURRENT || count != streams) {
        shared.report.say(
            "Following " + Report.count(count, "stream") + "; the standby is current");
      }
      shared.printed.clear();
    }
    health = Health.CURRENT;
    streams = count;
    failures = 0;
  }

  /** Of several accounts, each one's own loop finds out whether the problem is its own. */
  private void onProblem(List<Selection> accounts, String cause) {
    health = Health.IN_TROUBLE;
    String account = isApart ? " for account " + name(accounts) : "";
    shared.say("Warning: the standby is not current" + account + ": " + cause);
    try {
      if (accounts.size() == 1 && accounts.get(0).migration().ledger().isFollower()) {
        accounts.get(0).migration().ledger().noteProblem(cause);
      }
    } catch (TakenOverException e) {
      failures = 0; // the records say why, and need no pause
    } catch (MigrationException | JsonException e) {
      shared.say("Warning: cannot record that at the target: " + e.getMessage());
    }
  }

  private String name(List<Selection> accounts) {
    return accounts.isEmpty()
        ? "no. " + (offset + 1)
        : accounts.get(0).migration().report().account();
  }
}
