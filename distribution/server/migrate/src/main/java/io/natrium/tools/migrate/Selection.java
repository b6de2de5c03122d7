package io.natrium.tools.migrate;

import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The streams that a run is about. It changes nothing. Owner: the main thread. */
final class Selection {
  /**
   * A stream of the origin that has not been switched.
   *
   * @param atTarget the stream of that name, which need not be a copy
   * @param record as it is or would be stored
   */
  record Candidate(StreamInfo origin, Optional<StreamInfo> atTarget, StreamRecord record) {
    String name() {
      return origin.name();
    }

    /** The copy of the origin's present stream. */
    Optional<StreamInfo> copy() {
      return atTarget.filter(copy -> copy.copyOf().equals(origin.created()));
    }
  }

  private static final String MQTT = "$MQTT_";

  private final Migration migration;
  private final Options options;
  private final Ledger ledger;

  /** The streams of unfinished switches that the pattern touches. Those are never split. */
  private final Set<String> bound = new HashSet<>();

  /** Streams that are being opened, or were switched and still exist at the target. */
  private final Set<String> switched = new TreeSet<>();

  Selection(Migration migration, Options options) {
    this.migration = migration;
    this.options = options;
    ledger = migration.ledger();
    List<StreamRecord> unfinished =
        ledger.all().stream()
            .filter(each -> each.phase() == Phase.FENCED || each.phase() == Phase.OPENING)
            .toList();
    Set<String> runs =
        unfinished.stream()
            .filter(each -> options.selects(each.stream()))
            .map(StreamRecord::run)
            .collect(Collectors.toSet());
    unfinished.stream()
        .filter(each -> runs.contains(each.run()))
        .forEach(each -> bound.add(each.stream()));
    records().stream()
        .filter(each -> each.phase().isDecided())
        .forEach(each -> switched.add(each.stream()));
    switched.retainAll(new HashSet<>(migration.target().streamNames()));
    records(Phase.OPENING).forEach(each -> switched.add(each.stream()));
  }

  private boolean includes(String stream) {
    return options.selects(stream) || bound.contains(stream);
  }

  List<StreamRecord> records() {
    return ledger.all().stream().filter(each -> includes(each.stream())).toList();
  }

  List<StreamRecord> records(Phase phase) {
    return records().stream().filter(each -> each.phase() == phase).toList();
  }

  Set<String> switched() {
    return Collections.unmodifiableSet(switched);
  }

  /** The streams that are to be moved, at this moment. */
  List<String> names() {
    return migration.origin().streamNames().stream()
        .filter(
            name ->
                includes(name)
                    && !switched.contains(name)
                    && !name.startsWith(MQTT)
                    && !name.equals(Ledger.STREAM))
        .toList();
  }

  /** The streams of MQTT, which each server keeps in a layout of its own. */
  List<String> mqttStreams() {
    return migration.origin().streamNames().stream()
        .filter(name -> includes(name) && name.startsWith(MQTT))
        .toList();
  }

  /** Describes the streams at both sides. */
  List<Candidate> candidates() {
    String origin = identifyOrigin();
    return Workers.map(
            names(),
            name -> migration.origin().findStream(name).map(info -> candidate(info, origin)))
        .stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private Candidate candidate(StreamInfo info, String origin) {
    StreamRecord record =
        ledger
            .find(info.name())
            .filter(known -> !known.phase().isDecided())
            .orElseGet(() -> StreamRecord.of(info.name(), info.created(), origin));
    return new Candidate(
        info, migration.target().findStream(info.name()), record.override(options.overrides()));
  }

  /**
   * Names the origin, and fails if the records are of another one, whose streams would all seem
   * deleted. An origin may have a new address, so one stream in common is proof enough.
   */
  String identifyOrigin() {
    JetStream origin = migration.origin();
    String name =
        "account "
            + account()
            + " at "
            + origin.client().address()
            + " ("
            + origin.subject(">")
            + ")";
    Map<String, List<StreamRecord>> others =
        records().stream()
            .filter(each -> !each.phase().isDecided() && !each.origin().equals(name))
            .collect(Collectors.groupingBy(StreamRecord::origin));
    others.forEach(
        (other, records) -> {
          if (records.stream()
              .noneMatch(
                  each ->
                      origin
                          .findStream(each.stream())
                          .filter(info -> info.created().equals(each.created()))
                          .isPresent())) {
            throw new MigrationException(
                "the copy of "
                    + records.get(0).stream()
                    + " is from "
                    + other
                    + ", and not from "
                    + name);
          }
        });
    return name;
  }

  private String account() {
    migration.origin().serverInfo(); // a failure to connect is not a missing permission

    try {
      return migration
          .origin()
          .exchange("$SYS.REQ.USER.INFO", "", "", Duration.ofSeconds(3))
          .object("data")
          .text("account");
    } catch (RejectedException | UnavailableException notAllowed) {
      return "unknown";
    }
  }
}
