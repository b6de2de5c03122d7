package io.natrium.shared.raft;

import static io.natrium.shared.raft.Simulator.MILLISECOND;
import static io.natrium.shared.raft.Simulator.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.Packed;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How fast a group elects and replicates, in simulated time. */
class LeadershipTest {

  @AutoClose private final Simulator world = new Simulator(1);
  private final SimulatedMembers members = new SimulatedMembers(world);

  @BeforeEach
  void found() {
    members.found("a", "b", "c");
  }

  @Test
  void electsAnotherLeaderWithinFourSecondsInTheMedian() {
    long[] times = failoverTimes();
    assertTrue(times[10] < 4 * SECOND, Arrays.toString(times));
  }

  /** Crashes the leader 20 times, and returns the sorted times until there was another one. */
  private long[] failoverTimes() {
    long[] times = new long[20];
    for (int i = 0; i < times.length; i++) {
      members.awaitEverywhere((String) members.propose("."));
      SimulatedMember former = members.leader();
      former.crash();
      long crashed = world.now();
      members.leader();
      times[i] = world.now() - crashed;
      members.restart(former.name());
    }
    Arrays.sort(times);
    return times;
  }

  /** How the clock in the frames of a leader's server goes on, while its group says nothing. */
  private enum Arrival {
    ON_TIME,
    OF_ANOTHER_PROCESS,
    FROM_A_QUEUE
  }

  @ParameterizedTest
  @EnumSource(Arrival.class)
  void waitsForASilentLeaderOnlyWhileItsFramesComeFromAQueue(Arrival frames) {
    long[] clock = new long[1];
    world.subscribe(
        members.get("b"),
        Simulator.FRAMES + ".b",
        frame -> {
          Packed from = new Packed(frame.buffer(), frame.payloadOffset(), frame.payloadLength());
          from.get();
          if (from.getText().equals("a") && from.getText().equals(WireFormat.CLOCK)) {
            clock[0] = ((PeerMessage.Appended) WireFormat.read(from)).stamp();
          }
        });
    members.awaitEverywhere((String) members.propose("."));
    members.get("a").crash();
    long term = members.get("b").group.status().term();

    long sentAt = clock[0] - (frames == Arrival.OF_ANOTHER_PROCESS ? 1L << 40 : 0);
    for (int step = 0; step < 70; step++) {
      world.pass(100 * MILLISECOND);
      sentAt += (frames == Arrival.FROM_A_QUEUE ? 10 : 100) * MILLISECOND;
      sendEmptyFrames("a", sentAt);
    }

    assertEquals(frames == Arrival.FROM_A_QUEUE, members.get("b").group.status().term() == term);
    assertNotEquals("a", members.leader().name(), "no frames come any more");
  }

  private void sendEmptyFrames(String sender, long sentAt) {
    Packed frame = new Packed();
    frame.put(WireFormat.VERSION);
    frame.putText(sender);
    WireFormat.writeClock(sentAt, frame);
    for (String peer : List.of("b", "c")) {
      world.sendTo(
          members.get(peer),
          Message.of(Simulator.FRAMES + "." + peer, null, null, frame.toArray()));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void takesNoFrameWithoutAClockAsReleasesBefore070SendThem(boolean hasClock) {
    members.awaitEverywhere((String) members.propose("."));
    SimulatedMember leader = members.leader();
    int later = (int) leader.group.status().term() + 100;
    Packed frame = new Packed();
    frame.put(WireFormat.VERSION);
    frame.putText(leader.name().equals("a") ? "b" : "a");
    if (hasClock) {
      WireFormat.writeClock(0, frame);
    }
    frame.putText(leader.group.name());
    WireFormat.write(new PeerMessage.Appended(later, PeerMessage.Outcome.BUSY, 0, 0), frame);
    world.sendTo(
        leader, Message.of(Simulator.FRAMES + "." + leader.name(), null, null, frame.toArray()));
    world.pass(SECOND);
    assertEquals(hasClock, leader.group.status().term() >= later);
  }

  @Test
  void stepsDownWithinATimeoutWhenItHearsNobody() {
    members.awaitEverywhere((String) members.propose("."));
    world.cuts.addAll(List.of("ba", "ca"));
    CompletableFuture<Object> held =
        members.get("a").group.propose(new byte[1]).toCompletableFuture();
    world.pass(RaftEngine.TIMEOUT * LocalPeer.HEARTBEAT.toNanos());
    assertFalse(members.get("a").group.status().isLeader());
    assertTrue(held.isCompletedExceptionally());
  }

  @Test
  void electsOverARoundTripOf600Milliseconds() {
    world.latency = 300 * MILLISECOND;
    long[] times = failoverTimes();
    assertTrue(times[10] < 7 * SECOND && times[19] < 12 * SECOND, Arrays.toString(times));
  }

  @Test
  void sendsEntriesWithoutWaitingForEarlierOnes() {
    world.latency = 100 * MILLISECOND;
    for (int i = 0; i < 10; i++) {
      members.leader().group.propose(new byte[1]);
      world.pass(10 * MILLISECOND);
    }
    world.pass(220 * MILLISECOND);
    assertEquals(10, members.leader().commands);
  }

  @Test
  void leavesADiskThatIsMuchSlowerThanTheOthers() {
    members.get("a").slowness = 2 * SECOND;
    world.await(
        "another leader",
        () -> {
          members.leader().group.propose(new byte[1]);
          return !members.leader().name().equals("a");
        });
  }
}
