package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** Headers by which a publisher tells a stream what to do. Their names match byte for byte. */
public enum PublishHeader {
  MSG_ID("Nats-Msg-Id"),
  EXPECTED_STREAM("Nats-Expected-Stream"),
  EXPECTED_ADDRESS("Nats-Expected-Address"),
  EXPECTED_STORED("Nats-Expected-Stored"),
  EXPECTED_LAST_SEQUENCE("Nats-Expected-Last-Sequence"),
  EXPECTED_LAST_SUBJECT_SEQUENCE("Nats-Expected-Last-Subject-Sequence"),
  EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT("Nats-Expected-Last-Subject-Sequence-Subject"),
  EXPECTED_LAST_MSG_ID("Nats-Expected-Last-Msg-Id"),
  ROLLUP("Nats-Rollup"),
  TTL("Nats-TTL"),
  MARKER_REASON("Nats-Marker-Reason"),
  INCREMENT("Nats-Incr"),
  BATCH_ID("Nats-Batch-Id"),
  BATCH_SEQUENCE("Nats-Batch-Sequence"),
  BATCH_COMMIT("Nats-Batch-Commit"),
  REQUIRED_API_LEVEL("Nats-Required-Api-Level"),
  SCHEDULE("Nats-Schedule"),
  SCHEDULE_TIME_ZONE("Nats-Schedule-Time-Zone"),
  SCHEDULE_TARGET("Nats-Schedule-Target"),
  SCHEDULE_SOURCE("Nats-Schedule-Source"),
  SCHEDULE_TTL("Nats-Schedule-TTL"),
  SCHEDULE_ROLLUP("Nats-Schedule-Rollup"),
  SCHEDULE_NEXT("Nats-Schedule-Next"),
  SCHEDULE_ENDED("Nats-Schedule-Ended"),
  SCHEDULER("Nats-Scheduler"),
  STREAM_SOURCE("Nats-Stream-Source"),
  REQUEST_INFO("Nats-Request-Info"),
  MQTT_EXPIRY("Nmqtt-Expiry"),
  KV_OPERATION("KV-Operation");

  final byte[] name;

  PublishHeader(String name) {
    this.name = name.getBytes(US_ASCII);
  }
}
