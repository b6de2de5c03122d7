package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamFixture;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import org.junit.jupiter.api.Test;

/** Increments add up, also those in flight and those of other streams. */
class CountersTest {

  private final StreamFixture it = new StreamFixture(config -> config.allowMsgCounter(true));

  private void count(String reply, String subject, String increment) {
    String block = "NATS/1.0\r\nNats-Incr: " + increment + "\r\n\r\n";
    it.stream.publish(
        Message.of(subject, reply, block.getBytes(UTF_8), new byte[0]), it.now, it.answers);
  }

  @Test
  void shouldCountWhatIsInFlight() {
    count("a", "s.1", "1");
    count("b", "s.1", "+2");
    count("c", "s.2", "5");
    count("d", "s.1", "-10");
    it.log.store();
    assertEquals(
        "a 1,\"val\":\"1\" b 2,\"val\":\"3\" c 3,\"val\":\"5\" d 4,\"val\":\"-7\"", it.answer());
  }

  @Test
  void shouldForgetWhatCouldNotBeStored() {
    count("a", "s.1", "1");
    it.log.store();
    count("b", "s.1", "1");
    it.log.reject();
    count("c", "s.1", "1");
    it.log.store();
    assertEquals("a 1,\"val\":\"1\" b error 10023 c 2,\"val\":\"2\"", it.answer());
  }

  @Test
  void shouldBeginAnewBehindAPurge() {
    count("a", "s.1", "1");
    it.log.store();
    it.stream.changes().purge(new AccountStreams.Purge("", 0, 0), 0, it.now);
    it.log.store();
    count("b", "s.1", "1");
    it.log.store();
    assertEquals("a 1,\"val\":\"1\" b 2,\"val\":\"1\"", it.answer());
  }

  @Test
  void shouldAddWhatACountOfAnotherStreamHasGrown() {
    Counters counters = new Counters(it.stream.messages());
    PublishHeaders headers = new PublishHeaders();
    String[] values = {"5", "7", "1"};
    for (int i = 0; i < values.length; i++) {
      String block = "NATS/1.0\r\nNats-Incr: 9\r\nNats-Stream-Source: X 1 > > s.x\r\n\r\n";
      byte[] payload = ("{\"val\":\"" + values[i] + "\"}").getBytes(UTF_8);
      Message message = Message.of("s.1", null, block.getBytes(UTF_8), payload);
      counters.count(message, headers.read(message), i, i + 1);
    }
    Message message =
        Message.of("s.1", null, "NATS/1.0\r\nNats-Incr: 2\r\n\r\n".getBytes(UTF_8), new byte[0]);
    counters.count(message, headers.read(message), 3, 4);
    assertEquals("3", counters.value());
    assertEquals(
        "NATS/1.0\r\nNats-Incr: 2\r\nNats-Counter-Sources: {\"X\":{\"s.x\":\"1\"}}\r\n\r\n",
        new String(counters.takePassed().headers(), UTF_8));
  }

  @Test
  void shouldRefuseACountOfAnotherStreamThatTakesLongToRead() {
    Counters counters = new Counters(it.stream.messages());
    String block = "NATS/1.0\r\nNats-Incr: 9\r\nNats-Stream-Source: X 1 > > s.x\r\n\r\n";
    byte[] payload = ("{\"val\":\"" + "9".repeat(100_000) + "\"}").getBytes(UTF_8);
    Message message = Message.of("s.1", null, block.getBytes(UTF_8), payload);
    assertEquals(
        10172, counters.count(message, new PublishHeaders().read(message), 0, 1).errCode());
  }

  @Test
  void shouldRefuseToCountFromWhatIsNoNumber() {
    StreamFixture plain = new StreamFixture(config -> config);
    plain.store("s.1");
    Counters counters = new Counters(plain.stream.messages());
    Record stored = new Record();
    assertEquals(
        ReadResult.FOUND, plain.stream.messages().queries().read(1, stored, Waiter.detached()));
    assertEquals(10172, counters.learn(stored).errCode());
  }
}
