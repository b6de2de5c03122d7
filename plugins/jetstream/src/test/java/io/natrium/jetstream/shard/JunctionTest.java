package io.natrium.jetstream.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JunctionTest {

  private static final long ROOM = 2000;

  private final AtomicLong room = new AtomicLong(ROOM);
  private final Junction junction = new Junction(room);
  private final StringBuilder passed = new StringBuilder();
  private final MessageSink subscription =
      junction.connect(Junction.Kind.PUBLISH, message -> passed.append(message.subject()));
  private boolean isEarly;

  @BeforeEach
  void merge() {
    junction.merge(() -> isEarly);
  }

  @AfterEach
  void returnsAllRoom() {
    junction.open();
    assertEquals(ROOM, room.get());
  }

  private static Message message(int subject, String header) {
    return Message.of(
        Character.toString(subject),
        null,
        ("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(UTF_8),
        new byte[0]);
  }

  private void direct(String subjects) {
    subjects.chars().forEach(each -> subscription.onMessage(message(each, "Nats-Trace-Hop: 1")));
  }

  private void relayed(String subjects) {
    subjects
        .chars()
        .forEach(
            each -> junction.passOnce(Junction.Kind.PUBLISH, message(each, "Nats-Trace-Hop: 2")));
  }

  @Test
  void keepsTheOrderWhenTheRelayIsSlower() {
    direct("bccd");
    relayed("abc");
    junction.endMerge(true);
    direct("e");
    assertEquals("abccde", passed.toString());
  }

  @Test
  void dropsCopiesThatComeAfterTheEnd() {
    relayed("abb");
    junction.endMerge(true);
    direct("bbbc");
    assertEquals("abbbc", passed.toString());
  }

  @Test
  void tellsMessagesApartByTheirHeaders() {
    relayed("a");
    subscription.onMessage(message('a', "Nats-Msg-Id: 2"));
    junction.endMerge(true);
    assertEquals("aa", passed.toString());
  }

  @ParameterizedTest
  @CsvSource({"true,b", "false,ab"})
  void dropsWhatTheFormerLeaderHasServedOnlyAfterACompleteRelay(
      boolean isComplete, String expected) {
    isEarly = true;
    direct("a");
    isEarly = false;
    direct("b");
    junction.endMerge(isComplete);
    assertEquals(expected, passed.toString());
  }

  @Test
  void doublesNothingWhenItsRoomIsUsedUp() {
    relayed("a");
    direct("abcdefghij");
    relayed("bcd");
    assertFalse(junction.endMerge(true));
    assertEquals("abcdefghij", passed.toString());
  }

  @ParameterizedTest
  @CsvSource({"abc,bc,d,false", "aaa,aa,'',true", "a,'',a,true"})
  void saysWhenAPublishMayHaveBeenTakenForACopy(
      String first, String both, String last, boolean isInDoubt) {
    relayed(first);
    direct(both);
    junction.endMerge(true);
    direct(last);
    assertEquals(isInDoubt, junction.takeDoubt());
    assertFalse(junction.takeDoubt());
  }
}
