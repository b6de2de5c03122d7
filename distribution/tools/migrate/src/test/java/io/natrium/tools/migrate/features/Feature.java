package io.natrium.tools.migrate.features;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A field or metadata key of a stream or consumer, with a value that is not its default. In its
 * JSON, single quotes stand for double ones, and {@code %S} for the name of the stream.
 *
 * @param needs what the configuration has with and without the feature
 * @param fields what the feature adds
 * @param mixes whether it is also combined with others, which it is if it takes effect before the
 *     server answers
 */
record Feature(String name, String needs, String fields, boolean mixes) {
  private static final String HOUR = "3600000000000";
  private static final String ARCHIVE = "'metadata':{'natrium.archive':'cold'}";
  private static final String PUSH = "'deliver_subject':'push.%S'";
  private static final String GROUPS = "'priority_groups':['g'],'priority_policy':";

  /** What no client sets, and how the test comes by it all the same. */
  static final Map<String, String> SET_BY_SERVER =
      Map.of(
          "natrium.standby",
          "every copy of a migration has it until it opens",
          "natrium.waits_for",
          "the servers have waits_for_in_config",
          "direct",
          "mirrors and sources read through such consumers",
          "sourcing",
          "likewise");

  /** Features of streams that decide nothing about these messages, and so share a stream. */
  static final Set<String> PASSIVE =
      Set.of(
          "description",
          "subjects",
          "max_age",
          "duplicate_window",
          "placement",
          "compression",
          "allow_direct",
          "consumer_limits",
          "allow_batched",
          "metadata",
          "natrium.archive",
          "natrium.compression",
          "natrium.direct_get",
          "natrium.max_queued_age",
          "natrium.max_queued_messages");

  /** Features of streams that no update can add or remove. */
  static final Set<String> FIXED =
      Set.of("storage", "allow_msg_counter", "persist_mode", "natrium.incomplete");

  static final Feature IN_MEMORY = field("mem_storage", "true").alone();
  static final Feature REPLICAS = field("num_replicas", "2");

  static final List<Feature> OF_STREAMS =
      List.of(
          field("description", "'of %S'"),
          field("subjects", "['%S.>','more.%S']"),
          field("retention", "'interest'"),
          field("retention", "'workqueue'"),
          field("max_consumers", "1"),
          field("max_msgs", "5"),
          field("max_bytes", "1500"),
          field("max_age", HOUR),
          field("max_msgs_per_subject", "1"),
          field("max_msgs_per_subject", "2"),
          field("max_msg_size", "200"),
          field("discard", "'new','max_msgs':7"),
          field("discard_new_per_subject", "true,'discard':'new','max_msgs_per_subject':2"),
          field("storage", "'memory'"),
          REPLICAS,
          field("no_ack", "true").alone(),
          field("duplicate_window", HOUR),
          field("placement", "{'tags':['disk']}"),
          field("mirror", "{'name':'%S_UP'},'subjects':[]").alone(),
          field("sources", "[{'name':'%S_UP'}]").alone(),
          field("compression", "'s2'"),
          field("first_seq", "1000"),
          field("subject_transform", "{'src':'%S.k0','dest':'%S.moved'}"),
          field("republish", "{'src':'%S.>','dest':'%S_DOWN.>'}").alone(),
          field("allow_direct", "true"),
          field("mirror_direct", "true,'allow_direct':true")
              .needing("'mirror':{'name':'%S_UP'},'subjects':[]")
              .alone(),
          field("sealed", "true"),
          field("deny_delete", "true"),
          field("deny_purge", "true"),
          field("allow_rollup_hdrs", "true"),
          field("consumer_limits", "{'max_ack_pending':1000,'inactive_threshold':" + HOUR + "0}"),
          field("allow_msg_ttl", "true"),
          field("subject_delete_marker_ttl", HOUR),
          field("allow_msg_counter", "true"),
          field("allow_atomic", "true"),
          field("allow_msg_schedules", "true"),
          field("allow_batched", "true"),
          field("persist_mode", "'async'"),
          field("metadata", "{'owner':'%S'}"),
          key("natrium.archive", "cold"),
          key("natrium.local_age", "1s").needing(ARCHIVE).alone(),
          new Feature(
              "natrium.local_bytes",
              "",
              "'metadata':{'natrium.archive':'cold','natrium.local_bytes':'0'}",
              false),
          key("natrium.compression", "zstd").needing("'compression':'s2'"),
          key("natrium.direct_get", "any").needing("'allow_direct':true"),
          key("natrium.incomplete", "true").alone(),
          key("natrium.max_queued_age", "1h"),
          key("natrium.max_queued_messages", "3"),
          key("natrium.schema", "short").alone(),
          key("natrium.schema_mode", "warn")
              .needing("'metadata':{'natrium.schema':'short'}")
              .alone(),
          key("natrium.versions", "2")
              .needing(
                  "'subjects':['$O.%B.C.>','$O.%B.M.>'],'discard':'new','allow_rollup_hdrs':true")
              .alone());

  static final List<Feature> OF_CONSUMERS =
      List.of(
          field("durable_name", "'','inactive_threshold':" + HOUR),
          field("description", "'of %S'"),
          field("deliver_policy", "'new'"),
          field("deliver_policy", "'last'"),
          field("deliver_policy", "'last_per_subject','filter_subject':'%S.>'"),
          field("opt_start_seq", "4,'deliver_policy':'by_start_sequence'"),
          field("opt_start_time", "'2020-01-01T00:00:00Z','deliver_policy':'by_start_time'"),
          field("ack_policy", "'all'"),
          field("ack_policy", "'none'").alone(),
          field("ack_wait", "7200000000000"),
          field("max_deliver", "2"),
          field("backoff", "[" + HOUR + ",7200000000000]"),
          field("filter_subject", "'%S.k1'"),
          field("filter_subjects", "['%S.k0','%S.k2']"),
          field("replay_policy", "'original'").alone(),
          field("rate_limit_bps", "80000000").needing(PUSH).alone(),
          field("sample_freq", "'50%'"),
          field("max_waiting", "7"),
          field("max_ack_pending", "2"),
          field("flow_control", "true,'idle_heartbeat':" + HOUR).needing(PUSH).alone(),
          field("headers_only", "true"),
          field("max_batch", "5"),
          field("max_expires", HOUR),
          field("max_bytes", "100000"),
          field("deliver_subject", "'other.%S'").needing(PUSH).alone(),
          field("deliver_group", "'workers'").needing(PUSH).alone(),
          field("idle_heartbeat", HOUR).needing(PUSH).alone(),
          field("inactive_threshold", HOUR),
          field("num_replicas", "1"),
          IN_MEMORY,
          field("metadata", "{'owner':'%S'}"),
          field("pause_until", "'2100-01-01T00:00:00Z'"),
          new Feature("priority_groups", "", GROUPS + "'overflow'", true),
          new Feature("priority_policy", "", GROUPS + "'prioritized'", true),
          field("priority_timeout", HOUR).needing(GROUPS + "'pinned_client'").alone(),
          key("natrium.dead_letter", "%S_DEAD").alone(),
          key("natrium.look_ahead", "2").needing("'metadata':{'natrium.order_by':'subject'}"),
          key("natrium.max_delay", "1h"),
          key("natrium.order_by", "token:2"));

  private static Feature field(String name, String value) {
    return new Feature(name, "", "'" + name + "':" + value, true);
  }

  private static Feature key(String name, String value) {
    return new Feature(name, "", "'metadata':{'" + name + "':'" + value + "'}", true);
  }

  private Feature needing(String more) {
    return new Feature(name, more, fields, mixes);
  }

  private Feature alone() {
    return new Feature(name, needs, fields, false);
  }
}
