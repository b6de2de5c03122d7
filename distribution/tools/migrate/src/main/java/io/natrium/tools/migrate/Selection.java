package io.natrium.tools.migrate;

import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.check.Candidate;
import io.natrium.tools.migrate.check.Inventory;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.Setting;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Layout;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The streams that a run is about in one account. It changes nothing. Owner: the main thread. */
final class Selection {
  private static final String MQTT = "$MQTT_";
  private static final String WILDCARD = ".*[*>?].*";

  private final Migration migration;
  private final Options.Account options;
  private final Ledger ledger;

  /** The streams that had a record at the start, and may have been deleted since. */
  private final List<String> recorded;

  /** The streams of unfinished switches that the pattern touches. Those are never split. */
  private final Set<String> bound = new HashSet<>();

  /** Streams that are being opened, or were switched and still exist at the target. */
  private final Set<String> switched = new TreeSet<>();

  private final boolean isStandby;

  Selection(Migration migration, Options.Account options, boolean isStandby) {
    this.isStandby = isStandby;
    this.migration = migration;
    this.options = options;
    ledger = migration.ledger();
    recorded = ledger.all().stream().map(StreamRecord::stream).toList();
  }

  /** Extends the selections to whole switches, and fails if an account of one is missing. */
  static void bind(List<Selection> accounts, Options.Step step) {
    Predicate<StreamRecord> binds =
        each ->
            switch (each.phase()) {
              case FENCED, OPENING, REVERTING -> true;
              case SWITCHED -> step == Options.Step.REVERT;
              case COPYING, ABORTING, ASIDE -> false;
            };
    Set<String> runs = new HashSet<>();
    for (StreamRecord each :
        accounts.stream().flatMap(account -> account.records().stream()).filter(binds).toList()) {
      // Only all ledgers together say whether it is decided, and the first one decides.
      if (!each.accounts().isEmpty() && !each.accounts().equals(accountNames(accounts))) {
        throw new MigrationException(
            "the switch of %s includes the accounts %s; give them in this order with --and"
                .formatted(each.stream(), String.join(", ", each.accounts())));
      }
      runs.add(each.run());
    }
    accounts.forEach(account -> account.bind(binds.and(each -> runs.contains(each.run()))));
  }

  private void bind(Predicate<StreamRecord> isBound) {
    ledger.all().stream().filter(isBound).forEach(each -> bound.add(each.stream()));
    records().stream()
        .filter(each -> each.phase().isDecided())
        .forEach(each -> switched.add(each.stream()));
    switched.retainAll(new HashSet<>(migration.target().streamNames()));
    records(Phase.OPENING).forEach(each -> switched.add(each.stream()));
  }

  /** See {@link StreamRecord#accounts}. */
  static List<String> accountNames(List<Selection> accounts) {
    return accounts.size() == 1
        ? List.of()
        : accounts.stream().map(each -> each.migration.report().account()).toList();
  }

  Migration migration() {
    return migration;
  }

  StreamRef ref(String stream) {
    return new StreamRef(migration, stream);
  }

  private boolean includes(String stream) {
    return options.selects(stream) || bound.contains(stream);
  }

  List<StreamRecord> records() {
    return ledger.all().stream()
        .filter(
            each ->
                includes(each.stream())
                    || (each.phase() == Phase.ASIDE && includes(each.formerName())))
        .toList();
  }

  List<StreamRecord> records(Phase phase) {
    return records().stream().filter(each -> each.phase() == phase).toList();
  }

  Set<String> switched() {
    return Collections.unmodifiableSet(switched);
  }

  /** The streams that are to be moved, at this moment. */
  List<String> names() {
    return migration.origin().streamNames().stream().filter(this::moves).toList();
  }

  /** Whether a stream of the origin is to be moved. */
  boolean moves(String name) {
    return includes(name) && !switched.contains(name) && isOfApplication(name);
  }

  private static boolean isOfApplication(String stream) {
    return !stream.startsWith(MQTT) && !stream.equals(Ledger.STREAM);
  }

  /** Fails if --streams has a name without a record. */
  void requireRecords() {
    List<String> unknown = options.streams().unmatched(recorded);
    if (unknown.stream().anyMatch(each -> !each.matches(WILDCARD))) {
      throw new MigrationException("the target has no copy of " + String.join(", ", unknown));
    }
  }

  /** What 'open' is about. A wildcard does not bring back what was deleted at the origin. */
  List<StreamRef> closed() {
    requireRecords();
    return records().stream()
        .filter(each -> each.phase() != Phase.SWITCHED)
        .filter(each -> each.phase() != Phase.ASIDE || options.streams().names(each.stream()))
        .map(each -> ref(each.stream()))
        .toList();
  }

  /** Whether the command line names an origin, and its JetStream answers. */
  boolean reachesOrigin() {
    JetStream origin = migration.origin();
    return options.from().has(Setting.URL) && origin.probe(origin.subject("INFO")).isPresent();
  }

  /** Describes the streams at both sides. */
  Inventory inventory() {
    return inventory(any -> true);
  }

  /** Likewise, but only some of them. */
  Inventory inventory(Predicate<String> some) {
    List<Candidate> candidates = candidates(some);
    Set<String> known = new TreeSet<>(migration.origin().streamNames());
    List<String> mqtt =
        known.stream().filter(name -> includes(name) && name.startsWith(MQTT)).toList();
    boolean isEmpty = known.stream().noneMatch(Selection::isOfApplication);
    known.addAll(recorded);
    List<Finding> unmatched = new ArrayList<>();
    options
        .streams()
        .unmatched(known)
        .forEach(each -> unmatched.add(unmatched(each, "--streams", known)));
    options
        .importers()
        .unmatched(known)
        .forEach(each -> unmatched.add(unmatched(each, "--importers", known)));
    return new Inventory(
        migration,
        candidates,
        records().stream().filter(each -> some.test(each.stream())).toList(),
        isEmpty,
        isStandby && isOriginRenewed(),
        switched(),
        mqtt,
        unmatched);
  }

  /** An origin that has lost its store soon has its streams again, if they are declared. */
  private boolean isOriginRenewed() {
    List<StreamRecord> copied = records(Phase.COPYING);
    return !copied.isEmpty() && copied.stream().noneMatch(this::isAtOrigin);
  }

  private boolean isAtOrigin(StreamRecord record) {
    return migration
        .origin()
        .findStream(record.stream())
        .filter(info -> info.created().equals(record.created()))
        .isPresent();
  }

  /** A wildcard may be meant for streams that only some accounts have. */
  private static Finding unmatched(String pattern, String flag, Set<String> known) {
    String remedy =
        known.stream()
            .filter(
                name ->
                    Stream.of("", "KV_", "OBJ_")
                        .anyMatch(prefix -> name.equalsIgnoreCase(prefix + pattern)))
            .findFirst()
            .map(name -> "write " + name)
            .orElse("correct or remove it");
    return (pattern.matches(WILDCARD) ? Finding.Kind.NOTE : Finding.Kind.REFUSED)
        .of(pattern, "the origin has no stream that matches this in " + flag, remedy);
  }

  private List<Candidate> candidates(Predicate<String> some) {
    String origin = identifyOrigin();
    boolean hasLedger = migration.origin().streamNames().contains(Ledger.STREAM);
    Layout layout = new Layout(migration.origin(), migration.target(), hasLedger);
    return Workers.map(
            names().stream().filter(some).toList(),
            name ->
                migration.origin().findStream(name).map(info -> candidate(info, origin, layout)))
        .stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private Candidate candidate(StreamInfo info, String origin, Layout layout) {
    StreamRecord record =
        ledger
            .find(info.name())
            .filter(known -> !known.phase().isDecided())
            .map(known -> known.phase() == Phase.ASIDE ? known.phase(Phase.COPYING) : known)
            .orElseGet(() -> StreamRecord.of(info.name(), info.created(), origin));
    if (options.importers().isGiven()) {
      record = record.importer(options.importers().matches(info.name()));
    }
    Optional<StreamInfo> atTarget = migration.target().findStream(info.name());
    boolean hasCopy = atTarget.map(StreamInfo::copyOf).orElse("").equals(record.created());
    if (!hasCopy && record.phase() == Phase.COPYING && !record.created().equals(info.created())) {
      record = record.created(info.created()).incomplete(); // the former copy was set aside
    }
    record = record.override(options.overrides()).sealed(info.config().flag("sealed"));
    return new Candidate(ref(info.name()), info, atTarget, layout.plan(info, record, hasCopy));
  }

  /**
   * Names the origin, and fails if the records are of another one, whose streams would all seem
   * deleted. An origin may have a new address, so one stream in common is proof enough.
   */
  String identifyOrigin() {
    JetStream origin = migration.origin();
    String name =
        "account "
            + origin.user().text("account", "unknown")
            + " at "
            + origin.client().address()
            + " ("
            + origin.subject(">")
            + ")";
    Map<String, List<StreamRecord>> others =
        records().stream()
            .filter(each -> !each.phase().isDecided() && !each.origin().equals(name))
            .filter(each -> each.phase() != Phase.ASIDE)
            .collect(Collectors.groupingBy(StreamRecord::origin));
    others.forEach(
        (other, records) -> {
          if (records.stream().noneMatch(this::isAtOrigin)) {
            throw new MigrationException(
                "the copy of "
                    + records.get(0).stream()
                    + " is from "
                    + other
                    + ", and not from "
                    + name
                    + "; to remove such copies, run 'abort' with the flags that made them");
          }
        });
    return name;
  }
}
