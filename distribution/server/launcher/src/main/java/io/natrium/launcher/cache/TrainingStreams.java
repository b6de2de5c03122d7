package io.natrium.launcher.cache;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** What the clients of a training do with JetStream. Blocks. Thread: the main thread. */
final class TrainingStreams {

  private static final long LOADED_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int SEALED_MESSAGES = 12_000;
  private static final int SEALED_PAYLOAD = 1 << 10;
  private static final int REPLICATED_ROUNDS = 150;
  private static final int DOCUMENT = 4 << 10;
  private static final int OBJECT_CHUNK = 128 << 10;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The fields that the official clients send whatever the user has set. */
  private static final String USUAL =
      """
      "retention":"limits","max_consumers":-1,"max_msgs":-1,"max_bytes":-1,"max_age":0,\
      "max_msg_size":-1,"num_replicas":1,"compression":"none","allow_direct":true,\
      "mirror_direct":false,"consumer_limits":{},"metadata":{"a":"b"}}""";

  private static final String WATCH =
      """
      {"stream_name":"%s","config":{"deliver_policy":"last_per_subject","ack_policy":"none",\
      "ack_wait":79200000000000,"max_deliver":1,"filter_subject":"%s",\
      "replay_policy":"instant","flow_control":true,"idle_heartbeat":5000000000,\
      "deliver_subject":"watch","num_replicas":1,"mem_storage":true}}""";

  private final TrainingClient client;

  TrainingStreams(TrainingClient client) {
    this.client = client;
  }

  /** Creates a stream with a consumer, a bucket, and a stream in memory. */
  void create() throws IOException {
    client.request("$JS.API.INFO", "");
    client.request("$JS.API.STREAM.INFO.S", "");
    create("S", "S.>", "\"storage\":\"file\",\"allow_atomic\":true,\"allow_batched\":true");
    create(
        "KV_B",
        "$KV.B.>",
        "\"max_msgs_per_subject\":1,\"discard\":\"new\",\"allow_rollup_hdrs\":true,"
            + "\"deny_delete\":true,\"duplicate_window\":120000000000");
    create("M", "M.>", "\"storage\":\"memory\"");
    client.request("$JS.API.STREAM.NAMES", "{\"subject\":\"S.1\"}");
    client.request("$JS.API.STREAM.LIST", "{\"offset\":0}");
    client.request(
        "$JS.API.CONSUMER.CREATE.S.C",
        "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"C\",\"ack_policy\":\"explicit\"}}");
    client.request("$JS.API.CONSUMER.INFO.S.C", "");
  }

  private void create(String name, String subject, String fields) throws IOException {
    client.request(
        "$JS.API.STREAM.CREATE." + name,
        "{\"name\":\"%s\",\"subjects\":[\"%s\"],%s,%s".formatted(name, subject, fields, USUAL));
  }

  /**
   * Publishes until Chronicle Queue has taken over from the plain segment of a start. It does not
   * on a file system that is unsafe for it.
   */
  void awaitChronicle(Path store) throws IOException {
    long end = System.nanoTime() + LOADED_WITHIN_NANOS;
    while (!hasQueue(store) && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(PAUSE_NANOS);
      client.request("S.first", "hello");
    }
  }

  private static boolean hasQueue(Path store) throws IOException {
    try (Stream<Path> files = Files.walk(store)) {
      return files.anyMatch(file -> file.toString().endsWith(".cq4"));
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof NoSuchFileException) {
        return false; // the store has renamed a file
      }
      throw e.getCause();
    }
  }

  /** Stores and reads so many messages in each way, and deletes the stream in memory. */
  void use(int messages) throws IOException {
    for (int i = 1; i <= messages; i++) {
      client.request("S." + i, "hello");
      client.request("$JS.API.DIRECT.GET.S", "{\"seq\":" + i + "}");
      client.request("$JS.API.DIRECT.GET.S.S." + i, "");
      client.request("$JS.API.CONSUMER.MSG.NEXT.S.C", "{\"batch\":1}");
      watch("KV_B", "W" + i, i == messages ? "$KV.B.>" : "$KV.B.key");
      if (i % 10 == 1) {
        client.publishBatches("S.batches");
        client.request("$KV.B.key", "value");
        client.request("$KV.B.new" + i, "Nats-Expected-Last-Subject-Sequence: 0", "value");
        client.request("M.a", "Nats-Msg-Id: " + i, "hello");
      }
    }
    watch("S", "W", "S.*"); // as in a bucket with a history
    client.request("$JS.API.STREAM.INFO.S", "");
    client.request("$JS.API.STREAM.PURGE.KV_B", "{\"filter\":\"$KV.B.new1\"}");
    client.request("$JS.API.STREAM.PURGE.M", "");
    client.request("$JS.API.STREAM.DELETE.M", "");
  }

  /**
   * Fills some segments of 2 MiB, and reads from their chunks. The first checkpoint and sealing
   * would otherwise link dozens of lambdas while all streams of a shard wait.
   */
  void sealSegments() throws IOException {
    create("L", "L.>", "\"max_msgs_per_subject\":1");
    client.request(
        "$JS.API.CONSUMER.CREATE.L.C",
        "{\"stream_name\":\"L\",\"config\":{\"durable_name\":\"C\"}}");
    String payload = "x".repeat(SEALED_PAYLOAD);
    for (int i = 0; i < SEALED_MESSAGES; i++) {
      // The first segments are half garbage, so they are copied. The later ones are adopted.
      String subject = "L." + (i < SEALED_MESSAGES / 4 ? i / 2 : i);
      if (i % 100 == 0) {
        client.request(subject, "Nats-Msg-Id: " + i, payload);
        client.request("$JS.API.DIRECT.GET.L", "{\"seq\":" + (i / 2 + 2) + "}");
      } else {
        client.publish(subject, payload);
      }
    }
  }

  /**
   * Stores messages of all sizes in a stream with two replicas, which drops its oldest ones, and
   * reads some. The second client of a cluster finds the stream there.
   */
  void replicate() throws IOException {
    client.requestUntil(
        "$JS.API.STREAM.CREATE.R",
        "{\"name\":\"R\",\"num_replicas\":2,\"max_bytes\":8000000}",
        "\"created\"");
    client.requestUntil(
        "$JS.API.CONSUMER.CREATE.R.C",
        "{\"stream_name\":\"R\",\"config\":{\"durable_name\":\"C\"}}",
        "\"ack_floor\"");
    String document = "x".repeat(DOCUMENT);
    String chunk = "x".repeat(OBJECT_CHUNK);
    for (int i = 0; i < REPLICATED_ROUNDS; i++) {
      client.request("R", "hello");
      client.requestMany("R", document, 16);
      client.request("R", chunk);
      client.request("$JS.API.CONSUMER.MSG.NEXT.R.C", "{\"batch\":1}");
    }
    client.request("$JS.API.STREAM.INFO.R", "");
  }

  /** A server sees too few watches to compile their code soon. */
  private void watch(String stream, String name, String keys) throws IOException {
    client.request(
        "$JS.API.CONSUMER.CREATE." + stream + "." + name + "." + keys,
        WATCH.formatted(stream, keys));
    client.request("$JS.API.CONSUMER.DELETE." + stream + "." + name, "");
  }
}
