package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.Compression;
import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.config.SubjectTransform;
import io.natrium.spi.json.JsonException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The streams of buckets. The server's API has no buckets, so fields and results are those of
 * nats.go: a client that creates the same bucket must find its stream unchanged. Thread: any.
 */
final class BucketStreams {

  private static final String KV = "KV_";
  private static final int MAX_HISTORY = 64;

  private BucketStreams() {}

  static StreamConfig keyValue(JsonFields fields) {
    String bucket = name(fields);
    long history = fields.number("history");
    if (history < 0 || history > MAX_HISTORY) {
      throw new JsonException("it must be from 1 to " + MAX_HISTORY);
    }
    Duration markers = fields.duration("limit_marker_ttl");
    Optional<StreamSource> mirror =
        fields
            .object("mirror")
            .map(StreamConfigJson::source)
            .map(origin -> ofBucket(origin, origin.subjectTransforms()));
    List<StreamSource> sources =
        fields.objects("sources").stream()
            .map(each -> source(StreamConfigJson.source(each), bucket))
            .toList();
    // The server has this default only for a stream that copies none.
    Duration window = mirror.isEmpty() && sources.isEmpty() ? Duration.ZERO : Duration.ofMinutes(2);
    Duration age = age(fields);
    return common(fields)
        .name(KV + bucket)
        .subjects(mirror.isPresent() ? List.of() : List.of(keys(bucket)))
        .maxMsgsPerSubject(Math.max(1, history))
        .maxMsgSize(fields.integer("max_value_size"))
        .duplicateWindow(age.isZero() || age.compareTo(window) > 0 ? window : age)
        .denyDelete(true)
        .republish(fields.object("republish").map(StreamConfigJson::republish))
        .allowMsgTtl(!markers.isZero())
        .subjectDeleteMarkerTtl(markers)
        .mirror(mirror)
        .mirrorDirect(mirror.isPresent())
        .sources(sources)
        .build();
  }

  static StreamConfig objects(JsonFields fields) {
    String bucket = name(fields);
    return common(fields)
        .name("OBJ_" + bucket)
        .subjects(List.of("$O." + bucket + ".C.>", "$O." + bucket + ".M.>"))
        .build();
  }

  private static StreamConfig.Builder common(JsonFields fields) {
    return StreamConfig.builder()
        .description(fields.text("description"))
        .maxAge(age(fields))
        .maxBytes(fields.number("max_bytes"))
        .storage(fields.choice("storage", Storage.FILE))
        .numReplicas(fields.integer("num_replicas"))
        .placement(fields.object("placement").map(StreamConfigJson::placement))
        .compression(fields.flag("compression") ? Compression.S2 : Compression.NONE)
        .metadata(fields.map("metadata"))
        .discard(Discard.NEW)
        .allowRollupHdrs(true)
        .allowDirect(true);
  }

  private static String name(JsonFields fields) {
    String name = fields.text("bucket");
    if (fields.has("bucket") && !name.matches("[a-zA-Z0-9_-]+")) {
      throw new JsonException("use letters, digits, - and _");
    }
    return name;
  }

  private static Duration age(JsonFields fields) {
    Duration alias = fields.duration("max_age");
    return fields.has("ttl") ? fields.duration("ttl") : alias;
  }

  private static String keys(String bucket) {
    return "$KV." + bucket + ".>";
  }

  /** A source with transforms names any stream; one without names a bucket. */
  private static StreamSource source(StreamSource source, String bucket) {
    if (!source.subjectTransforms().isEmpty()) {
      return source;
    }
    String origin = bucketOf(source);
    boolean hasSameKeys = source.external().isPresent() && origin.equals(bucket);
    return ofBucket(
        source,
        hasSameKeys ? List.of() : List.of(new SubjectTransform(keys(origin), keys(bucket))));
  }

  private static String bucketOf(StreamSource source) {
    return source.name().substring(source.name().startsWith(KV) ? KV.length() : 0);
  }

  private static StreamSource ofBucket(StreamSource source, List<SubjectTransform> transforms) {
    return new StreamSource(
        KV + bucketOf(source),
        source.optStartSeq(),
        source.optStartTime(),
        source.filterSubject(),
        transforms,
        source.external(),
        source.consumerName(),
        source.consumerDeliverSubject());
  }
}
