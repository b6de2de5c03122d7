package io.natrium.jetstream.consumer.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.OrderBy;
import io.natrium.jetstream.config.PriorityPolicy;
import io.natrium.jetstream.config.ReplayPolicy;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What {@code KeyOrderSimulationTest} leaves out. */
class KeyOrderTest {

  private static final Map<String, String> BY_SUBJECT = Map.of(OrderBy.KEY, "subject");

  private static Fixture ordered(
      Map<String, String> metadata, UnaryOperator<ConsumerConfig.Builder> changes) {
    Fixture it = new Fixture().consumer(config -> changes.apply(config.metadata(metadata)));
    it.consumer.dispatcher().orderBy(OrderBy.of(it.consumer.config()).orElseThrow(), null);
    return it;
  }

  private static List<String> texts(List<Inboxes.Got> got) {
    return got.stream().map(Inboxes.Got::text).toList();
  }

  private static String key(int token, String header, String subject, String headers) {
    Message message = Message.of(subject, null, headers.getBytes(UTF_8), new byte[0]);
    return new MessageKey(new OrderBy(token, header, 1)).text(message);
  }

  @Test
  void findsTheKey() {
    assertEquals("a.bb.c", key(0, "", "a.bb.c", ""));
    assertEquals(
        List.of("a", "bb", "c", "", ""),
        List.of(1, 2, 3, 4, 9).stream().map(token -> key(token, "", "a.bb.c", "")).toList());
    String block = "NATS/1.0\r\nKeys: no\r\nX: Key: no\r\nkEY: \tü 1 \r\nKey: second\r\n\r\n";
    assertEquals("ü 1", key(0, "Key", "a", block));
    assertEquals("", key(0, "Other", "a", block));
    assertEquals("", key(0, "Key", "a", ""));
    assertEquals("", key(0, "Key", "a", "NATS/1.0\r\nKey:"));
  }

  @Test
  void keepsTheKeyBlockedUntilTheDeadLetterIsStored() {
    Fixture it = ordered(Map.of(OrderBy.KEY, "subject", "natrium.dead_letter", "D"), all -> all);
    it.inboxes.open("D");
    Inboxes.Got first = it.publish("a", "a1", "a2").fetch(5).get(0);
    it.answer(first, "-NAK");
    it.answer(first, "+TERM");
    assertEquals(List.of(), it.fetch(5), "neither the dead letter nor its successor");
    it.answer(it.inboxes.take("D").get(0), "{\"stream\":\"D\",\"seq\":1}");
    assertEquals(List.of("a2"), texts(it.fetch(5)));
  }

  @Test
  void ignoresAnswersAboutAMessageThatIsHeld() {
    Fixture it = ordered(BY_SUBJECT, all -> all);
    Inboxes.Got first = it.publish("a", "a1", "a2").fetch(5).get(0);
    for (String body : List.of("+ACK", "+TERM", "-NAK", "+WPI")) {
      assertFalse(it.answer(new Inboxes.Got("a", "$JS.ACK.S.C.1.2.2.0.0", "", ""), body));
    }
    assertEquals(List.of(), it.fetch(5));
    it.answer(first, "+ACK");
    assertEquals(List.of("a2"), texts(it.fetch(5)));
  }

  @Test
  void namesTheKeyThatFillsTheLookAhead() {
    Fixture it = ordered(Map.of(OrderBy.KEY, "token:2", OrderBy.LOOK_AHEAD, "3"), all -> all);
    it.publish("x.b", "b1", "b2").publish("x.a", "a1", "a2", "a3").publish("x.c", "c1");
    it.publish("x.a", "a4").publish("x.d", "d1");
    assertEquals(List.of("b1", "a1", "c1"), texts(it.fetch(9)));
    assertEquals(
        "acknowledgements, natrium.look_ahead is full: key \"a\" waits for message 3",
        it.consumer.waitsFor(it.now));
  }

  @Test
  void listsTheTenKeysThatHoldTheMost() {
    Fixture it = ordered(BY_SUBJECT, all -> all);
    for (int round = 0; round < 12; round++) {
      for (int key = round; key < 12; key++) {
        it.publish("k" + key, "text");
      }
    }
    assertEquals(12, it.fetch(100).size());
    assertEquals(
        IntStream.iterate(11, key -> key - 1)
            .limit(10)
            .mapToObj(key -> new ConsumerInfo.BlockedKey("k" + key, key + 1, "k" + key, key))
            .toList(),
        it.consumer.dispatcher().order().blocked());
  }

  @Test
  void waitsForAColdHeaderWithoutReadingIt() {
    Fixture it = ordered(Map.of(OrderBy.KEY, "header:Key"), all -> all);
    Inboxes.Got first = it.publish("a", "1").publish("b", "2").fetch(5).get(0);
    it.stream.isCold = () -> true;
    assertEquals("", it.consumer.dispatcher().order().obstacle());
    assertTrue(it.consumer.dispatcher().order().waitsFor().endsWith("a key waits for message 1"));
    it.consumer.dispatcher().orderBy(OrderBy.of(it.consumer.config()).orElseThrow(), null);
    it.answer(first, "+ACK");
    String inbox = it.pull("1");
    assertEquals(List.of(), it.inboxes.texts(inbox));
    it.stream.isCold = () -> false;
    while (it.stream.endLoad()) {
      it.run();
    }
    assertEquals(List.of("2"), it.inboxes.texts(inbox));
  }

  @Test
  void countsHeldMessagesAsPendingForOverflow() {
    Fixture it =
        ordered(
            BY_SUBJECT,
            all -> all.priorityPolicy(PriorityPolicy.OVERFLOW).priorityGroups(List.of("g")));
    it.publish("a", "a1", "a2", "a3");
    it.pull("{\"batch\":5,\"group\":\"g\",\"no_wait\":true}");
    it.publish("b", "b1");
    assertEquals(List.of(), it.inboxes.texts(it.pull("{\"group\":\"g\",\"min_ack_pending\":2}")));
    assertEquals(List.of("b1"), it.inboxes.texts(it.pull("{\"group\":\"g\",\"min_pending\":3}")));
  }

  @Test
  void holdsNoMoreThanTheHeapAdmits() {
    Fixture it = ordered(Map.of(OrderBy.KEY, "subject", OrderBy.LOOK_AHEAD, "1000000"), all -> all);
    it.heap.add(it.heap.limit() * 2);
    for (int i = 0; i < 300; i++) {
      it.publish("a", "a" + i);
    }
    String inbox = it.pull("300");
    assertTrue(
        it.consumer.dispatcher().memory() < 8 << 10, "takes " + it.consumer.dispatcher().memory());
    assertTrue(it.consumer.waitsFor(it.now).contains("the heap has no room"));
    for (int i = 0; i < 300; i++) {
      List<Inboxes.Got> got = it.inboxes.take(inbox);
      assertEquals(List.of("a" + i), texts(got));
      it.answer(got.get(0), "+ACK");
    }
  }

  @Test
  void keepsQueuesWhoseKeysCollideInTheTable() {
    Random random = new Random(1);
    KeyQueues queues = new KeyQueues();
    Map<Long, ArrayDeque<Integer>> model = new HashMap<>();
    for (int step = 1; step < 60_000; step++) {
      long key = (long) random.nextInt(40) << 32 | random.nextInt(8) - 4 & 0xffffffffL;
      ArrayDeque<Integer> nodes = model.computeIfAbsent(key, any -> new ArrayDeque<>());
      assertEquals(nodes.isEmpty() ? KeyQueues.NONE : nodes.getLast(), queues.last(key));
      if (step % 20_000 < 6_000 && random.nextInt(4) > 0) {
        nodes.add(queues.add(key, step));
      } else if (!nodes.isEmpty() && random.nextBoolean()) {
        assertEquals(KeyQueues.NONE, queues.remove(nodes.removeLast()));
      } else if (!nodes.isEmpty()) {
        int first = queues.remove(nodes.removeFirst());
        assertEquals(nodes.isEmpty() ? KeyQueues.NONE : nodes.getFirst(), first);
      }
    }
    assertEquals(new KeyQueues().memory(), queues.memory(), "gives its heap back");
  }

  private static ConsumerConfig.Builder config(String... metadata) {
    return ConsumerConfig.builder()
        .ackPolicy(AckPolicy.EXPLICIT)
        .metadata(
            metadata.length == 1
                ? Map.of(OrderBy.KEY, metadata[0])
                : Map.of(OrderBy.KEY, metadata[0], OrderBy.LOOK_AHEAD, metadata[1]));
  }

  @Test
  void rejectsWhatCannotWork() {
    StreamConfig stream = StreamConfig.builder().subjects(List.of("a.*", "b.>")).build();
    for (ConsumerConfig.Builder each :
        List.of(
            config(""),
            config("Subject"),
            config("token:0"),
            config("token:-1"),
            config("token:99999999999"),
            config("header:"),
            config("header:a b"),
            config("header:a:b"),
            config("subject", "0"),
            config("subject", "1000001"),
            config("subject", "many"),
            config("token:3").filterSubject("a.*"),
            config("subject").metadata(Map.of(OrderBy.LOOK_AHEAD, "5")),
            config("subject").ackPolicy(AckPolicy.ALL),
            config("subject").ackPolicy(AckPolicy.NONE),
            config("subject").replayPolicy(ReplayPolicy.ORIGINAL))) {
      ApiException e = assertThrows(ApiException.class, () -> OrderBy.check(each.build(), stream));
      assertTrue(e.getMessage().startsWith("natrium."), e.getMessage());
    }
    OrderBy.check(config("token:3", "1000000").build(), stream);
  }

  @Test
  void runsAStoredValueThatIsInvalidOnlyIfItWasIgnored() {
    ConsumerConfig unknown = config("colour").build();
    String ignored = new String(ConsumerRecord.json(unknown, false), UTF_8);
    assertNull(StoredConfig.ofConsumer(ignored).unsupported());
    String obeyed = new String(ConsumerRecord.json(unknown, true), UTF_8);
    assertNotNull(StoredConfig.ofConsumer(obeyed).unsupported());
  }
}
