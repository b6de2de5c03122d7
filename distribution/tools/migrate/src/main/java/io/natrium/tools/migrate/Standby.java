package io.natrium.tools.migrate;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.Listing;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.check.Candidate;
import io.natrium.tools.migrate.check.Forecast;
import io.natrium.tools.migrate.check.Inventory;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.consumer.Floors;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Pass;
import io.natrium.tools.migrate.copy.Room;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.finding.Findings;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The copies that {@code follow} keeps current, with what it remembers between two passes. It asks
 * only about the streams that a list shows to have changed, and is thrown away after a failure.
 * Owner: the main thread.
 */
final class Standby implements Pass.Origin {
  /** A server of the target may lose a copy that no pass touches, such as one in memory. */
  private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(30);

  private final List<Selection> accounts;
  private final Options options;
  private final Supplier<Findings> newFindings;
  private final Room room = new Room(Room.Policy.KEEP);
  private final Floors floors;

  /** Whether it covers only one of the run's accounts, because some account is in trouble. */
  private final boolean isApart;

  private final Map<StreamRef, StreamCopy> copies = new LinkedHashMap<>();

  /** The origin's configuration of each stream when it was admitted. */
  private final Map<StreamRef, JsonObject> admitted = new HashMap<>();

  /** The latest list of the selected streams. */
  private Map<StreamRef, StreamInfo> listed = Map.of();

  /** The selected streams of that list for which no leader has answered. */
  private Set<StreamRef> silent = Set.of();

  /** The first reason why the current pass cannot be complete. */
  private Optional<String> gap = Optional.empty();

  /** Whether the last admission has found a problem, which may pass without a change in a list. */
  private boolean hasRefused;

  private boolean hasListedAgain;
  private long auditedAt = System.nanoTime();

  /** See {@link #connections}; empty before the first pass. */
  private List<Integer> connected = List.of();

  Standby(
      List<Selection> accounts, Options options, boolean isApart, Supplier<Findings> newFindings) {
    this.isApart = isApart;
    floors = new Floors(isApart);
    this.accounts = accounts;
    this.options = options;
    this.newFindings = newFindings;
  }

  int size() {
    return copies.size();
  }

  /** Makes a pass, and returns why it is not complete. */
  Optional<String> pass() {
    if (connected.isEmpty()) {
      list();
      connected = connections();
      admit();
      forgetDeleted();
    }
    gap = Optional.empty();
    hasListedAgain = false;
    Map<Ledger, Instant> times = new HashMap<>();
    followed().forEach(ledger -> times.put(ledger, ledger.requireUnchanged()));
    audit();
    list();
    requireSameConnections();
    copies.keySet().removeIf(each -> !silent.contains(each) && !isListed(each));
    see(List.copyOf(copies.values()));
    admit();
    if (copies.isEmpty()) {
      return isApart ? gap : gap.or(() -> Optional.of("the origin has no stream to copy"));
    }
    List<StreamCopy> all = List.copyOf(copies.values());
    floors.retain(all);
    List<StreamCopy> answering = all.stream().filter(each -> !silent.contains(ref(each))).toList();
    try {
      gap = new Pass(answering, room, floors, this).run();
    } catch (RejectedException e) {
      e.expect(ApiError.STREAM_NOT_FOUND);
      list();
      if (copies.keySet().stream().allMatch(this::isListed)) {
        throw e; // it is the target's
      }
      return Optional.of(e.reason());
    }
    if (gap.isEmpty()) {
      record(times);
    }
    return gap;
  }

  /** An account that has got its first stream during the pass has no time yet. */
  private void record(Map<Ledger, Instant> times) {
    Pass.each(
        List.copyOf(copies.values()),
        room,
        copy -> {
          Ledger ledger = copy.migration().ledger();
          Optional.ofNullable(times.get(ledger))
              .ifPresent(time -> copy.completeAt(time, floors.hasAll(copy), ledger.run()));
        });
    times.forEach(Ledger::notePass);
  }

  private List<Ledger> followed() {
    return accounts.stream().map(it -> it.migration().ledger()).filter(Ledger::isFollower).toList();
  }

  private static StreamRef ref(StreamCopy copy) {
    return new StreamRef(copy.migration(), copy.name());
  }

  private void noteGap(String cause) {
    gap = gap.or(() -> Optional.of(cause));
  }

  private void list() {
    listed = new LinkedHashMap<>();
    silent = new HashSet<>();
    for (Selection account : accounts) {
      Listing<StreamInfo> streams = Listing.ofStreams(account.migration().origin());
      streams.found().values().stream()
          .filter(each -> account.moves(each.name()))
          .forEach(each -> listed.put(account.ref(each.name()), each));
      streams.silent().stream().filter(account::moves).map(account::ref).forEach(silent::add);
    }
    silent.forEach(each -> noteGap(each + " has no leader at the origin"));
  }

  /** Whether the list has the stream that a copy is of. */
  private boolean isListed(StreamRef stream) {
    StreamInfo info = listed.get(stream);
    return info != null && info.created().equals(stream.record().created());
  }

  private void see(List<StreamCopy> some) {
    Pass.each(
        some.stream().filter(copy -> isListed(ref(copy))).toList(),
        room,
        copy -> copy.see(Objects.requireNonNull(listed.get(ref(copy)))));
  }

  private void requireNoRollback(List<StreamCopy> some) {
    Pass.each(
        some.stream().filter(copy -> isListed(ref(copy))).toList(),
        room,
        StreamCopy::requireNoRollback);
  }

  /** Deals with the streams that are new, reconfigured or gone, as {@code copy} does with all. */
  private void admit() {
    admitted.keySet().retainAll(copies.keySet());
    Set<StreamRef> changed = new HashSet<>();
    listed.forEach(
        (stream, info) -> {
          if (!info.config().equals(admitted.get(stream))) {
            changed.add(stream);
          }
        });
    for (Selection account : accounts) {
      account.records(Phase.COPYING).stream()
          .map(each -> account.ref(each.stream()))
          .filter(each -> !copies.containsKey(each) && !silent.contains(each))
          .forEach(changed::add);
    }
    if (!changed.isEmpty() || hasRefused) {
      admit(changed);
    }
  }

  private void admit(Set<StreamRef> changed) {
    requireNoRollback(List.copyOf(copies.values()));
    Findings findings = newFindings.get();
    List<Inventory> inventories;
    try {
      inventories =
          new Admission(options, () -> inventories(changed)).followOrigin(findings, this::claim);
    } catch (MigrationException e) {
      throw findings.problem().map(text -> new MigrationException(text, e)).orElse(e);
    }
    Forecast.ofStandby(inventories, findings);
    findings.print();
    findings.problem().ifPresent(this::noteGap);
    hasRefused = findings.hasProblem();
    copies.keySet().removeAll(changed);
    List<StreamCopy> fresh = new ArrayList<>();
    for (Inventory account : inventories) {
      for (Candidate each : Admission.register(account, findings)) {
        StreamCopy copy = new StreamCopy(account.migration(), each.origin(), room);
        fresh.add(copy);
        copies.put(each.ref(), copy);
        admitted.put(each.ref(), listed.getOrDefault(each.ref(), each.origin()).config());
      }
    }
    claim();
    Map<StreamRef, String> refused = new ConcurrentHashMap<>();
    Pass.each(
        fresh,
        room,
        copy -> {
          try {
            copy.defineOrYield();
          } catch (RejectedException e) {
            refused.put(ref(copy), e.reason());
          }
        });
    // The others go on, and the next pass admits these again.
    copies.keySet().removeAll(refused.keySet());
    refused.values().forEach(this::noteGap);
  }

  private List<Inventory> inventories(Set<StreamRef> some) {
    return accounts.stream().map(it -> it.inventory(name -> some.contains(it.ref(name)))).toList();
  }

  /** Only once the origin is known to be the right one, so that a mistake ends no other run. */
  private void claim() {
    for (Selection account : accounts) {
      Ledger ledger = account.migration().ledger();
      if (!ledger.isFollower() && ledger.exists()) {
        ledger.becomeFollower();
      }
    }
    followed().forEach(Ledger::requireUnchanged);
  }

  private void audit() {
    if (System.nanoTime() - auditedAt < AUDIT_INTERVAL.toNanos()) {
      return;
    }
    auditedAt = System.nanoTime();
    Map<Migration, Listing<StreamInfo>> lists = new HashMap<>();
    for (StreamCopy copy : copies.values()) {
      Listing<StreamInfo> list =
          lists.computeIfAbsent(copy.migration(), it -> Listing.ofStreams(it.target()));
      StreamInfo found = list.found().get(copy.name());
      if (found == null
          || !found.copyOf().equals(copy.record().created())
          || found.last() < copy.last()
          || floors.areLost(copy, found)) {
        throw new MigrationException("the copy of " + ref(copy) + " has changed at the target");
      }
    }
    forgetDeleted();
  }

  /** The record of a copy that is not followed would age the standby after an operator's delete. */
  private void forgetDeleted() {
    for (Selection account : accounts) {
      Migration migration = account.migration();
      List<StreamRecord> own = account.records();
      migration.ledger().all().stream()
          .filter(
              each ->
                  each.phase() == Phase.ASIDE
                      || (each.phase() == Phase.COPYING && !own.contains(each)))
          .filter(
              each ->
                  migration.ledger().isFollower()
                      && migration.target().findStream(each.stream()).isEmpty())
          .forEach(deleted -> migration.ledger().remove(deleted.stream()));
    }
  }

  /** Changes when a side has been away, and may have come back with other data. */
  private List<Integer> connections() {
    return accounts.stream()
        .map(Selection::migration)
        .flatMap(each -> Stream.of(each.origin(), each.target()))
        .map(each -> each.client().attempts())
        .toList();
  }

  private void requireSameConnections() {
    if (!connections().equals(connected)) {
      throw new MigrationException("a connection was lost, so all copies are checked again");
    }
  }

  @Override
  public boolean isContinuous() {
    return true;
  }

  @Override
  public boolean holdsAcks() {
    return isApart;
  }

  @Override
  public void describe(List<StreamCopy> some) {
    list();
    requireSameConnections();
    // All of them before the first change, since one may show that the whole origin has gone back.
    List<StreamCopy> wanted = hasListedAgain ? some : List.copyOf(copies.values());
    hasListedAgain = true;
    see(wanted);
    requireNoRollback(wanted);
  }

  @Override
  public Optional<String> gap() {
    // The pass has listed the streams after the queues, so the results of their jobs are in these.
    for (StreamRef each : listed.keySet()) {
      if (!copies.containsKey(each) || !isListed(each)) {
        noteGap(each + " is new at the origin");
      }
    }
    for (StreamRef each : copies.keySet()) {
      if (!listed.containsKey(each)) {
        noteGap(each + " was deleted at the origin");
      }
    }
    if (hasListedAgain) { // the pass is about to remove something
      followed().forEach(Ledger::requireUnchanged);
    }
    requireSameConnections();
    return gap;
  }
}
