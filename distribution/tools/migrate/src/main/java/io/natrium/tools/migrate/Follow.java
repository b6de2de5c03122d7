package io.natrium.tools.migrate;

import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Report;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * {@code natrium migrate follow}. One {@link PassLoop} covers all accounts, because a job's result
 * may be in another account. While any is in trouble, each has a loop and a thread of its own.
 * Owner: the main thread.
 */
record Follow(Sides sides, Options options, Report report) {

  /** The exit status that tells a service manager not to start it again. */
  static final int SUPERSEDED = 3;

  /** Returns the exit status. */
  int run() {
    int accounts = options.accounts().size();
    PassLoop.Shared shared = new PassLoop.Shared(options, report);
    PassLoop together = new PassLoop(shared, sides::read, 0, false);
    while (!shared.hasEnded()) {
      together.run(() -> accounts > 1 && together.isInTrouble());
      if (!shared.hasEnded()) {
        shared.say(
            "Warning: until all accounts are current, their copies keep finished jobs, whose results may be missing");
        followApart(shared, accounts);
      }
    }
    report.say("Stopped following" + shared.superseded().map(why -> ": " + why).orElse(""));
    return shared.superseded().isPresent() ? SUPERSEDED : 0;
  }

  private void followApart(PassLoop.Shared shared, int accounts) {
    List<PassLoop> loops =
        IntStream.range(0, accounts)
            .mapToObj(i -> new PassLoop(shared, () -> List.of(sides.read(i)), i, true))
            .toList();
    AtomicBoolean isOver = new AtomicBoolean();
    BooleanSupplier mayJoin =
        () -> {
          isOver.compareAndSet(false, loops.stream().allMatch(PassLoop::isCurrent));
          return isOver.get();
        };
    try {
      Workers.map(
          loops,
          loop -> {
            loop.run(mayJoin);
            return loop;
          },
          accounts);
    } catch (MigrationException e) {
      if (!Thread.currentThread().isInterrupted()) {
        throw e;
      }
    }
  }
}
