package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.spi.session.Message;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Work that needs several reads gets on, even with a cache of one message. */
class ColdStreamTest {

  private static Message copy(String subject, long sequence, String payload) {
    String headers = "NATS/1.0\r\nNats-Incr: 1\r\nNats-Stream-Source: O " + sequence + " > > ";
    return Message.of(
        subject, null, (headers + subject + "\r\n\r\n").getBytes(UTF_8), payload.getBytes(UTF_8));
  }

  private static boolean increment(StreamFixture it, String subject, String headers) {
    byte[] block = ("NATS/1.0\r\nNats-Incr: " + headers + "\r\n\r\n").getBytes(UTF_8);
    boolean isTaken =
        it.stream.publish(Message.of(subject, "r", block, new byte[0]), it.now, it.answers);
    it.log.store();
    return isTaken;
  }

  private static String sum(StreamFixture it) {
    it.answer();
    increment(it, "s.a", "1");
    return it.answer();
  }

  private static StreamFixture coldCounters() {
    StreamFixture it = new StreamFixture(config -> config.allowMsgCounter(true).allowAtomic(true));
    increment(it, "s.a", "5");
    increment(it, "s.b", "7");
    it.stream.rejected(); // forgets the totals
    it.log.isCold = true;
    return it;
  }

  @Test
  void shouldCommitAnAtomicBatchOfCounters() {
    StreamFixture it = coldCounters();
    String batch = "1\r\nNats-Batch-Id: b\r\nNats-Batch-Sequence: ";
    increment(it, "s.a", batch + 1);
    String last = batch + "2\r\nNats-Batch-Commit: 1";
    for (int load = 0; load < 2; load++) {
      assertFalse(increment(it, "s.b", last));
      assertTrue(it.log.endLoad());
    }
    assertTrue(increment(it, "s.b", last));
    assertEquals("5,\"val\":\"7\"", sum(it));
  }

  @Test
  void shouldCountACopyOnceTheTotalIsLoaded() {
    StreamFixture it = coldCounters();
    Copying copying = it.stream.copying();
    Message copy = copy("s.a", 1, "{\"val\":\"10\"}");
    assertEquals(CopyingStream.Copied.WAIT, copying.source(copy, it.now));
    assertTrue(copying.isLoading());
    it.log.endLoad();
    assertEquals(CopyingStream.Copied.STORED, copying.source(copy, it.now));
    assertEquals("4,\"val\":\"16\"", sum(it));
  }

  @Test
  void shouldRewindASourceToItsLastCopy() {
    StreamFixture it = new StreamFixture(config -> config);
    for (int sequence = 1; sequence <= 4; sequence++) {
      it.stream.copying().source(copy("s.a", 10L * sequence, ""), it.now);
    }
    it.stream.changes().deleteMessage(4, false, 0, it.now);
    it.log.store();
    it.log.isCold = true;
    Set<String> added = Set.of("O > >");
    SourceRewind rewind = new SourceRewind(it.stream);
    for (int load = 0; load < 3; load++) {
      assertEquals(Lookup.PENDING, rewind.search(added, Waiter.detached()));
      it.log.endLoad();
    }
    assertNotEquals(Lookup.PENDING, rewind.search(added, Waiter.detached()));
    rewind.rewind(added);
    it.log.store();
    assertEquals(30, it.stream.copying().position("O > >").sequence());
  }
}
