package io.natrium.jetstream.meta;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamsBySubject;
import io.natrium.shared.log.FailureText;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the meta group agrees on: servers, assignments, tombstones and durable consumers. Entries
 * and snapshots are JSON with a format number. A state that meets a newer format stops and says so.
 *
 * <p>Thread: that of the group changes it, any reads it; its lock guards it.
 */
public final class MetaState {

  /** Changes only when a former release would misread an entry or a snapshot. */
  static final int FORMAT = 1;

  private static final Logger LOG = LoggerFactory.getLogger(MetaState.class);

  /** When a tombstone was set, and its {@link Tombstone#HISTORY}. */
  private record Burial(long revision, String history) {
    Map<String, Object> fields(Tombstone of) {
      Map<String, Object> fields = of.fields(revision);
      fields.put(Tombstone.HISTORY, history);
      return fields;
    }
  }

  private final Map<String, NavigableMap<String, Assignment>> accounts = new TreeMap<>();
  private final Map<String, StreamsBySubject> subjects = new HashMap<>();
  private final Map<String, KnownServer> servers = new TreeMap<>();
  private final Map<Tombstone, Burial> tombstones = new LinkedHashMap<>();
  private final DurableCatalog durables = new DurableCatalog();
  private final Dismissals dismissals = new Dismissals();

  /** The entries and snapshots since the fault. Snapshots keep them for a newer release. */
  private final List<Map<String, String>> unread = new ArrayList<>();

  private Consumer<StreamId> listener = stream -> {};
  private long revision;
  private boolean isUsed;
  private String fault = "";

  /** Sets who learns of each stream that changes. It runs under the lock and must not block. */
  public synchronized void onChange(Consumer<StreamId> changed) {
    listener = changed;
  }

  /**
   * Names this server, before the first entry.
   *
   * @param hasReplica whether the server has a stream with a creation time; runs under the lock
   */
  public synchronized void watch(String self, BiPredicate<StreamId, Long> hasReplica) {
    dismissals.watch(self, hasReplica);
  }

  /** Whether this server has seen its replica of a stream deleted, moved or replaced. */
  public synchronized boolean isDismissed(StreamId id, long created) {
    return dismissals.has(id, created);
  }

  /** Applies an entry. False if the entry was decided on another revision, or is unreadable. */
  synchronized boolean apply(byte[] entry) {
    long before = revision;
    read(
        "entry",
        entry,
        change -> {
          if (change.number("after") == revision) {
            change(change);
          }
        });
    return revision != before;
  }

  private void change(JsonObject change) {
    long next = revision + 1;
    dismissals.prune();
    readServers(change);
    for (JsonObject fields : change.objects("streams")) {
      Assignment assignment = Assignment.read(fields, next);
      Burial burial = new Burial(next, fields.text(Tombstone.HISTORY));
      stream(assignment.id()).ifPresent(former -> replace(former, assignment, burial));
      put(assignment);
      assignment.peers().forEach(peer -> tombstones.remove(tombstone(peer, assignment)));
    }
    for (JsonObject fields : change.objects("deleted")) {
      stream(StreamId.read(fields)).ifPresent(former -> delete(former, next));
    }
    for (JsonObject done : change.objects("discarded")) {
      tombstones
          .entrySet()
          .removeIf(
              each ->
                  each.getKey().peer().equals(done.text("peer"))
                      && each.getValue().revision() <= done.number("revision"));
    }
    changeDurables(change, next);
    revision = next;
  }

  private void replace(Assignment former, Assignment next, Burial burial) {
    if (former.created() == next.created()) {
      bury(former, burial);
    } else {
      // The stream was lost and starts again, so any replica that returns may be its last one.
      tombstones.keySet().removeIf(each -> each.equals(tombstone(each.peer(), former)));
    }
    dismissals.replaced(former, Optional.of(next));
  }

  private void changeDurables(JsonObject change, long next) {
    for (JsonObject reset : change.objects("reset_durables")) {
      durables.reset(reset.flag("open") ? next : 0);
      streams().forEach(stream -> listener.accept(stream.id()));
    }
    for (JsonObject fields : change.objects(DurableCatalog.STREAMS)) {
      if (durables.since() > 0) {
        durables.change(fields, next);
        listener.accept(StreamId.read(fields));
      }
    }
  }

  private void readServers(JsonObject from) {
    from.objects("servers").stream()
        .map(KnownServer::read)
        .forEach(server -> servers.put(server.id(), server));
  }

  private void put(Assignment assignment) {
    StreamId id = assignment.id();
    Assignment former =
        accounts.computeIfAbsent(id.account(), name -> new TreeMap<>()).put(id.name(), assignment);
    subjects
        .computeIfAbsent(id.account(), name -> new StreamsBySubject())
        .replace(
            id.name(),
            former == null ? List.of() : former.config().subjects(),
            assignment.config().subjects());
    dismissals.assigned(assignment);
    isUsed = true;
    listener.accept(id);
  }

  private void delete(Assignment former, long at) {
    bury(former, new Burial(at, ""));
    durables.remove(former.id());
    dismissals.replaced(former, Optional.empty());
    accounts.get(former.id().account()).remove(former.id().name());
    subjects
        .get(former.id().account())
        .replace(former.id().name(), former.config().subjects(), List.of());
    if (accounts.remove(former.id().account(), Map.of())) {
      subjects.remove(former.id().account());
    }
    listener.accept(former.id());
  }

  private void bury(Assignment former, Burial burial) {
    former.peers().forEach(peer -> tombstones.put(tombstone(peer, former), burial));
  }

  private static Tombstone tombstone(String peer, Assignment of) {
    return new Tombstone(peer, of.id(), of.created());
  }

  synchronized byte[] snapshot() {

    JsonOut out = new JsonOut().beginObject().name("format").value(FORMAT);
    out.name("revision").value(revision).name("used").value(isUsed);
    out.name("servers").tree(servers.values().stream().map(KnownServer::fields).toList());
    out.name("streams").tree(streams().stream().map(Assignment::fields).toList());
    out.name("unread").tree(unread);
    durables.write(out);
    dismissals.write(out);
    out.name("tombstones").beginArray();
    tombstones.forEach((tombstone, burial) -> out.tree(burial.fields(tombstone)));
    return out.endArray().endObject().bytes();
  }

  synchronized void restore(byte[] snapshot) {
    read(
        "snapshot",
        snapshot,
        all -> {
          // An older snapshot comes from a group that has lost entries, and proves no deletion.
          List<Assignment> former = all.number("revision") > revision ? streams() : List.of();
          clear();
          dismissals.read(all);
          readServers(all);
          all.objects("streams")
              .forEach(each -> put(Assignment.read(each, each.number("revision"))));
          all.objects("tombstones")
              .forEach(
                  each ->
                      tombstones.put(
                          Tombstone.read(each),
                          new Burial(each.number("revision"), each.text(Tombstone.HISTORY))));
          tombstones.keySet().forEach(tombstone -> listener.accept(tombstone.stream()));
          for (Assignment each : former) {
            if (dismissals.replaced(each, stream(each.id()))) {
              listener.accept(each.id());
            }
          }
          durables.read(all);
          isUsed = all.flag("used");
          revision = all.number("revision");
          all.objects("unread").forEach(this::readAgain);
        });
  }

  private void readAgain(JsonObject kept) {
    if (kept.has("entry")) {
      apply(kept.text("entry").getBytes(UTF_8));
    } else {
      restore(kept.text("snapshot").getBytes(UTF_8));
    }
  }

  /** Forgets all. The next state may lack some of the streams, so the listener hears of each. */
  synchronized void abandon() {
    streams().forEach(stream -> listener.accept(stream.id()));
    clear();
  }

  synchronized void clear() {
    accounts.clear();
    subjects.clear();
    servers.clear();
    tombstones.clear();
    durables.reset(0);
    revision = 0;
    isUsed = false;
  }

  private void read(String what, byte[] json, Consumer<JsonObject> reader) {
    String text = new String(json, UTF_8);
    if (!fault.isEmpty()) {
      unread.add(Map.of(what, text));
      return;
    }
    try {
      JsonObject fields = JsonObject.read(text);
      if (fields.number("format") > FORMAT) {
        throw new JsonException(
            "it has format " + fields.number("format") + ", which needs a newer release");
      }
      reader.accept(fields);
    } catch (JsonException unreadable) {
      unread.add(Map.of(what, text));
      fault =
          "cannot read the "
              + what
              + " after revision "
              + revision
              + ": "
              + FailureText.of(unreadable);
      LOG.error("The JetStream meta group {}", fault);
      LOG.debug("The failure of the meta group", unreadable);
    }
  }

  /** Why the state has stopped, empty if it has not. */
  public synchronized String fault() {
    return fault;
  }

  /** How many changes have taken effect. */
  public synchronized long revision() {
    return revision;
  }

  /** Whether there has ever been a stream. */
  public synchronized boolean isUsed() {
    return isUsed;
  }

  public synchronized Optional<Assignment> stream(StreamId id) {
    return Optional.ofNullable(accounts.get(id.account())).map(streams -> streams.get(id.name()));
  }

  /** The assignment of a stream that a request names. Rejects the request if there is none. */
  public Assignment require(StreamId id) {
    return stream(id).orElseThrow(ErrorCode.STREAM_NOT_FOUND::exception);
  }

  /** The streams of an account, by name. */
  public synchronized List<Assignment> streams(String account) {
    return accounts.containsKey(account) ? List.copyOf(accounts.get(account).values()) : List.of();
  }

  /** The streams of an account with a subject that overlaps this one, by name. */
  public synchronized List<Assignment> streamsOverlapping(String account, String subject) {
    return subjects.containsKey(account)
        ? subjects.get(account).overlapping(subject).stream()
            .map(accounts.get(account)::get)
            .toList()
        : List.of();
  }

  /** The accounts that have streams. */
  public synchronized List<String> accounts() {
    return List.copyOf(accounts.keySet());
  }

  /** The streams of all accounts. */
  public synchronized List<Assignment> streams() {
    return accounts.values().stream().flatMap(streams -> streams.values().stream()).toList();
  }

  public synchronized Optional<KnownServer> server(String id) {
    return Optional.ofNullable(servers.get(id));
  }

  /** Whether an operator has removed a server, and it has not joined again. */
  public synchronized boolean isRemoved(String id) {
    return server(id).filter(server -> !server.isMember()).isPresent();
  }

  /** Whether a server has a replica to keep or to delete. */
  synchronized boolean hasWorkFor(String id) {
    return !tombstones(id, Long.MAX_VALUE).isEmpty()
        || streams().stream().anyMatch(stream -> stream.peers().contains(id));
  }

  /** The servers that no operator has removed. */
  public synchronized List<KnownServer> members() {
    return servers.values().stream().filter(KnownServer::isMember).toList();
  }

  public synchronized boolean has(Tombstone tombstone) {
    return tombstones.containsKey(tombstone);
  }

  /**
   * The {@link Tombstone#HISTORY}, which is blank under an older release; empty without the
   * tombstone.
   */
  public synchronized Optional<String> history(Tombstone tombstone) {
    return Optional.ofNullable(tombstones.get(tombstone)).map(Burial::history);
  }

  /** The tombstones for a server up to a revision. */
  public synchronized List<Tombstone> tombstones(String peer, long upTo) {
    return tombstones.entrySet().stream()
        .filter(each -> each.getKey().peer().equals(peer) && each.getValue().revision() <= upTo)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The revision since which durable consumers are recorded, 0 while they are not. */
  public synchronized long durablesSince() {
    return durables.since();
  }

  /** The recorded durable consumers of a stream, by name. */
  public synchronized Map<String, DurableConsumer> durables(StreamId stream) {
    return durables.of(stream);
  }

  /** The state is that of this server's disk. */
  synchronized void recovered() {
    durables.recovered(revision);
  }

  /** The durable consumers of a stream as this server's disk knew them, if they have changed. */
  public synchronized Optional<Map<String, DurableConsumer>> outdatedDurables(StreamId stream) {
    return durables.outdated(stream);
  }

  /** Frees what {@link #outdatedDurables} needs. */
  public synchronized void forgetOutdatedDurables() {
    durables.forgetRecovered();
  }

  /** Roughly the bytes of all recorded durable consumers. */
  public synchronized long durableBytes() {
    return durables.bytes();
  }
}
