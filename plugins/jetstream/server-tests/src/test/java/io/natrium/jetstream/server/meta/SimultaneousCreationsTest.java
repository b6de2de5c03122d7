package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.code;
import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.junit.ServerUnderTest;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.JournalPlugin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams that are created at the same time share their fsyncs, and are checked as if in turn. */
@Tag("slow")
class SimultaneousCreationsTest {

  private static final int STREAMS = 20;
  private static final long NAME_IN_USE = 10058;
  private static final long OVERLAP = 10065;
  private static final String JETSTREAM =
      "jetstream { journal: slow, file_shards: 1, max_file_store: 100MB }";

  /** Plain files whose fsyncs are counted, and take as long as the test wants. */
  private static final class Disk {
    final AtomicInteger fsyncs = new AtomicInteger();
    volatile Runnable delay = () -> {};

    JournalPlugin plugin() {
      return new JournalPlugin(
          "slow",
          new FileJournals(),
          method -> {
            if (method.equals("force")) {
              fsyncs.incrementAndGet();
              delay.run();
            }
          });
    }
  }

  private static CompletableFuture<JsonObject> ask(
      InternalClient client, String subject, String body) {
    byte[] json = body.replace('\'', '"').getBytes(UTF_8);
    return client
        .request("$JS.API.STREAM." + subject, json, Duration.ofSeconds(30))
        .thenApply(reply -> JsonObject.read(new String(reply.payload(), UTF_8)))
        .toCompletableFuture();
  }

  private static CompletableFuture<JsonObject> create(
      InternalClient client, String name, String fields) {
    return ask(client, "CREATE." + name, "{'name':'" + name + "'" + fields + "}");
  }

  private static List<CompletableFuture<JsonObject>> all(
      IntFunction<CompletableFuture<JsonObject>> request) {
    return IntStream.range(0, STREAMS).mapToObj(request).toList();
  }

  /** How many answers have each error code. */
  private static Map<Long, Long> codes(List<CompletableFuture<JsonObject>> answers) {
    return answers.stream()
        .collect(Collectors.groupingBy(answer -> code(answer.join()), Collectors.counting()));
  }

  private static ServerUnderTest alone(Disk disk) {
    return ServerUnderTest.with(JETSTREAM)
        .plugin("disk", disk::plugin)
        .plugin("jetstream", JetStreamPlugin::new)
        .start();
  }

  private static ClusterApi cluster(List<Disk> disks) {
    ClusterUnderTest cluster = ClusterUnderTest.of(3, server -> JETSTREAM);
    for (int server = 0; server < 3; server++) {
      Disk disk = new Disk();
      disks.add(disk);
      cluster.server(server).plugin("disk", disk::plugin).plugin("jetstream", JetStreamPlugin::new);
    }
    ClusterApi api = new ClusterApi(cluster.start());
    ok(api.create(0, "FIRST", "'num_replicas':3"));
    return api;
  }

  private static void slowDown(Disk disk, long millis) {
    disk.delay = () -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Test
  void shouldShareTheFsyncsOfASingleServer() {
    Disk disk = new Disk();
    try (ServerUnderTest server = alone(disk);
        InternalClient client = server.server().client()) {
      ok(create(client, "FIRST", "").join());
      CompletableFuture<Void> checked = new CompletableFuture<>();
      disk.delay = checked::join;
      disk.fsyncs.set(0);
      List<CompletableFuture<JsonObject>> answers = all(i -> create(client, "S" + i, ""));
      try {
        assertEquals(OVERLAP, code(create(client, "LAST", ",'subjects':['S19']").join()));
        assertTrue(answers.stream().noneMatch(CompletableFuture::isDone));
      } finally {
        checked.complete(null);
      }

      assertEquals(Map.of(0L, (long) STREAMS), codes(answers));
      assertTrue(disk.fsyncs.get() <= 5, disk.fsyncs + " fsyncs");
    }
  }

  /** The fsync is slower than a real one, so that a busy machine gathers as many requests. */
  @Test
  void shouldShareTheFsyncsOfACluster() {
    List<Disk> disks = new ArrayList<>();
    try (ClusterApi api = cluster(disks);
        InternalClient client = api.cluster().server(0).server().client()) {
      disks.forEach(disk -> slowDown(disk, 100));
      disks.forEach(disk -> disk.fsyncs.set(0));

      assertEquals(
          Map.of(0L, (long) STREAMS),
          codes(all(i -> create(client, "S" + i, ",'num_replicas':3"))));
      for (Disk disk : disks) {
        assertTrue(disk.fsyncs.get() < 2 * STREAMS, disk.fsyncs + " fsyncs");
      }
    }
  }

  @Test
  void shouldCheckThemAgainstEachOtherOnASingleServer() {
    Disk disk = new Disk();
    slowDown(disk, 20);
    try (ServerUnderTest server = alone(disk);
        InternalClient client = server.server().client()) {
      assertCheckedInTurn(client, 3);
    }
  }

  @Test
  void shouldCheckThemAgainstEachOtherInACluster() {
    List<Disk> disks = new ArrayList<>();
    try (ClusterApi api = cluster(disks);
        InternalClient client = api.cluster().server(0).server().client()) {
      disks.forEach(disk -> slowDown(disk, 20));
      assertCheckedInTurn(client, 9);
    }
  }

  private static void assertCheckedInTurn(InternalClient client, long fitting) {
    assertEquals(
        Map.of(0L, 1L, OVERLAP, STREAMS - 1L),
        codes(all(i -> create(client, "O" + i, ",'subjects':['one']"))));
    assertEquals(
        Map.of(0L, 1L, NAME_IN_USE, STREAMS - 1L),
        codes(all(i -> create(client, "NAME", ",'max_msgs':" + (i + 1)))));
    assertEquals(Map.of(0L, (long) STREAMS), codes(all(i -> create(client, "SAME", ""))));
    assertEquals(
        fitting, codes(all(i -> create(client, "B" + i, ",'max_bytes':30000000"))).get(0L));

    CompletableFuture<JsonObject> before = create(client, "BEFORE", "");
    CompletableFuture<JsonObject> deletion = ask(client, "DELETE.SAME", "");
    CompletableFuture<JsonObject> successor = create(client, "NEXT", ",'subjects':['SAME']");
    assertEquals(Map.of(0L, 3L), codes(List.of(before, deletion, successor)));
  }
}
