package io.natrium.jetstream.config;

import io.natrium.spi.json.JsonOut;

/**
 * The configuration of a consumer in JSON, with the names and the order of the API. Thread: any.
 */
public final class ConsumerConfigJson {

  private ConsumerConfigJson() {}

  /** Reads a configuration as it is written, without defaults. */
  public static ConsumerConfig read(JsonFields fields) {
    return ConsumerConfig.builder()
        .durableName(fields.text("durable_name"))
        .name(fields.text("name"))
        .description(fields.text("description"))
        .deliverPolicy(fields.choice("deliver_policy", DeliverPolicy.ALL))
        .optStartSeq(fields.unsigned("opt_start_seq"))
        .optStartTime(fields.time("opt_start_time"))
        .ackPolicy(fields.choice("ack_policy", AckPolicy.NONE))
        .ackWait(fields.duration("ack_wait"))
        .maxDeliver(fields.integer("max_deliver"))
        .backoff(fields.durations("backoff"))
        .filterSubject(fields.text("filter_subject"))
        .filterSubjects(fields.texts("filter_subjects"))
        .replayPolicy(fields.choice("replay_policy", ReplayPolicy.INSTANT))
        .rateLimitBps(fields.unsigned("rate_limit_bps"))
        .sampleFreq(fields.text("sample_freq"))
        .maxWaiting(fields.integer("max_waiting"))
        .maxAckPending(fields.integer("max_ack_pending"))
        .flowControl(fields.flag("flow_control"))
        .headersOnly(fields.flag("headers_only"))
        .maxBatch(fields.integer("max_batch"))
        .maxExpires(fields.duration("max_expires"))
        .maxBytes(fields.integer("max_bytes"))
        .deliverSubject(fields.text("deliver_subject"))
        .deliverGroup(fields.text("deliver_group"))
        .idleHeartbeat(fields.duration("idle_heartbeat"))
        .inactiveThreshold(fields.duration("inactive_threshold"))
        .numReplicas(fields.integer("num_replicas"))
        .memStorage(fields.flag("mem_storage"))
        .direct(fields.flag("direct"))
        .sourcing(fields.flag("sourcing"))
        .metadata(fields.map("metadata"))
        .pauseUntil(fields.time("pause_until"))
        .priorityGroups(fields.texts("priority_groups"))
        .priorityPolicy(fields.choice("priority_policy", PriorityPolicy.NONE))
        .priorityTimeout(fields.duration("priority_timeout"))
        .build();
  }

  /** Writes a configuration as an object. */
  public static void write(ConsumerConfig config, JsonOut out) {
    write(config, false, out);
  }

  /** Likewise for a record, which also says whether the order of keys is in force. */
  public static void write(ConsumerConfig config, boolean isOrdered, JsonOut out) {
    out.beginObject().optional(OrderBy.IN_FORCE, isOrdered);
    out.optional("durable_name", config.durableName());
    out.optional("name", config.name());
    out.optional("description", config.description());
    StreamConfigJson.choice(out, "deliver_policy", config.deliverPolicy());
    out.optional("opt_start_seq", config.optStartSeq());
    config.optStartTime().ifPresent(time -> out.name("opt_start_time").value(time.toString()));
    StreamConfigJson.choice(out, "ack_policy", config.ackPolicy());
    out.optional("ack_wait", config.ackWait().toNanos());
    out.optional("max_deliver", config.maxDeliver());
    StreamConfigJson.durations(out, "backoff", config.backoff());
    out.optional("filter_subject", config.filterSubject());
    out.optional("filter_subjects", config.filterSubjects());
    StreamConfigJson.choice(out, "replay_policy", config.replayPolicy());
    out.optional("rate_limit_bps", config.rateLimitBps());
    out.optional("sample_freq", config.sampleFreq());
    out.optional("max_waiting", config.maxWaiting());
    out.optional("max_ack_pending", config.maxAckPending());
    out.optional("flow_control", config.flowControl());
    out.optional("headers_only", config.headersOnly());
    out.optional("max_batch", config.maxBatch());
    out.optional("max_expires", config.maxExpires().toNanos());
    out.optional("max_bytes", config.maxBytes());
    out.optional("deliver_subject", config.deliverSubject());
    out.optional("deliver_group", config.deliverGroup());
    out.optional("idle_heartbeat", config.idleHeartbeat().toNanos());
    out.optional("inactive_threshold", config.inactiveThreshold().toNanos());
    out.name("num_replicas").value(config.numReplicas());
    out.optional("mem_storage", config.memStorage());
    out.optional("direct", config.direct());
    out.optional("sourcing", config.sourcing());
    StreamConfigJson.metadata(config.metadata(), out);
    config.pauseUntil().ifPresent(time -> out.name("pause_until").value(time.toString()));
    out.optional("priority_groups", config.priorityGroups());
    if (config.priorityPolicy() != PriorityPolicy.NONE) {
      StreamConfigJson.choice(out, "priority_policy", config.priorityPolicy());
    }
    out.optional("priority_timeout", config.priorityTimeout().toNanos());
    out.endObject();
  }
}
