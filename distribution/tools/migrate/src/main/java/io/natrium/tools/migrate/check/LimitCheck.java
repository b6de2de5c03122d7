package io.natrium.tools.migrate.check;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Ledger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks that the copies and the ledger fit into the target's account together. Owner: the main
 * thread.
 *
 * @param renamed copies that will be set aside under other names
 * @param counts which refusals of the target are reported
 */
record LimitCheck(
    Migration migration, List<StreamInfo> renamed, Predicate<RejectedException> counts) {
  LimitCheck(Migration migration) {
    this(migration, List.of(), any -> true);
  }

  /** Why the new copies do not fit beside those that are set aside. */
  static Optional<String> lackOfRoom(
      Migration migration, List<Candidate> candidates, List<StreamInfo> renamed) {
    LimitCheck check = new LimitCheck(migration, renamed, RejectedException::lacksRoom);
    return check
        .run(candidates)
        .or(
            () ->
                Workers.map(
                        candidates, each -> check.ask(each.standby(), 0, each.name() + " must fit"))
                    .stream()
                    .flatMap(Optional::stream)
                    .findFirst());
  }

  /** A stream that the target will have. */
  private record Planned(JsonObject config, long bytes) {
    long replicas() {
      return config.number("num_replicas");
    }

    long reserved() {
      return Math.max(0, config.number("max_bytes"));
    }

    boolean takes(String storage) {
      return config.text("storage").equals(storage)
          && !config.object("metadata").has("natrium.archive");
    }
  }

  /** The first limit that is too low, with the remedy. */
  Optional<String> run(List<Candidate> candidates) {
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    JetStream target = migration.target();
    JsonObject account = target.request("INFO", Map.of());
    Map<String, Planned> planned = new ConcurrentHashMap<>();
    candidates.forEach(
        each -> planned.put(each.name(), new Planned(each.standby(), each.origin().bytes())));
    long replicas = planned.values().stream().mapToLong(Planned::replicas).max().orElseThrow();
    for (StreamInfo each : renamed) {
      JsonObject config = Configs.renamed(each);
      planned.put(config.text("name"), new Planned(config, each.bytes()));
      // The former copy stays until all its messages have moved.
      planned.computeIfPresent(
          each.name(),
          (name, next) -> new Planned(next.config(), Math.max(next.bytes(), each.bytes())));
    }
    Workers.each(
        target.streamNames().stream().filter(name -> !planned.containsKey(name)).toList(),
        name ->
            target
                .probe(target.subject("STREAM.INFO." + name))
                .map(info -> new StreamInfo(info, 0))
                .ifPresent(info -> planned.put(name, new Planned(info.config(), info.bytes()))));
    boolean needsLedger = !planned.containsKey(Ledger.STREAM);
    JsonObject ledger =
        Ledger.config(
            replicas,
            limits(account, Ledger.config(replicas, false).number("num_replicas"))
                .flag("max_bytes_required"));
    // The target does not bill the records.
    planned.compute(
        Ledger.STREAM, (name, known) -> new Planned(known == null ? ledger : known.config(), 0));
    return planned.values().stream()
        .collect(Collectors.groupingBy(each -> account.has("tiers") ? each.replicas() : 0))
        .entrySet()
        .stream()
        .flatMap(
            tier ->
                checkTier(limits(account, tier.getKey()), tier.getKey(), tier.getValue()).stream())
        .findFirst()
        .or(() -> needsLedger ? ask(ledger, 0, "the command needs this stream") : Optional.empty())
        .or(() -> checkServer(candidates, planned.values(), "file"))
        .or(() -> checkServer(candidates, planned.values(), "memory"));
  }

  private static JsonObject limits(JsonObject account, long replicas) {
    return (account.has("tiers") ? account.object("tiers").object("R" + replicas) : account)
        .object("limits");
  }

  /** Without tiers, which is tier 0, every replica counts. */
  private static Optional<String> checkTier(JsonObject limits, long tier, List<Planned> streams) {
    long maxStreams = limits.number("max_streams");
    if (maxStreams > 0 && streams.size() > maxStreams) {
      return Optional.of(tooLow("max_streams", tier, maxStreams, streams.size()));
    }
    for (String storage : List.of("file", "memory")) {
      long max = limits.number(storage.equals("file") ? "max_storage" : "max_memory", -1);
      long needed = needed(streams, storage, tier == 0);
      if (max >= 0 && needed > max) {
        return Optional.of(tooLow("max_" + storage, tier, max, needed));
      }
    }
    return Optional.empty();
  }

  /** Reservations and stored bytes are limited separately. The sums may exceed a long. */
  private static long needed(Collection<Planned> streams, String storage, boolean countsReplicas) {
    double reserved = 0;
    double stored = 0;
    for (Planned each : streams) {
      if (each.takes(storage)) {
        double copies = countsReplicas ? (double) each.replicas() : 1;
        reserved += copies * each.reserved();
        stored += copies * each.bytes();
      }
    }
    return (long) Math.max(reserved, stored);
  }

  private static String tooLow(String limit, long tier, long is, long needed) {
    return "the copies and this stream of the command exceed the account's %s of %d%s; raise it to %d at the target"
        .formatted(limit, is, tier == 0 ? "" : " in tier R" + tier, needed);
  }

  /** Only the server knows its own limit, so it is asked as if one copy held everything. */
  private Optional<String> checkServer(
      List<Candidate> candidates, Collection<Planned> all, String storage) {
    return candidates.stream()
        .map(each -> new Planned(each.standby(), 0))
        .filter(each -> each.takes(storage))
        .findFirst()
        .flatMap(
            one ->
                ask(
                    one.config(),
                    needed(
                        all.stream().filter(each -> each.replicas() == one.replicas()).toList(),
                        storage,
                        false),
                    "the account's " + storage + " streams must fit together"));
  }

  private Optional<String> ask(JsonObject config, long bytes, String why) {
    String request = "STANDBY.CHECK." + config.text("name");
    try {
      migration.target().request(request, Map.of("config", config.members(), "bytes", bytes));
      return Optional.empty();
    } catch (RejectedException e) {
      if (!counts.test(e)) {
        return Optional.empty();
      }
      return Optional.of(
          why + ", and " + e.reason().replace(request, "that") + "; make room at the target");
    }
  }
}
