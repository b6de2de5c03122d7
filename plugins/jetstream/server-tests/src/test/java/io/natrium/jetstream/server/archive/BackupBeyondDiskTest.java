package io.natrium.jetstream.server.archive;

import static io.natrium.jetstream.server.archive.ArchivedStream.EVERYTHING;
import static io.natrium.jetstream.server.archive.ArchivedStream.await;
import static io.natrium.jetstream.server.archive.ArchivedStream.code;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.server.archive.MemoryArchive.Fate;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.junit.ServerUnderTest;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restores of stream backups that fit only because their messages move to an archive. */
@Timeout(180)
@Tag("slow")
class BackupBeyondDiskTest {
  private static final String SMALL_STORE = "jetstream { max_file_store: 1MB }";
  private static final String SMALL_ACCOUNT =
      "accounts { A { jetstream { max_file: 1MB }, users: [{user: a, password: a}] } }\nno_auth_user: a";

  /** As in the nats CLI. */
  private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(5);

  private final MemoryArchive cold = new MemoryArchive();
  private final List<byte[]> chunks = new ArrayList<>();
  private AutoCloseable servers;
  private ArchivedStream stream;
  private JsonObject config;

  private void start(String options) throws Exception {
    ServerUnderTest server =
        ServerUnderTest.with(options).withJetStream().plugin("cold", cold::plugin).start();
    servers = server;
    stream = new ArchivedStream(server.url());
  }

  @AfterEach
  void stop() throws Exception {
    stream.close();
    servers.close();
  }

  private void backUpAndDelete(int count, String more) throws Exception {
    cold.chunkSize = 256 << 10;
    stream.create(EVERYTHING, more);
    for (int sent = 0; sent < count; sent += 50) {
      stream.publish(50, 10_000);
    }
    Connection client = stream.client();
    Subscription backup = client.subscribe("backup");
    config =
        stream
            .api("STREAM.SNAPSHOT.S", "{'deliver_subject':'backup','chunk_size':1024}")
            .object("config");
    for (Message chunk = backup.nextMessage(30_000);
        chunk.getData().length > 0;
        chunk = backup.nextMessage(30_000)) {
      chunks.add(chunk.getData());
      if (chunk.getReplyTo() != null) {
        client.publish(chunk.getReplyTo(), null);
      }
    }
    assertTrue(stream.api("STREAM.DELETE.S", "").flag("success"));
  }

  /** Sends the backup, and runs a task after each chunk whose answer was held back. */
  private JsonObject restore(Callable<?> whenPaced) throws Exception {
    String request =
        new JsonOut().beginObject().name("config").tree(config.members()).endObject().text();
    String subject = stream.api("STREAM.RESTORE.S", request).text("deliver_subject");
    Connection client = stream.client();
    for (byte[] chunk : chunks) {
      long start = System.nanoTime();
      Message answer = client.request(subject, chunk, CHUNK_TIMEOUT);
      assertNotNull(answer, "an answer to each chunk in time");
      if (answer.getData().length > 0) {
        return json(answer);
      }
      if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(1)) {
        whenPaced.call();
      }
    }
    return json(client.request(subject, null, Duration.ofSeconds(90)));
  }

  private static JsonObject json(Message answer) {
    return JsonObject.read(new String(answer.getData(), UTF_8));
  }

  private void assertRestores(Callable<?> whenPaced) throws Exception {
    assertEquals(Map.of(), restore(whenPaced).object("error").members());
    stream.assertWhole();
  }

  @Test
  void keepsTheClientAndOtherStreamsGoingWhileUploadsHang() throws Exception {
    start(SMALL_STORE);
    backUpAndDelete(600, "");
    stream.api("STREAM.CREATE.T", "{'name':'T'}");
    cold.all(Fate.HANGS);
    AtomicInteger paced = new AtomicInteger();
    assertRestores(
        () -> {
          assertEquals(0, code(json(stream.client().request("T", new byte[1000], CHUNK_TIMEOUT))));
          if (paced.incrementAndGet() == 2) {
            cold.resume();
          }
          return null;
        });
  }

  @Test
  void restoresBeyondTheLimitOfTheAccount() throws Exception {
    start(SMALL_ACCOUNT);
    backUpAndDelete(200, "");
    assertRestores(() -> null);
  }

  @Test
  @Tag("long")
  void restoresATarOfManyTimesTheLimit() throws Exception {
    start("jetstream { max_file_store: 2MB, backup_format: tar }");
    backUpAndDelete(2200, "");
    assertRestores(() -> null);
  }

  private void restoreInCluster(String options) throws Exception {
    ClusterUnderTest cluster = ClusterUnderTest.of(3, options);
    for (int at = 0; at < 3; at++) {
      cluster.server(at).withJetStream().plugin("cold", cold::plugin);
    }
    servers = cluster.start();
    stream = new ArchivedStream(cluster.urls().toArray(String[]::new));
    backUpAndDelete(200, ",'num_replicas':3");
    assertRestores(() -> null);
    await(
        "three replicas",
        () ->
            stream.api("STREAM.INFO.S", "").object("cluster").objects("replicas").stream()
                    .filter(peer -> peer.flag("current"))
                    .count()
                == 2);
  }

  @Test
  void restoresWithReplicas() throws Exception {
    restoreInCluster(SMALL_STORE);
  }

  @Test
  @Tag("long")
  void restoresWithReplicasBeyondTheLimitOfTheAccount() throws Exception {
    restoreInCluster(SMALL_ACCOUNT);
  }

  @Test
  @Tag("long")
  void failsWithTheErrorOfADeadArchive() throws Exception {
    start(SMALL_STORE);
    backUpAndDelete(600, "");
    cold.all(Fate.FAILS);
    JsonObject answer = restore(() -> null);
    assertEquals(10062, code(answer));
    String text = answer.object("error").text("description");
    assertTrue(text.contains("archive cold") && text.contains("status 503"), text);
    cold.resume();
    assertRestores(() -> null);
  }
}
