package io.natrium.tools.migrate;

import io.natrium.spi.json.JsonException;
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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * {@code natrium migrate follow}. It repeats passes until it is stopped, and after a failure begins
 * again from what the target has recorded. Owner: the main thread.
 */
final class Follow {
  /** The exit status that tells a service manager not to start it again. */
  static final int SUPERSEDED = 3;

  private static final Duration MIN_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

  /** Bounds the memory of a failure whose text keeps changing. */
  private static final int MAX_REMEMBERED = 10_000;

  private final Supplier<List<Selection>> read;
  private final Options options;
  private final Report report;

  /** The lines since the last complete pass, which are not printed again. */
  private final Set<String> printed = new HashSet<>();

  /** The positions of the accounts whose follower this run has become. */
  private final Set<Integer> claimed = new HashSet<>();

  /** How many streams the last pass has covered; -1 if it was not complete. */
  private int current = -1;

  private int failures;

  Follow(Supplier<List<Selection>> read, Options options, Report report) {
    this.read = read;
    this.options = options;
    this.report = report;
  }

  /** Returns the exit status. */
  int run() {
    while (!Thread.currentThread().isInterrupted()) {
      List<Selection> accounts = List.of();
      try {
        Retry.sleep(backoff());
        accounts = read.get();
        Optional<String> end = whyToEnd(accounts);
        if (end.isPresent()) {
          report.say("Stopped following: " + end.get());
          return SUPERSEDED;
        }
        follow(accounts);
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
          claimed.add(i);
        }
      }
    }
    report.say("Stopped following");
    return 0;
  }

  /** Each new beginning asks about every stream, so a lasting failure is retried slowly. */
  private Duration backoff() {
    Duration pause = MIN_PAUSE.multipliedBy((1L << Math.min(failures, 10)) - 1);
    return pause.compareTo(MAX_BACKOFF) < 0 ? pause : MAX_BACKOFF;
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
      if (claimed.contains(i) && !ledger.isFollower()) {
        return Optional.of(
            ledger.heartbeat().isPresent()
                ? "another 'follow' has taken over"
                : "the standby was removed from the target");
      }
    }
    return Optional.empty();
  }

  /** Ends only with an exception. */
  private void follow(List<Selection> accounts) {
    for (Selection account : accounts) {
      if (!account.records(Phase.FENCED).isEmpty() || !account.records(Phase.ABORTING).isEmpty()) {
        throw new MigrationException("a switch or an abort is unfinished");
      }
      warnOfOtherAccount(account.migration());
    }
    Standby standby = new Standby(accounts, options, () -> new Findings(report, printed));
    boolean hadGap = false;
    while (true) {
      long start = System.nanoTime();
      Optional<String> gap = standby.pass();
      if (gap.isEmpty()) {
        onComplete(standby.size());
      } else if (hadGap) { // a single one is normal, as when a stream is created during the pass
        onProblem(accounts, gap.get());
      }
      hadGap = gap.isPresent();
      Retry.sleep(options.interval().minusNanos(System.nanoTime() - start));
    }
  }

  /** That can be intended, but more often the credentials of two accounts are mixed up. */
  private void warnOfOtherAccount(Migration migration) {
    String from = migration.origin().accountName();
    String to = migration.target().accountName();
    if (!from.equals(to) && Stream.of(from, to).noneMatch(it -> it.isEmpty() || it.equals("$G"))) {
      say("Warning: the streams of account " + from + " are copied into account " + to);
    }
  }

  private void onComplete(int streams) {
    if (streams != current) {
      report.say("Following " + Report.count(streams, "stream") + "; the standby is current");
    }
    current = streams;
    failures = 0;
    printed.clear();
  }

  private void onProblem(List<Selection> accounts, String cause) {
    current = -1;
    if (printed.size() > MAX_REMEMBERED) {
      printed.clear();
    }
    say("Warning: the standby is not current: " + cause);
    try {
      accounts.stream()
          .map(each -> each.migration().ledger())
          .filter(Ledger::isFollower)
          .forEach(ledger -> ledger.noteProblem(cause));
    } catch (TakenOverException e) {
      failures = 0; // the records say why, and need no pause
    } catch (MigrationException | JsonException e) {
      say("Warning: cannot record that at the target: " + e.getMessage());
    }
  }

  private void say(String line) {
    if (printed.add(line)) {
      report.say(line);
    }
  }
}
