package io.natrium.tools.migrate.erase;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Listing;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The server's requests for erasures. Thread: any.
 *
 * @param timeout how long to wait for a purge, and for the replicas
 */
record ErasureApi(JetStream server, Duration timeout) {
  /** The count of a stream for a user who may not read all those subjects. */
  static final long UNKNOWN = -1;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration ELECTION_TIME = Duration.ofSeconds(20);
  private static final Duration STATUS_TIME = Duration.ofSeconds(8);

  /** Lists again while some have no leader, for as long as an election may take. */
  static <T> Listing<T> afterElections(Supplier<Listing<T>> list) {
    long deadline = System.nanoTime() + ELECTION_TIME.toNanos();
    Listing<T> found = list.get();
    while (!found.silent().isEmpty() && System.nanoTime() - deadline < 0) {
      Retry.sleep(POLL_INTERVAL);
      found = list.get();
    }
    return found;
  }

  /** How many messages an erasure would remove. */
  long count(String stream, List<String> filters, String id) {
    return server
        .retry()
        .run(answerTime -> prepare(stream, filters, id, answerTime))
        .number("messages", UNKNOWN);
  }

  private JsonObject prepare(String stream, List<String> filters, String id, Duration answerTime) {
    return server.attempt(
        "STREAM.ERASE.PREPARE." + stream, Map.of("filters", filters, "id", id), answerTime);
  }

  /** Has the erasure stored, and returns how many messages the last attempt has removed. */
  long erase(String stream, List<String> filters, String id) {
    return server
        .retry()
        .run(
            answerTime -> {
              String ticket = prepare(stream, filters, id, answerTime).text("ticket");
              try {
                return confirm(stream, ticket, answerTime);
              } catch (RejectedException e) {
                throw e.reason().contains("unknown erasure ticket")
                    ? new UnavailableException(e.reason()) // the stream has another leader
                    : e;
              }
            });
  }

  /** A purge before sequence 1 removes nothing, should it reach a server without erasures. */
  private long confirm(String stream, String ticket, Duration answerTime) {
    JsonObject answer =
        server.attempt(
            "STREAM.PURGE." + stream,
            Map.of("seq", 1, "erasure", ticket),
            answerTime.plus(timeout));
    if (!answer.has("erasure_id")) {
      throw new MigrationException("its server has not confirmed the erasure");
    }
    return answer.number("purged");
  }

  /** Asks about the pending streams of a receipt once. */
  void update(Receipt receipt) {
    Workers.each(
        receipt.pendingStreams(),
        stream -> {
          try {
            receipt.status(
                stream, server.attempt("STREAM.ERASE.STATUS." + stream, Map.of(), STATUS_TIME));
          } catch (MigrationException e) {
            receipt.pending(stream, e.reason());
          }
        });
  }

  /** Asks until none is pending, or the time is up. */
  void await(Receipt receipt) {
    long deadline = System.nanoTime() + timeout.toNanos();
    update(receipt);
    while (!receipt.pendingStreams().isEmpty() && System.nanoTime() - deadline < 0) {
      Retry.sleep(POLL_INTERVAL);
      update(receipt);
    }
  }
}
