package io.natrium.jetstream.meta;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.DurableConsumer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MetaStateTest {

  private static final StreamId ID = new StreamId("A", "S");

  private final MetaState state = new MetaState();

  private static Assignment stream(long created, String config, String... peers) {
    return new Assignment(
        ID,
        new Assignment.Founding(created, "G", List.of(peers), List.of("run")),
        0,
        AssignedConfig.read(config.replace('\'', '"')),
        new PeerSet("C", List.of(peers)),
        Optional.empty());
  }

  private void commit(MetaChange change) {
    assertTrue(state.apply(change.entry(state.revision())));
  }

  private MetaState copy() {
    MetaState copy = new MetaState();
    copy.restore(state.snapshot());
    return copy;
  }

  @Test
  void shouldIgnoreAChangeThatWasDecidedOnAnOlderState() {
    commit(new MetaChange().put(stream(1, "{}", "a")));
    assertFalse(state.apply(new MetaChange().delete(ID).entry(0)));
    assertTrue(state.stream(ID).isPresent());
  }

  @Test
  void shouldKeepATombstoneFromTheEndOfAMoveUntilItIsObeyed() {
    commit(
        new MetaChange()
            .put(stream(1, "{}", "a").towards(new PeerSet("C", List.of("b")), true, 5)));
    assertEquals(state.streams(), copy().streams());
    assertFalse(state.has(new Tombstone("a", ID, 1)));
    commit(new MetaChange().put(state.require(ID).settled()));
    commit(new MetaChange().discarded("a", 1));
    assertTrue(copy().has(new Tombstone("a", ID, 1)));
    assertFalse(state.has(new Tombstone("b", ID, 1)));
    commit(new MetaChange().discarded("a", 2));
    assertFalse(state.has(new Tombstone("a", ID, 1)));
  }

  @Test
  void shouldNotOrderTheDeletionOfAStreamThatWasOnlyLost() {
    commit(new MetaChange().put(stream(1, "{}", "a")));
    commit(new MetaChange().put(stream(2, "{}", "a")));
    assertEquals(List.of(), state.tombstones("a", Long.MAX_VALUE));
  }

  @Test
  void shouldKeepTheHistoryWithATombstoneAndRevokeThatIfTheMovedStreamIsLost() {
    commit(
        new MetaChange()
            .put(stream(1, "{}", "a").towards(new PeerSet("C", List.of("b")), true, 5)));
    commit(new MetaChange().settle(state.require(ID), "epochs"));
    assertEquals(Optional.of("epochs"), copy().history(new Tombstone("a", ID, 1)));
    commit(new MetaChange().put(stream(2, "{}", "b")));
    assertFalse(state.has(new Tombstone("a", ID, 1)));
  }

  @Test
  void shouldPassOnTheStreamOfANewerReleaseUnchanged() {
    for (String config :
        List.of(
            "{'future':1}", "{'retention':'future'}", "{'metadata':{'_nats.req.level':'99'}}")) {
      commit(new MetaChange().put(stream(1, config, "a")));
      Assignment kept = copy().require(ID);
      assertEquals(config.replace('\'', '"'), kept.assigned().json());
      assertEquals(
          10194, assertThrows(ApiException.class, kept::requireSupported).error().errCode());
    }
  }

  @Test
  void shouldStopAtANewerFormatAndKeepItsEntriesForANewerRelease() {
    assertFalse(state.apply("{\"format\":2,\"after\":0}".getBytes(UTF_8)));
    assertFalse(state.apply(new MetaChange().put(stream(1, "{}", "a")).entry(1)));
    assertTrue(copy().fault().contains("needs a newer release"));
    MetaState newer = new MetaState();
    newer.restore(new String(copy().snapshot(), UTF_8).replace(":2,", ":1,").getBytes(UTF_8));
    assertTrue(newer.stream(ID).isPresent());
  }

  @Test
  void shouldKeepDurableConsumersUntilTheirStreamIsDeleted() {
    DurableConsumer worker = new DurableConsumer("W", 7, "{}");
    MetaChange both =
        new MetaChange()
            .durables(ID, List.of(worker, new DurableConsumer("X", 8, "{}")), List.of());
    commit(new MetaChange().put(stream(1, "{}", "a")));
    commit(both);
    assertEquals(Map.of(), state.durables(ID), "not all members support them yet");
    commit(new MetaChange().resetDurables());
    commit(both);
    commit(new MetaChange().durables(ID, List.of(), List.of("X")));
    commit(new MetaChange().put(stream(2, "{}", "a")));
    assertEquals(Map.of("W", worker), copy().durables(ID));
    assertEquals(3, copy().durablesSince());
    assertEquals(worker.size(), copy().durableBytes());
    commit(new MetaChange().delete(ID));
    assertEquals(Map.of(), copy().durables(ID));
    assertEquals(0, state.durableBytes());
  }

  @Test
  void shouldTellAnOldDiskFromACatalogThatWasEmptied() {
    DurableConsumer worker = new DurableConsumer("W", 7, "{}");
    commit(new MetaChange().put(stream(1, "{}", "a")).resetDurables());
    commit(new MetaChange().durables(ID, List.of(worker), List.of()));
    MetaState returning = copy();
    returning.recovered();
    commit(new MetaChange().put(stream(2, "{}", "a")));
    returning.restore(state.snapshot());
    assertEquals(Optional.empty(), returning.outdatedDurables(ID));
    commit(new MetaChange().durables(ID, List.of(), List.of("W")));
    returning.restore(state.snapshot());
    assertEquals(Optional.of(Map.of("W", worker)), returning.outdatedDurables(ID));
    commit(new MetaChange().resetDurables());
    returning.restore(state.snapshot());
    assertEquals(Optional.empty(), returning.outdatedDurables(ID));
  }

  @Test
  void shouldKnowFromASnapshotAloneThatItsReplicaWasMovedOrDeleted() {
    commit(new MetaChange().put(stream(1, "{}", "a")));
    byte[] oldDisk = state.snapshot();
    for (MetaChange change :
        List.of(new MetaChange().put(stream(1, "{}", "b")), new MetaChange().delete(ID))) {
      commit(change);
      commit(new MetaChange().discarded("a", state.revision()));
      MetaState returning = new MetaState();
      returning.watch("a", (id, created) -> true);
      returning.restore(oldDisk);
      assertFalse(returning.isDismissed(ID, 1));
      returning.restore(state.snapshot());
      MetaState restarted = new MetaState();
      restarted.watch("a", (id, created) -> true);
      restarted.restore(returning.snapshot());
      assertTrue(restarted.isDismissed(ID, 1));
      restarted.apply(new MetaChange().put(stream(1, "{}", "a")).entry(restarted.revision()));
      assertFalse(restarted.isDismissed(ID, 1));
    }
  }

  @Test
  void shouldNotTakeLostEntriesForADeletion() {
    byte[] earlier = state.snapshot();
    state.watch("a", (id, created) -> true);
    commit(new MetaChange().put(stream(1, "{}", "a")));
    state.restore(earlier);
    assertFalse(state.isDismissed(ID, 1));
  }
}
