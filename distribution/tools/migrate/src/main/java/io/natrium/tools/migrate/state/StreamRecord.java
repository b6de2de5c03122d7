package io.natrium.tools.migrate.state;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.client.MigrationException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What is recorded of the migration of one stream. Fields of a later release are kept. */
public record StreamRecord(JsonObject json) {
  private static final long FORMAT = 1;

  /**
   * A time and a sequence, or neither for a copy that is incomplete. Release 0.6.0 does not write
   * it.
   */
  private static final String COMPLETE = "complete";

  public StreamRecord {
    if (json.number("format") != FORMAT) {
      throw new MigrationException("the migration was begun by another release of the command");
    }
  }

  /** A migration that begins. */
  public static StreamRecord of(String stream, String created, String origin) {
    return new StreamRecord(
        new JsonObject(
            Map.of(
                "format",
                FORMAT,
                "stream",
                stream,
                "created",
                created,
                "origin",
                origin,
                "phase",
                Phase.COPYING.name(),
                COMPLETE,
                Map.of())));
  }

  private StreamRecord with(String field, Object value) {
    return new StreamRecord(Json.with(json, field, value));
  }

  public String stream() {
    return json.text("stream");
  }

  /** The name at the origin. A copy that was set aside may have another one. */
  public String formerName() {
    return json.text("former_name", stream());
  }

  public StreamRecord formerName(String name) {
    return with("former_name", name);
  }

  /** The configuration of the copy when it last gave its subjects up. */
  public JsonObject parked() {
    return json.object("parked");
  }

  public StreamRecord parked(JsonObject config) {
    return with("parked", config.members());
  }

  /** Whether the origin's stream was sealed at the last copy, which the copy cannot show. */
  public boolean isSealed() {
    return json.flag("sealed");
  }

  public StreamRecord sealed(boolean isSealed) {
    return with("sealed", isSealed);
  }

  /** When the origin's stream was created. */
  public String created() {
    return json.text("created");
  }

  public StreamRecord created(String time) {
    return time.equals(created()) ? this : with("created", time).lost(Map.of());
  }

  /** As recorded here; see {@link Ledger#completeAt}. */
  Optional<Instant> completeAt() {
    return Optional.of(json.object(COMPLETE).text("time"))
        .filter(time -> !time.isEmpty())
        .map(Instant::parse);
  }

  /**
   * With such a time.
   *
   * @param hasConsumers whether the copy also has all consumers that its messages wait for
   * @param follower the run whose {@link Heartbeat} moves the time on; empty for none
   */
  public StreamRecord completeAt(Instant time, long last, boolean hasConsumers, String follower) {
    Map<String, Object> fields = new HashMap<>(Map.of("time", time.toString(), "last", last));
    if (hasConsumers) {
      fields.put("consumers", true);
    }
    if (!follower.isEmpty()) {
      fields.put("follower", follower);
    }
    return with(COMPLETE, fields);
  }

  /** With another time, which no heartbeat moves on. */
  StreamRecord frozenAt(Instant time) {
    return completeAt(time, completeUpTo(), hasConsumers(), "").observed(peakRate(), rolledUpTo());
  }

  /** The copy's last sequence at that time; -1 if there is none. */
  public long completeUpTo() {
    return json.object(COMPLETE).number("last", -1);
  }

  /** The most sequences that the origin has given out in a second; 0 if unknown. */
  public long peakRate() {
    return json.object(COMPLETE).number("peak_rate");
  }

  /** The rollups up to this sequence have had their effect on the copy; -1 if unknown. */
  public long rolledUpTo() {
    return json.object(COMPLETE).number("rolled_up", completeUpTo());
  }

  /** With both of these, for a record that has a time. */
  public StreamRecord observed(long peakRate, long rolledUpTo) {
    JsonObject fields = Json.with(json.object(COMPLETE), "peak_rate", peakRate);
    return with(COMPLETE, Json.with(fields, "rolled_up", rolledUpTo).members());
  }

  /** What the origin has lost and the copy keeps; see {@code LostMessages}. */
  public JsonObject lost() {
    return json.object("lost");
  }

  public StreamRecord lost(Map<String, Object> fields) {
    return new StreamRecord(Json.with(json, "lost", fields.isEmpty() ? null : fields));
  }

  /** The copy's last sequence before {@code open} skipped any; -1 if that has not decided it. */
  public long gapAfter() {
    return json.object("gap").number("after", -1);
  }

  /** The last sequence that {@code open} skips. */
  public long gapEnd() {
    return json.object("gap").number("end");
  }

  public StreamRecord gap(long after, long end) {
    return with("gap", Map.of("after", after, "end", end));
  }

  public boolean hasConsumers() {
    return json.object(COMPLETE).flag("consumers");
  }

  public String follower() {
    return json.object(COMPLETE).text("follower");
  }

  /**
   * Whether it is known that there is no such time for a copy with some last sequence. A restart of
   * the target empties a copy in memory.
   */
  public boolean isIncomplete(long last) {
    return json.has(COMPLETE) && last < json.object(COMPLETE).number("last", Long.MAX_VALUE);
  }

  public StreamRecord incomplete() {
    return with(COMPLETE, Map.of());
  }

  /** With what another record says about that. */
  public StreamRecord completeLike(StreamRecord other) {
    return new StreamRecord(Json.with(json, COMPLETE, other.json.members().get(COMPLETE)));
  }

  /** The account and address of the origin, without credentials. */
  public String origin() {
    return json.text("origin");
  }

  public Phase phase() {
    return Phase.valueOf(json.text("phase"));
  }

  public StreamRecord phase(Phase next) {
    return with("phase", phase().to(next).name());
  }

  /** The run of the command that has begun the switch. Its streams are decided together. */
  public String run() {
    return json.text("run");
  }

  public StreamRecord run(String id) {
    return with("run", id);
  }

  /** The accounts of that run, in order; empty if it had one. */
  public List<String> accounts() {
    return json.texts("accounts");
  }

  public StreamRecord accounts(List<String> names) {
    return with("accounts", names);
  }

  /** Whether the operator has said that it stores subjects of another account. */
  public boolean isImporter() {
    return json.flag("importer");
  }

  public StreamRecord importer(boolean isImporter) {
    return with("importer", isImporter);
  }

  /** Whether messages enter it until after the decision, and those are not copied yet. */
  public boolean hasTail() {
    return json.flag("tail");
  }

  public StreamRecord tail(boolean hasTail) {
    return with("tail", hasTail);
  }

  /** The sequence at which the copy was opened; -1 if that is not recorded. */
  public long last() {
    return json.number("last", -1);
  }

  public StreamRecord last(long sequence) {
    return with("last", sequence);
  }

  /** Fields that the configuration at the target has in place of the origin's. */
  public JsonObject overrides() {
    return json.object("overrides");
  }

  public StreamRecord override(Map<String, Object> fields) {
    Map<String, Object> all = new HashMap<>(overrides().members());
    all.putAll(fields);
    return with("overrides", all);
  }

  /** The replicas and placement that the way back restores; see {@link Layout}. */
  public JsonObject home() {
    return json.object("home");
  }

  /** The cluster that had them; empty for a single server. */
  String homeCluster() {
    return json.text("home_cluster");
  }

  StreamRecord home(JsonObject fields, String cluster) {
    return with("home", fields.members()).with("home_cluster", cluster);
  }

  /** What the copy has got back of those. The overrides go first. */
  public JsonObject restored() {
    return json.object("restored");
  }

  StreamRecord restored(Map<String, Object> fields) {
    return new StreamRecord(Json.with(json, "restored", fields.isEmpty() ? null : fields));
  }

  /** All fields in which the copy differs from its origin. */
  JsonObject changes() {
    Map<String, Object> all = new HashMap<>(restored().members());
    all.putAll(overrides().members());
    return new JsonObject(all);
  }

  /** The origin's configuration before the fence. */
  public JsonObject config() {
    return json.object("config");
  }

  public StreamRecord config(JsonObject config) {
    return with("config", config.members());
  }

  /** Until when consumers were paused before the fence, by name. */
  public JsonObject pauses() {
    return json.object("pauses");
  }

  public StreamRecord pauses(JsonObject pauses) {
    return with("pauses", pauses.members());
  }

  /** How far a source of the configuration was before the fence removed any; 0 if unknown. */
  public long position(int index) {
    List<JsonObject> states = json.objects("sources");
    return index < states.size() ? states.get(index).number("seq") : 0;
  }

  public StreamRecord positions(List<Long> sequences) {
    return with("sources", sequences.stream().map(each -> Map.of("seq", each)).toList());
  }
}
