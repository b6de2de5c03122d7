package io.natrium.tools.migrate.balance;

import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.client.Client;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.Settings;
import io.natrium.tools.migrate.copy.Report;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Prints the cluster's plan, and has it carried out. Owner: the main thread. */
final class Balancing {

  private static final String PLAN = "BALANCE.PLAN";
  private static final Duration FIRST_ANSWER = Duration.ofSeconds(3);
  private static final Duration MIN_PAUSE = Duration.ofMillis(200);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private final JetStream cluster;
  private final JetStream impatient;
  private final Duration timeout;
  private final Report report;
  private String status = "";
  private long statusSince;

  Balancing(Client client, Settings settings, Duration timeout, Report report) {
    this.timeout = timeout;
    this.report = report;
    cluster = new JetStream(client, settings, timeout);
    impatient = new JetStream(client, settings, FIRST_ANSWER);
  }

  /** Other accounts, single servers and other releases do not answer at all. */
  private JsonObject firstPlan() {
    impatient.serverInfo();
    try {
      return impatient.request(PLAN, Map.of());
    } catch (MigrationException e) {
      throw new MigrationException(
          e.reason()
              + "; it needs a user of the system account, and a cluster of Natrium with a meta leader",
          e);
    }
  }

  void show() {
    JsonObject plan = firstPlan();
    printServers(plan);
    if (!plan.text("obstacle").isEmpty()) {
      throw new MigrationException("there is no plan while " + plan.text("obstacle"));
    }
    List<JsonObject> moves = plan.objects("moves");
    moves.forEach(move -> report.say(describe(move)));
    report.say(
        moves.isEmpty()
            ? "Nothing to move."
            : Report.count(moves.size(), "move")
                + " of "
                + Report.size(moves.stream().mapToDouble(move -> move.number("bytes")).sum())
                + (plan.flag("more") ? ", and more after these" : "")
                + ". Run again with --apply.");
  }

  void apply() {
    JsonObject plan = firstPlan();
    printServers(plan);
    int moved = 0;
    int skipped = 0;
    boolean goesOn = true;
    while (goesOn) {
      if (plan.text("obstacle").isEmpty()) {
        List<JsonObject> moves = plan.objects("moves");
        for (int at = 0; at < moves.size(); at++) {
          report.say("[" + (at + 1) + "/" + moves.size() + "] " + describe(moves.get(at)));
          if (move(moves.get(at))) {
            moved++;
          } else {
            skipped++;
          }
        }
        goesOn = plan.flag("more") && skipped == 0;
      } else {
        await("waiting: " + plan.text("obstacle"), MAX_PAUSE);
      }
      plan = cluster.request(PLAN, Map.of());
    }
    if (moved > 0) {
      printServers(plan);
    }
    report.say(
        moved + skipped == 0
            ? "Nothing to move."
            : "Moved " + Report.count(moved, "replica") + ".");
    if (skipped > 0) {
      throw new MigrationException(
          "skipped " + Report.count(skipped, "move") + "; run it again for a new plan");
    }
  }

  /** Returns false if the move is not possible any more. */
  private boolean move(JsonObject move) {
    long start = System.nanoTime();
    Map<String, Object> request = new HashMap<>(Map.of("begin", true));
    List.of("account", "stream", "from", "to").forEach(name -> request.put(name, move.text(name)));
    status = "";
    while (true) {
      JsonObject answer;
      try {
        answer = cluster.request("BALANCE.MOVE", request);
      } catch (RejectedException e) {
        report.say("  skipped: " + e.reason());
        return false;
      }
      Duration pause = System.nanoTime() - start < MAX_PAUSE.toNanos() ? MIN_PAUSE : MAX_PAUSE;
      switch (answer.text("state")) {
        case "done" -> {
          report.say("  done in " + Report.since(start));
          return true;
        }
        case "moving" -> {
          request.put("begin", false); // or it would undo an operator's cancellation
          await("copied " + Report.size((double) answer.number("copied")), pause);
        }
        case "waiting" -> await("waiting: " + answer.text("reason"), pause);
        default -> {
          report.say("  skipped: " + answer.text("reason"));
          return false;
        }
      }
    }
  }

  /** Pauses, and gives up on a status that stays the same. Short waits print nothing. */
  private void await(String current, Duration pause) {
    if (pause.equals(MAX_PAUSE)) {
      if (!current.equals(status)) {
        status = current;
        statusSince = System.nanoTime();
        report.say("  " + current);
      } else if (System.nanoTime() - statusSince > timeout.toNanos()) {
        throw new MigrationException(
            "no progress for "
                + GoDuration.format(timeout)
                + " ("
                + current
                + "); a move that has begun goes on in the cluster");
      }
    }
    Retry.sleep(pause);
  }

  private static String describe(JsonObject move) {
    return "%s > %s (%s): %s -> %s"
        .formatted(
            move.text("account"),
            move.text("stream"),
            Report.size((double) move.number("bytes")),
            move.text("from"),
            move.text("to"));
  }

  private void printServers(JsonObject plan) {
    String row = "%-20s %-12s %8s %8s %14s";
    report.say(row.formatted("SERVER", "CLUSTER", "LEADERS", "REPLICAS", "SIZE"));
    for (JsonObject server : plan.objects("servers")) {
      report.say(
          row.formatted(
              server.text("name"),
              server.text("cluster"),
              server.number("leaders"),
              server.number("replicas"),
              Report.size((double) server.number("bytes"))));
    }
  }
}
