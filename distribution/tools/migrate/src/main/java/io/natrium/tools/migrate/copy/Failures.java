package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.state.TakenOverException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The failures of single streams in one pass of a standby. They end the pass only after the other
 * copies have got their new messages. Thread: any.
 */
final class Failures {

  private final boolean defers;
  private final Map<StreamCopy, MigrationException> failures = new ConcurrentHashMap<>();

  Failures(boolean defers) {
    this.defers = defers;
  }

  /** A step that says true for a copy that fails, or has failed before. */
  Predicate<StreamCopy> deferred(Predicate<StreamCopy> step) {
    return copy -> {
      try {
        return failures.containsKey(copy) || step.test(copy);
      } catch (DivergedException | TakenOverException concernsAll) {
        throw concernsAll;
      } catch (MigrationException e) {
        if (!defers || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        failures.put(copy, e);
        return true;
      }
    };
  }

  void throwFirst() {
    if (!failures.isEmpty()) {
      throw failures.values().iterator().next();
    }
  }
}
