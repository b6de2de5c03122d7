package io.natrium.jetstream.server.archive;

import static io.natrium.jetstream.server.archive.ArchivedStream.EVERYTHING;
import static io.natrium.jetstream.server.archive.ArchivedStream.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.server.archive.MemoryArchive.Fate;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Streams with an archive in a cluster. */
@Timeout(600)
@Tag("slow")
class ReplicatedArchiveTest {
  private static final String R3 = ",'num_replicas':3";

  private final MemoryArchive cold = new MemoryArchive();
  private ClusterUnderTest cluster;
  private ArchivedStream stream;

  /** Each server has a key of its own. */
  @BeforeEach
  void start() throws Exception {
    cluster = ClusterUnderTest.of(3, at -> "jetstream { key: \"key-" + at + "\" }");
    for (int at = 0; at < 3; at++) {
      cluster.server(at).withJetStream().plugin("cold", cold::plugin);
    }
    cluster.start();
    stream = new ArchivedStream(cluster.urls().toArray(String[]::new));
  }

  @AfterEach
  void stop() throws Exception {
    stream.close();
    cluster.close();
  }

  private int leader() throws Exception {
    String[] name = {""};
    await(
        "a leader",
        () -> {
          name[0] = stream.api("STREAM.INFO.S", "").object("cluster").text("leader");
          return !name[0].isEmpty();
        });
    return Integer.parseInt(name[0].substring("test-".length()));
  }

  private void awaitReplicas(int count) throws Exception {
    await(
        count + " replicas",
        () -> {
          JsonObject group = stream.api("STREAM.INFO.S", "").object("cluster");
          return !group.has("desired")
              && group.objects("replicas").size() == count - 1
              && group.objects("replicas").stream().allMatch(peer -> peer.flag("current"));
        });
  }

  private void lead(int server) throws Exception {
    await(
        "a transfer",
        () ->
            leader() == server
                || stream
                        .api(
                            "STREAM.LEADER.STEPDOWN.S",
                            "{'placement':{'preferred':'test-" + server + "'}}")
                        .flag("success")
                    && leader() == server);
  }

  private void wipe(int server) throws IOException {
    try (Stream<Path> all = Files.walk(cluster.server(server).directory().resolve("jetstream"))) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  private void assertEachReplicaIsWhole() throws Exception {
    for (int server = 0; server < 3; server++) {
      awaitReplicas(3);
      lead(server);
      stream.awaitArchived(cold);
      stream.assertWhole();
    }
  }

  @Test
  void givesNewReplicasFootersAndKeepsTheObjectsOfThoseThatLeave() throws Exception {
    cold.chunkSize = 256 << 10;
    stream.create("", "");
    stream.publish(3000, 200);
    stream.update(EVERYTHING, "");
    stream.awaitArchived(cold);
    stream.delete(1234, false);
    stream.update(EVERYTHING, R3);
    awaitReplicas(3);
    assertEquals(0, cold.gets.get());
    stream.publish(1000, 200);
    assertEachReplicaIsWhole();
    assertFalse(cold.contains("<77>xxxxxx") || cold.contains("allow_direct"));
    stream.update(EVERYTHING, "");
    awaitReplicas(1);
    stream.awaitArchived(cold);
    stream.assertWhole();
    stream.api("STREAM.DELETE.S", "");
    await("the deletion", () -> cold.ofStreams().isEmpty());
  }

  @Test
  void isDoneWithAnErasureOnlyOnceTheAbsentReplicaIs() throws Exception {
    stream.create(EVERYTHING, R3);
    stream.publish(100, 200);
    stream.publishToErase("s.who", "secret");
    stream.awaitArchived(cold);
    awaitReplicas(3);
    List<String> objects = cold.names("chunk");
    int absent = (leader() + 1) % 3;
    cluster.server(absent).stop();
    stream.eraseBySubject("s.who");
    List<String> states = new ArrayList<>(List.of("done", "done", "done"));
    states.set(absent, "offline");
    await("the two others", () -> stream.erasureStates().equals(states));
    assertFalse(cold.names("chunk").contains(objects.getLast()));
    cluster.server(absent).start();
    await("all three", () -> stream.erasureStates().equals(List.of("done", "done", "done")));
    lead(absent);
    stream.assertWhole();
  }

  @Test
  @Tag("long")
  void collectsWhatAFormerLeaderUploadsLate() throws Exception {
    stream.create(EVERYTHING, R3);
    cold.fates = (verb, name) -> name.contains("chunk") ? Fate.HANGS : Fate.SUCCEEDS;
    stream.publish(1000, 200);
    await("an upload", () -> !cold.hanging.isEmpty());
    lead((leader() + 1) % 3);
    cold.resume();
    stream.awaitArchived(cold);
    stream.assertWhole();
  }

  @Test
  @Tag("long")
  void agreesWithAModelThroughRandomFaults() throws Exception {
    long seed = Long.getLong("natrium.test.seed", 1);
    Random random = new Random(seed);
    Random faults = new Random(seed);
    cold.chunkSize = 200_000;
    cold.fates =
        (verb, name) ->
            faults.nextInt(10) > 0 ? Fate.SUCCEEDS : Fate.values()[1 + faults.nextInt(2)];
    stream.create(EVERYTHING, R3);
    for (int round = 0; round < 12; round++) {
      int server = random.nextInt(3);
      cluster.server(server).stop();
      change(random);
      if (random.nextInt(3) == 0) {
        wipe(server);
      }
      cluster.server(server).start();
      change(random);
      awaitReplicas(3);
      lead(server);
    }
    cold.resume();
    assertEachReplicaIsWhole();
  }

  private void change(Random random) throws Exception {
    for (int step = 0; step < 8; step++) {
      stream.publish(1 + random.nextInt(random.nextBoolean() ? 10 : 2000), random.nextInt(400));
      List<Long> all = List.copyOf(stream.model.keySet());
      switch (random.nextInt(8)) {
        case 0 -> stream.purgeBefore(all.get(random.nextInt(1 + all.size() / 10)) + 1);
        case 1 -> {
          String subject = "s." + random.nextInt(5);
          long before = all.get(random.nextInt(all.size())) + 1;
          stream.api("STREAM.PURGE.S", "{'filter':'" + subject + "','seq':" + before + "}");
          stream.model.headMap(before).values().removeIf(text -> text.startsWith(subject));
        }
        default -> stream.delete(all.get(random.nextInt(all.size())), random.nextBoolean());
      }
    }
  }

  @Test
  @Tag("long")
  void takesAReplicaFromAStoreBackupForNoCopyUnlessAllAre() throws Exception {
    stream.create(EVERYTHING, R3);
    stream.publish(500, 200);
    stream.awaitArchived(cold);
    lead(1);
    cluster.server(0).stop();
    Files.createFile(marker(0));
    cluster.server(0).start();
    await("the end of the doubt", () -> Files.notExists(marker(0)));
    lead(0);
    stream.publish(500, 200);
    stream.awaitArchived(cold);

    for (int server = 0; server < 3; server++) {
      cluster.server(server).stop();
      Files.createFile(marker(server));
    }
    for (int server = 0; server < 3; server++) {
      cluster.server(server).start();
    }
    await("the report", () -> stream.archive().text("error").contains("another copy"));
    await("the followers", () -> Stream.of(0, 1, 2).map(this::marker).allMatch(Files::notExists));
    assertTrue(stream.api("STREAM.ARCHIVE.TAKEOVER.S", "").flag("success"));
    stream.publish(500, 200);
    assertEachReplicaIsWhole();
  }

  private Path marker(int server) {
    return cluster.server(server).directory().resolve("jetstream/natrium/COPY");
  }
}
