package io.natrium.tools.migrate.erase;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.copy.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What became of the streams of an erasure. It never has a filter. Thread: any. */
final class Receipt {
  static final int SKIPPED = 1;
  static final int PENDING = 3;

  private static final List<String> NEVER_REACHED =
      List.of(
          "backups, Chronicle queues for tailers, and old object versions in an S3 bucket",
          "copies in other accounts and domains, and at clients",
          "deleted streams, orphans, former replicas, and copies that a standby has set aside",
          "names and settings of streams and consumers, and other messages that quote the data",
          "logs and audit records that name the subject of a refused publish or subscription",
          "a standby until its next pass; check it with 'natrium erase --status'");

  private final Map<String, String> erased = new TreeMap<>();
  private final Map<String, String> pending = new TreeMap<>();
  private final Map<String, String> skipped = new TreeMap<>();
  private final Set<String> unreached = new TreeSet<>();

  /** Notes a stream whose erasure is stored, and pending until a status says otherwise. */
  synchronized void erased(String stream, String text) {
    erased.put(stream, text);
    pending.put(stream, "its servers have not been asked");
  }

  synchronized void skipped(String stream, String reason) {
    skipped.merge(
        stream, reason, (known, more) -> known.contains(more) ? known : known + "; " + more);
  }

  synchronized void unreached(String text) {
    unreached.add(text);
  }

  synchronized void pending(String stream, String reason) {
    pending.put(stream, reason);
  }

  synchronized List<String> pendingStreams() {
    return List.copyOf(pending.keySet());
  }

  /** Takes a server's answer on how far the replicas of a stream are. */
  synchronized void status(String stream, JsonObject answer) {
    List<String> reasons = new ArrayList<>();
    for (JsonObject replica : answer.objects("replicas")) {
      String name = replica.text("name");
      switch (replica.text("state")) {
        case "done" -> {}
        case "offline" -> reasons.add(name + " does not answer");
        case "behind" -> reasons.add(name + " is catching up");
        case "awaits_archive" -> reasons.add(name + " waits for the archive");
        default -> reasons.add(name + " is rewriting files");
      }
      if (replica.flag("damaged_files")) {
        unreached("damaged or quarantined files of " + name + ", and the purges noted for them");
      }
    }
    if (!answer.has("erasure")) {
      reasons.add("the stream no longer knows of an erasure; run the command again");
    }
    if (reasons.isEmpty()) {
      pending.remove(stream);
    } else {
      pending.put(stream, String.join(", ", reasons));
    }
  }

  /** Prints it, and returns the exit status. */
  synchronized int print(Report report) {
    Map<String, String> done = new TreeMap<>(erased);
    done.keySet().removeAll(pending.keySet());
    done.keySet().removeAll(skipped.keySet());
    section(report, "Done on all replicas and in archives:", done);
    Map<String, String> open = new TreeMap<>(pending);
    open.replaceAll((name, why) -> erased.containsKey(name) ? erased.get(name) + "; " + why : why);
    section(report, "Pending; the servers go on, and 'natrium erase --status' follows them:", open);
    section(report, "Skipped:", skipped);
    report.say("Not reached:");
    unreached.forEach(text -> report.say("  " + text));
    NEVER_REACHED.forEach(text -> report.say("  " + text));
    return !skipped.isEmpty() ? SKIPPED : !pending.isEmpty() ? PENDING : 0;
  }

  /** Prints a text for each stream, unless there are none. */
  static void section(Report report, String title, Map<String, String> streams) {
    if (!streams.isEmpty()) {
      report.say(title);
      int width = streams.keySet().stream().mapToInt(String::length).max().orElseThrow();
      streams.forEach(
          (name, text) -> report.say("  " + name + " ".repeat(width - name.length() + 2) + text));
    }
  }
}
