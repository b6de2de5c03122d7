package io.natrium.jetstream.host;

import static io.natrium.shared.raft.Simulator.MILLISECOND;
import static io.natrium.shared.raft.Simulator.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Fills thin or long links with the traffic of one stream, beside a quiet one. Nothing fails, so no
 * leader may change, each request gets a true answer, and each byte crosses a link once. Owner: the
 * thread of the test.
 */
@NullMarked
final class ThinLinkScenario implements SimulatedWorld.Node {

  /** A burst takes the link so many seconds, which is well over an election timeout. */
  private static final int BURST_SECONDS = 8;

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final SimulatedGroup quiet;
  private final long bytesPerSecond;
  private final int messageBytes;
  private final int burstMessages;
  private final List<Long> readsAtLeast = new ArrayList<>();
  private int published;
  private int acknowledged;
  private int publishedQuietly;
  private long acknowledgedQuietly;
  private int read;

  ThinLinkScenario(SimulatedWorld world) {
    this.world = world;
    bytesPerSecond = world.any(List.of(125_000, 250_000, 500_000));
    messageBytes = world.any(List.of(4000, 30_000, 500_000));
    burstMessages = (int) (BURST_SECONDS * bytesPerSecond / messageBytes);
    cluster =
        new SimulatedCluster(
            world, SimulatedCluster.stream().build(), new GroupHost.Limits(8 << 20, 2 << 20));
    // The small segments of a simulated store would otherwise be the limit, and not the link.
    cluster.servers().forEach(server -> server.store.slowness = MILLISECOND / 10);
    cluster.found(3);
    quiet =
        cluster.found(
            SimulatedCluster.stream().name("Q").subjects(List.of("q")).numReplicas(3).build(), "H");
    cluster.awaitHealth();
    if (world.random.nextBoolean()) { // its answers then queue, and not its heartbeats
      quiet.transfer(quiet.leader().orElseThrow());
    }
    world.latency = world.any(List.of(1, 30, 150)) * MILLISECOND;
    world.note(
        messageBytes + " bytes each, " + bytesPerSecond + " a second, " + world.latency + " ns");
    world.pass(5 * SECOND);
    cluster.awaitHealth();
    world.subscribe(this, "busy", answer -> acknowledged += sequence(answer) > 0 ? 1 : 0);
    world.subscribe(this, "quiet", answer -> acknowledgedQuietly = sequence(answer));
    world.subscribe(this, "read.*", this::checkRead);
  }

  @Override
  public String name() {
    return "clients";
  }

  @Override
  public void run(Runnable task) {
    task.run();
  }

  /** Runs and checks. */
  void run() {
    List<Long> terms = terms();
    boolean isSudden = world.random.nextBoolean() && messageBytes < bytesPerSecond;
    if (isSudden) { // the window is then far too large
      world.note("the links become thin suddenly");
      burst();
      burst();
      awaitBeside("the bursts on the wide link", () -> acknowledged == published);
    }
    world.bytesPerSecond = bytesPerSecond;
    world.carried.clear();
    long began = world.now();
    burst();
    world.pass(100 * MILLISECOND);
    SimulatedServer busy =
        cluster.members().stream()
            .filter(each -> each.group().orElseThrow().status().isLeader())
            .findAny()
            .orElseThrow();
    world.await(busy.ask(busy.streams.info("S")));
    assertTrue(world.now() - began < 2 * SECOND, "an info has waited for the burst");
    long longestWait = awaitBeside("the burst", () -> acknowledged == published);
    assertEquals(terms, terms(), "a leader has changed");
    assertCrossedOnce(burstMessages, began);
    // A burst begins with a window of 128 KiB and one more message, whatever the link.
    long mayWait = SECOND + 160_000 * SECOND / bytesPerSecond;
    assertTrue(isSudden || longestWait < mayWait, "a quiet publish took " + longestWait + " ns");

    SimulatedServer leader = cluster.leader().orElseThrow();
    if (!isSudden && !leader.equals(quiet.leader().orElse(null))) {
      return;
    }
    world.bytesPerSecond = isSudden ? 3 * bytesPerSecond : bytesPerSecond;
    catchUp(world.any(List.of("d", "e")));
    assertEquals(terms, terms(), "a leader has changed in the catch-up");
  }

  private void catchUp(String newcomer) {
    world.pass(3 * SECOND);
    world.carried.clear();
    long began = world.now();
    cluster.main().want(List.of("a", "b", "c", newcomer));
    awaitBeside(
        "the new replica",
        () ->
            cluster.server(newcomer).stream()
                .filter(each -> each.messages().count() == published)
                .isPresent());
    assertCrossedOnce(published, began);
    cluster.awaitHealth();
  }

  private void assertCrossedOnce(int messages, long began) {
    long bytes = (long) messages * messageBytes;
    long most = world.carried.values().stream().mapToLong(Long::longValue).max().orElseThrow();
    assertTrue(most < bytes * 1.1, most + " bytes have crossed for " + bytes);
    long limit = bytes * SECOND / world.bytesPerSecond * 23 / 20 + 2 * SECOND + 16 * world.latency;
    assertTrue(world.now() - began < limit, world.now() - began + " ns, against " + limit);
  }

  private List<Long> terms() {
    List<Long> terms = new ArrayList<>();
    for (String stream : List.of("S", "Q")) {
      terms.add(
          cluster.server("a").stream(stream)
              .orElseThrow()
              .replica()
              .group()
              .handle()
              .status()
              .term());
    }
    return terms;
  }

  private void burst() {
    for (int i = 0; i < burstMessages; i++, published++) {
      world.publish(this, "s.a", Message.of("s.a", "busy", null, new byte[messageBytes]));
    }
  }

  /** Uses the quiet stream until a condition holds; returns the longest wait for its PubAcks. */
  private long awaitBeside(String what, BooleanSupplier condition) {
    long end = world.now() + 60 * SECOND;
    long sentAt = world.now();
    long longest = 0;
    while (!condition.getAsBoolean()) {
      assertTrue(world.now() < end, "waited in vain for " + what);
      longest = Math.max(longest, world.now() - sentAt);
      if (acknowledgedQuietly == publishedQuietly) {
        sentAt = world.now();
        publishedQuietly++;
        world.publish(this, "q", Message.of("q", "quiet", null, new byte[1]));
      }
      String subject = "$JS.API.DIRECT.GET.Q.q";
      world.publish(
          this, subject, Message.of(subject, "read." + readsAtLeast.size(), null, new byte[0]));
      readsAtLeast.add(acknowledgedQuietly);
      world.pass(100 * MILLISECOND);
    }
    world.await(
        "the quiet stream's answers",
        () -> read == readsAtLeast.size() && acknowledgedQuietly == publishedQuietly);
    return longest;
  }

  private static long sequence(Message answer) {
    String text = new String(answer.payload(), UTF_8);
    assertFalse(text.isEmpty() || text.contains("error"), "a publish is refused: " + text);
    return Long.parseLong(text.replaceAll("\\D", ""));
  }

  private void checkRead(Message answer) {
    String head = HeaderBlock.of(answer);
    String sequence = HeaderBlock.value(head, "Nats-Sequence");
    assertTrue(sequence != null || head.startsWith("NATS/1.0 404"), "a get has failed: " + head);
    long least = readsAtLeast.get(Integer.parseInt(answer.subject().substring("read.".length())));
    assertTrue((sequence == null ? 0 : Long.parseLong(sequence)) >= least, "a stale read");
    read++;
  }
}
