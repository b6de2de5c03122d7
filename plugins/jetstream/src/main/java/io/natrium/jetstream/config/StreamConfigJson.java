package io.natrium.jetstream.config;

import io.natrium.spi.json.JsonOut;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The configuration of a stream in JSON, with the names and the order of the API. Thread: any. */
public final class StreamConfigJson {

  private StreamConfigJson() {}

  /** Reads a configuration as it is written, without defaults. */
  public static StreamConfig read(JsonFields fields) {
    return StreamConfig.builder()
        .name(fields.text("name"))
        .description(fields.text("description"))
        .subjects(fields.texts("subjects"))
        .retention(fields.choice("retention", Retention.LIMITS))
        .maxConsumers(fields.integer("max_consumers"))
        .maxMsgs(fields.number("max_msgs"))
        .maxBytes(fields.number("max_bytes"))
        .maxAge(fields.duration("max_age"))
        .maxMsgsPerSubject(fields.number("max_msgs_per_subject"))
        .maxMsgSize(fields.integer("max_msg_size"))
        .discard(fields.choice("discard", Discard.OLD))
        .storage(fields.choice("storage", Storage.FILE))
        .numReplicas(fields.integer("num_replicas"))
        .noAck(fields.flag("no_ack"))
        .duplicateWindow(fields.duration("duplicate_window"))
        .placement(fields.object("placement").map(StreamConfigJson::placement))
        .mirror(fields.object("mirror").map(StreamConfigJson::source))
        .sources(fields.objects("sources").stream().map(StreamConfigJson::source).toList())
        .compression(fields.choice("compression", Compression.NONE))
        .firstSeq(fields.unsigned("first_seq"))
        .subjectTransform(fields.object("subject_transform").map(StreamConfigJson::transform))
        .republish(fields.object("republish").map(StreamConfigJson::republish))
        .allowDirect(fields.flag("allow_direct"))
        .mirrorDirect(fields.flag("mirror_direct"))
        .discardNewPerSubject(fields.flag("discard_new_per_subject"))
        .sealed(fields.flag("sealed"))
        .denyDelete(fields.flag("deny_delete"))
        .denyPurge(fields.flag("deny_purge"))
        .allowRollupHdrs(fields.flag("allow_rollup_hdrs"))
        .consumerLimits(
            fields
                .object("consumer_limits")
                .map(StreamConfigJson::consumerLimits)
                .orElse(ConsumerLimits.NONE))
        .allowMsgTtl(fields.flag("allow_msg_ttl"))
        .subjectDeleteMarkerTtl(fields.duration("subject_delete_marker_ttl"))
        .allowMsgCounter(fields.flag("allow_msg_counter"))
        .allowAtomic(fields.flag("allow_atomic"))
        .allowMsgSchedules(fields.flag("allow_msg_schedules"))
        .persistMode(persistMode(fields))
        .allowBatched(fields.flag("allow_batched"))
        .metadata(fields.map("metadata"))
        .build();
  }

  private static PersistMode persistMode(JsonFields fields) {
    return fields.text("persist_mode").isEmpty()
        ? PersistMode.DEFAULT
        : fields.choice("persist_mode", PersistMode.DEFAULT);
  }

  /** Reads a placement. */
  public static Placement placement(JsonFields fields) {
    return new Placement(fields.text("cluster"), fields.texts("tags"), fields.text("preferred"));
  }

  /** Reads a mirror or a source. */
  public static StreamSource source(JsonFields fields) {
    Optional<JsonFields> consumer = fields.object("consumer");
    return new StreamSource(
        fields.text("name"),
        fields.unsigned("opt_start_seq"),
        fields.time("opt_start_time"),
        fields.text("filter_subject"),
        fields.objects("subject_transforms").stream().map(StreamConfigJson::transform).toList(),
        fields.object("external").map(StreamConfigJson::external),
        consumer.map(of -> of.text("name")).orElse(""),
        consumer.map(of -> of.text("deliver_subject")).orElse(""));
  }

  private static ExternalStream external(JsonFields fields) {
    return new ExternalStream(fields.text("api"), fields.text("deliver"));
  }

  private static SubjectTransform transform(JsonFields fields) {
    return new SubjectTransform(fields.text("src"), fields.text("dest"));
  }

  /** Reads where messages are published again. */
  public static Republish republish(JsonFields fields) {
    return new Republish(fields.text("src"), fields.text("dest"), fields.flag("headers_only"));
  }

  private static ConsumerLimits consumerLimits(JsonFields fields) {
    return new ConsumerLimits(
        fields.duration("inactive_threshold"), fields.integer("max_ack_pending"));
  }

  /** Writes a configuration as an object. */
  public static void write(StreamConfig config, JsonOut out) {
    out.beginObject();
    out.name("name").value(config.name());
    out.optional("description", config.description());
    out.optional("subjects", config.subjects());
    choice(out, "retention", config.retention());
    out.name("max_consumers").value(config.maxConsumers());
    out.name("max_msgs").value(config.maxMsgs());
    out.name("max_bytes").value(config.maxBytes());
    out.name("max_age").value(config.maxAge().toNanos());
    out.name("max_msgs_per_subject").value(config.maxMsgsPerSubject());
    out.optional("max_msg_size", config.maxMsgSize());
    choice(out, "discard", config.discard());
    choice(out, "storage", config.storage());
    out.name("num_replicas").value(config.numReplicas());
    out.optional("no_ack", config.noAck());
    out.optional("duplicate_window", config.duplicateWindow().toNanos());
    config.placement().ifPresent(placement -> write(placement, out.name("placement")));
    config.mirror().ifPresent(mirror -> write(mirror, out.name("mirror")));
    if (!config.sources().isEmpty()) {
      out.name("sources").beginArray();
      config.sources().forEach(source -> write(source, out));
      out.endArray();
    }
    choice(out, "compression", config.compression());
    out.optional("first_seq", config.firstSeq());
    config.subjectTransform().ifPresent(change -> write(change, out.name("subject_transform")));
    config.republish().ifPresent(republish -> write(republish, out.name("republish")));
    permissions(config, out);
    consumerLimits(config.consumerLimits(), out.name("consumer_limits"));
    out.name("allow_msg_ttl").value(config.allowMsgTtl());
    out.optional("subject_delete_marker_ttl", config.subjectDeleteMarkerTtl().toNanos());
    out.optional("allow_msg_counter", config.allowMsgCounter());
    out.optional("allow_atomic", config.allowAtomic());
    out.optional("allow_msg_schedules", config.allowMsgSchedules());
    if (config.persistMode() != PersistMode.DEFAULT) {
      choice(out, "persist_mode", config.persistMode());
    }
    out.optional("allow_batched", config.allowBatched());
    metadata(config.metadata(), out);
    out.endObject();
  }

  private static void permissions(StreamConfig config, JsonOut out) {
    out.name("allow_direct").value(config.allowDirect());
    out.name("mirror_direct").value(config.mirrorDirect());
    out.optional("discard_new_per_subject", config.discardNewPerSubject());
    out.name("sealed").value(config.sealed());
    out.name("deny_delete").value(config.denyDelete());
    out.name("deny_purge").value(config.denyPurge());
    out.name("allow_rollup_hdrs").value(config.allowRollupHdrs());
  }

  /** Writes a placement as an object. */
  public static void write(Placement placement, JsonOut out) {
    out.beginObject().optional("cluster", placement.cluster());
    out.optional("tags", placement.tags()).optional("preferred", placement.preferred()).endObject();
  }

  private static void write(StreamSource source, JsonOut out) {
    out.beginObject().name("name").value(source.name());
    out.optional("opt_start_seq", source.optStartSeq());
    source.optStartTime().ifPresent(time -> out.name("opt_start_time").value(time.toString()));
    out.optional("filter_subject", source.filterSubject());
    transforms(source, out);
    external(source, out);
    if (!source.consumerName().isEmpty()) {
      out.name("consumer").beginObject().name("name").value(source.consumerName());
      out.name("deliver_subject").value(source.consumerDeliverSubject()).endObject();
    }
    out.endObject();
  }

  /** Writes how a source is reached, if it says so. */
  public static void external(StreamSource source, JsonOut out) {
    source
        .external()
        .ifPresent(
            external -> {
              out.name("external").beginObject().name("api").value(external.api());
              out.name("deliver").value(external.deliver()).endObject();
            });
  }

  /** Writes what subjects of a source become, if it says so. */
  public static void transforms(StreamSource source, JsonOut out) {
    if (!source.subjectTransforms().isEmpty()) {
      out.name("subject_transforms").beginArray();
      source.subjectTransforms().forEach(transform -> write(transform, out));
      out.endArray();
    }
  }

  private static void write(SubjectTransform transform, JsonOut out) {
    out.beginObject().name("src").value(transform.src());
    out.name("dest").value(transform.dest()).endObject();
  }

  private static void write(Republish republish, JsonOut out) {
    out.beginObject().optional("src", republish.src()).name("dest").value(republish.dest());
    out.optional("headers_only", republish.headersOnly()).endObject();
  }

  private static void consumerLimits(ConsumerLimits limits, JsonOut out) {
    out.beginObject().optional("inactive_threshold", limits.inactiveThreshold().toNanos());
    out.optional("max_ack_pending", limits.maxAckPending()).endObject();
  }

  /** Writes a field with a constant. */
  static void choice(JsonOut out, String name, Enum<?> value) {
    out.name(name).value(JsonFields.text(value));
  }

  /** Writes metadata by name. */
  static void metadata(Map<String, String> metadata, JsonOut out) {
    if (!metadata.isEmpty()) {
      out.name("metadata").beginObject();
      new TreeMap<>(metadata).forEach((name, value) -> out.name(name).value(value));
      out.endObject();
    }
  }

  /** Writes a field with times in nanoseconds, unless there are none. */
  static void durations(JsonOut out, String name, List<Duration> durations) {
    if (!durations.isEmpty()) {
      out.name(name).beginArray();
      durations.forEach(duration -> out.value(duration.toNanos()));
      out.endArray();
    }
  }
}
