package io.natrium.jetstream.peer;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamSchema;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.subject.AccountHash;
import java.util.List;
import java.util.Locale;

/**
 * A server with JetStream, as its heartbeat describes it. Immutable.
 *
 * @param name its {@code server_name}
 * @param serverId its server id
 * @param run new at each start of JetStream, also in a server that goes on running
 * @param cluster name of its cluster
 * @param tags its {@code server_tags} in lower case
 * @param level its level of the API
 * @param features the {@link #FEATURES} of its release
 * @param memory its room for streams in memory
 * @param storage its room for streams in files
 * @param meta its part in the meta group
 * @param isLeaving true from the beginning of a planned stop
 */
public record Peer(
    String name,
    String serverId,
    String run,
    String cluster,
    List<String> tags,
    int level,
    List<String> features,
    Room memory,
    Room storage,
    Meta meta,
    boolean isLeaving) {
  /** The feature of a server whose replicas carry out erasures by subject. */
  public static final String ERASE = "natrium.erase";

  /** A server of 0.7.0 uses each of these only once the other servers announce it. */
  public static final List<String> FEATURES =
      List.of(
          "natrium.adopted_segments",
          "natrium.archive",
          "natrium.archive_ledger",
          "natrium.balance",
          "natrium.clock_steps",
          ERASE,
          "natrium.incomplete",
          "natrium.open_offers",
          "natrium.order_by",
          "natrium.relay",
          "natrium.reload_turns",
          "natrium.replica_checksums",
          "natrium.usage_reports",
          "natrium.schedule_ends",
          StreamSchema.KEY,
          "natrium.standby",
          "natrium.versions");

  /** The feature that release 0.7.0 has added. */
  private static final String OLDEST_ACCEPTED = "natrium.incomplete";

  /** A server of 0.7.0 records durable consumers only while all others announce this number. */
  private static final int PROTOCOL = 1;

  /** Is in each {@link Meta#store}, and in no {@link #run}. */
  public static final String STORE_SEPARATOR = ".";

  /**
   * The room of a server for streams of one kind.
   *
   * @param most bytes that all streams may take
   * @param used bytes that they take
   * @param available bytes left on the disk, whatever the limit is
   */
  public record Room(long most, long used, long available) {}

  /**
   * The part of a server in the meta group.
   *
   * @param group name of the group, empty while the server has none
   * @param mayFound whether the server may found a group
   * @param isUsed whether the group has ever had a stream
   * @param discarded the revision up to which the server has deleted the replicas that it had to
   * @param durablesSince the revision since which its state has durable consumers, 0 for never
   * @param removed the removed servers that it hears
   * @param needsCatchUp whether it is removed itself, or may be, and needs the current state
   * @param isEmpty whether it has joined the group and got nothing of it yet
   * @param store changes whenever the server may have lost stored data; empty while it is in doubt
   * @param lost the peers for whose stores its member of the group waits
   */
  public record Meta(
      String group,
      boolean mayFound,
      boolean isUsed,
      long discarded,
      long durablesSince,
      Removed removed,
      boolean needsCatchUp,
      boolean isEmpty,
      Offers offers,
      String store,
      List<String> lost) {}

  /**
   * What may still bring streams into the cluster.
   *
   * @param isOpen whether the server may have a stream that the meta group lacks
   * @param awaited the servers of its routes for which it cannot rule that out
   */
  public record Offers(boolean isOpen, List<String> awaited) {
    public Offers {
      awaited = List.copyOf(awaited);
    }
  }

  /**
   * Tells servers that they are no members any more.
   *
   * @param revision of the meta state that says so
   */
  public record Removed(List<String> peers, long revision) {
    public static final Removed NOBODY = new Removed(List.of(), 0);

    public Removed {
      peers = List.copyOf(peers);
    }
  }

  public Peer {
    features = List.copyOf(features);
    tags = tags.stream().map(tag -> tag.toLowerCase(Locale.ROOT)).toList();
  }

  /** The peer id for a server name. nats-server computes the same id. */
  public static String idOf(String name) {
    return AccountHash.of(name);
  }

  /** The id under which the server is a member of groups. */
  public String id() {
    return idOf(name);
  }

  public Room room(Storage kind) {
    return kind == Storage.MEMORY ? memory : storage;
  }

  /** Whether it runs a release that cannot share a cluster with this one. */
  boolean isTooOld() {
    return !features.contains(OLDEST_ACCEPTED);
  }

  /** Whether its release knows schemas. One that does not would store messages unchecked. */
  public boolean knowsSchemas() {
    return features.contains(StreamSchema.KEY);
  }

  public boolean hasTag(String tag) {
    return tags.contains(tag.toLowerCase(Locale.ROOT));
  }

  /** Writes the fields by which advisories name a server. */
  public void identify(JsonOut out) {
    out.name("server").value(name).name("server_id").value(serverId).name("cluster").value(cluster);
  }

  byte[] heartbeat() {
    JsonOut out = new JsonOut().beginObject().name("name").value(name).name("run").value(run);
    out.name("server_id").value(serverId);
    out.name("cluster").value(cluster).optional("tags", tags).name("level").value(level);
    out.name("max_memory").value(memory.most()).name("memory").value(memory.used());
    out.name("max_storage").value(storage.most()).name("storage").value(storage.used());
    out.optional("group", meta.group()).optional("may_found", meta.mayFound());
    out.optional("used", meta.isUsed()).optional("discarded", meta.discarded());
    out.name("protocol").value(PROTOCOL).optional("durables_since", meta.durablesSince());
    out.optional("features", features).name("disk_free").value(storage.available());
    out.optional("removed", meta.removed().peers())
        .optional("removed_as_of", meta.removed().revision());
    out.optional("needs_catch_up", meta.needsCatchUp()).optional("empty", meta.isEmpty());
    out.optional("offering", meta.offers().isOpen()).optional("awaited", meta.offers().awaited());
    out.optional("store", meta.store()).optional("lost", meta.lost());
    return out.optional("leaving", isLeaving).endObject().bytes();
  }

  static Peer read(JsonObject beat) {
    return new Peer(
        beat.text("name"),
        beat.text("server_id"),
        beat.text("run"),
        beat.text("cluster"),
        beat.texts("tags"),
        (int) beat.number("level"),
        beat.texts("features"),
        new Room(beat.number("max_memory"), beat.number("memory"), Long.MAX_VALUE),
        new Room(beat.number("max_storage"), beat.number("storage"), beat.number("disk_free")),
        new Meta(
            beat.text("group"),
            beat.flag("may_found"),
            beat.flag("used"),
            beat.number("discarded"),
            beat.number("durables_since"),
            new Removed(beat.texts("removed"), beat.number("removed_as_of")),
            beat.flag("needs_catch_up"),
            beat.flag("empty"),
            new Offers(beat.flag("offering"), beat.texts("awaited")),
            beat.text("store"),
            beat.texts("lost")),
        beat.flag("leaving"));
  }
}
