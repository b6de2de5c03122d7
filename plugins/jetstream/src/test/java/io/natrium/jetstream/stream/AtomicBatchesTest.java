package io.natrium.jetstream.stream;

import static io.natrium.jetstream.stream.StreamFixture.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Discard;
import io.natrium.shared.log.Packed;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Of an atomic batch all messages are stored or none. */
class AtomicBatchesTest {

  private final StreamFixture it =
      new StreamFixture(
          config ->
              config
                  .allowAtomic(true)
                  .allowRollupHdrs(true)
                  .duplicateWindow(Duration.ofMinutes(2)));

  /** Adds a message to a batch; more headers are name and value by turns. */
  private void add(String batch, int sequence, String subject, String... more) {
    publish("", batch, sequence, subject, more);
  }

  private void publish(String reply, String batch, int sequence, String subject, String... more) {
    String[] headers = new String[more.length + 4];
    headers[0] = "Nats-Batch-Id";
    headers[1] = batch;
    headers[2] = "Nats-Batch-Sequence";
    headers[3] = Integer.toString(sequence);
    System.arraycopy(more, 0, headers, 4, more.length);
    assertTrue(it.publish(reply, subject, headers));
  }

  private String commit(String batch, int sequence, String subject, String... more) {
    String[] headers = new String[more.length + 2];
    headers[0] = "Nats-Batch-Commit";
    headers[1] = "1";
    System.arraycopy(more, 0, headers, 2, more.length);
    publish("r", batch, sequence, subject, headers);
    it.log.store();
    return it.answer();
  }

  @Test
  void shouldStoreABatchWithItsLastMessage() {
    publish("r", "a", 1, "s.1");
    add("b", 1, "s.1");
    add("a", 2, "s.2");
    it.log.store();
    assertEquals("", it.answer());
    assertEquals("", it.messages());
    assertEquals("3,\"batch\":\"a\",\"count\":3", commit("a", 3, "s.3"));
    assertEquals("1 2 3", it.messages());
    publish("r", "b", 2, "s.1", "Nats-Batch-Commit", "eob");
    it.log.store();
    assertEquals("4,\"batch\":\"b\",\"count\":1", it.answer());
  }

  @Test
  void shouldRefuseTheWholeBatchForOneMessage() {
    it.store("s.1", "Nats-Msg-Id", "old");
    add("a", 1, "s.1");
    assertEquals("error 10164", commit("a", 2, "s.1", "Nats-Expected-Last-Subject-Sequence", "2"));
    add("a", 1, "s.2", "Nats-Expected-Last-Sequence", "1");
    assertEquals("error 10164", commit("a", 2, "s.1", "Nats-Expected-Last-Sequence", "2"));
    add("a", 1, "s.2");
    assertEquals("error 10071", commit("a", 2, "s.1", "Nats-Expected-Last-Sequence", "1"));
    add("a", 1, "s.2", "Nats-Msg-Id", "one");
    assertEquals("error 10201", commit("a", 2, "s.1", "Nats-Msg-Id", "one"));
    add("a", 1, "s.2");
    assertEquals("error 10201", commit("a", 2, "s.1", "Nats-Msg-Id", "old"));
    add("a", 1, "s.2");
    assertEquals("error 10111", commit("a", 2, "s.2", "Nats-Rollup", "sub"));
    add("a", 1, "s.2", "Nats-Expected-Last-Msg-Id", "old");
    assertEquals("error 10177", commit("a", 2, "s.2"));
    assertEquals("1", it.messages());
    assertEquals("2", it.store("s.1", "Nats-Msg-Id", "one"));
  }

  @Test
  void shouldAbandonABatchWithAGap() {
    add("a", 1, "s.1");
    publish("r", "a", 3, "s.1");
    assertEquals("$JS.EVENT.ADVISORY.STREAM.BATCH_ABANDONED.S r error 10176", it.answer());
    assertEquals("error 10176", commit("a", 4, "s.1"));
    assertEquals("error 10199", commit("b", 1001, "s.1"));
    assertEquals("", it.messages());
  }

  @Test
  void shouldAbandonABatchThatNothingComesFor() {
    add("a", 1, "s.1");
    it.pass(6 * SECOND);
    add("a", 2, "s.1");
    it.pass(6 * SECOND);
    assertEquals("", it.answer());
    it.pass(5 * SECOND);
    assertEquals("$JS.EVENT.ADVISORY.STREAM.BATCH_ABANDONED.S", it.answer());
    assertEquals("error 10176", commit("a", 3, "s.1"));
  }

  @Test
  void shouldCountEachMessageOfAFailedBatchThatGetsNoError() {
    AtomicLong dropped = new AtomicLong();
    it.stream.ingest().onDrop((count, reason) -> dropped.addAndGet(count));
    List<Runnable> failures =
        List.of(
            () -> add("a", 4, "s.1"),
            () -> add("a", 3, "s.1", "Nats-Batch-Commit", "maybe"),
            () -> add("a", 3, "s.1", "Nats-Required-Api-Level", "99"),
            () -> add("a", 3, "s.1", "Nats-Batch-Commit", "1", "Nats-Expected-Stream", "T"),
            () -> {
              add("a", 3, "s.1");
              it.pass(11 * SECOND);
            },
            () -> {
              add("a", 3, "s.1");
              it.stream.follow();
            },
            () -> {
              add("a", 3, "s.1");
              it.stream.ingest().handOverBatches(new Packed(), 0);
            });
    for (Runnable failure : failures) {
      add("a", 1, "s.1");
      add("a", 2, "s.1");
      failure.run();
      assertEquals(3, dropped.getAndSet(0), "failure " + failures.indexOf(failure));
    }

    add("a", 1, "s.1");
    Packed handed = new Packed();
    it.stream.ingest().handOverBatches(handed, 1 << 20);
    it.stream.ingest().takeOverBatches(new Packed(handed.bytes(), 0, handed.position()), 1);
    add("a", 2, "s.1", "Nats-Batch-Commit", "1");
    assertEquals(0, dropped.get());
    it.stream.rejected();
    assertEquals(2, dropped.get(), "the log has not stored the batch");
  }

  @Test
  void shouldRefuseWhatTheServerHasNoRoomFor() {
    for (int i = 0; i < 50; i++) {
      add("b" + i, 1, "s.1");
    }
    assertEquals("error 10210", commit("a", 1, "s.1"));
    assertFalse(it.batches.hold(1 << 20));
    assertEquals("2,\"batch\":\"b0\",\"count\":2", commit("b0", 2, "s.1"));
  }

  @Test
  void shouldWaitWhereALimitDependsOnWhatIsInFlight() {
    StreamFixture full =
        new StreamFixture(config -> config.allowAtomic(true).maxMsgs(2).discard(Discard.NEW));
    String[] last = {"Nats-Batch-Id", "a", "Nats-Batch-Sequence", "2", "Nats-Batch-Commit", "1"};
    full.publish("", "s.1");
    full.publish("", "s.1", "Nats-Batch-Id", "a", "Nats-Batch-Sequence", "1");
    assertFalse(full.publish("r", "s.1", last));
    full.stream.changes().purge(new AccountStreams.Purge("", 0, 0), 0, full.now);
    full.log.store();
    assertTrue(full.publish("r", "s.1", last));
    full.log.store();
    assertEquals("3,\"batch\":\"a\",\"count\":2", full.answer());
  }
}
