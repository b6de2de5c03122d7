package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Random cuts and random damage. */
class FrameParserTest {

  private static final byte[] TRAFFIC =
      ("RS+ A a.* q 3\r\nLS- L A a\r\nPING\r\nRMSG A a + r q1 q2 2\r\nhi\r\nHMSG B a r 4 6\r\n\r\n\r\nhi\r\nLMSG L A a | q 0 0\r\n\r\n"
              + "RMSG A row 1\r\n1\r\nRMSG A row 1\r\n2\r\nRMSG A row 1\r\n3\r\nRMSG A raw 1\r\n4\r\nINFO {}\r\n")
          .getBytes(US_ASCII);

  private final Random random = new Random(1);

  private record Notes(List<String> all) implements FrameParser.Frames, LinkAccount {
    @Override
    public void line(Verb verb, byte[] buffer, int start, int end) {
      all.add(verb + new String(buffer, start, end - start, US_ASCII));
    }

    @Override
    public void interest(InterestLine told) {
      all.add(told.origin() + told.account() + told + told.weight());
    }

    @Override
    public void interest(byte[] subject, byte[] queue, int weight) {
      throw new AssertionError("the parser tells lines");
    }

    @Override
    public void message(String origin, String account, Message message, List<byte[]> queues) {
      all.add(
          origin
              + account
              + ' '
              + message.subject()
              + ' '
              + queues.size()
              + ' '
              + new String(message.payload(), US_ASCII));
    }

    @Override
    public LinkAccount rowsOf(String account, Message first) {
      return this;
    }

    @Override
    public LinkAccount ofLeaves(String origin) {
      return this;
    }

    @Override
    public PublishResult publish(Message message, List<byte[]> queues) {
      message("", "", message, queues);
      return PublishResult.DELIVERED;
    }
  }

  private List<String> parse(byte[] bytes, Dialect dialect, int longestRead) {
    Notes notes = new Notes(new ArrayList<>());
    FrameParser parser = new FrameParser(notes, MemoryBudget.of(1 << 28).spares());
    parser.accept(dialect);
    try {
      for (int at = 0; at < bytes.length; ) {
        at = parser.parse(bytes, at, Math.min(bytes.length, at + 1 + random.nextInt(longestRead)));
      }
    } catch (ProtocolException refused) {
      notes.all().add(refused.getMessage());
    }
    return notes.all();
  }

  @Test
  void shouldFindTheSameFramesHoweverReadsAreCut() {
    for (int longest = 1; longest < 500; longest++) {
      assertEquals(
          List.of(
              "A\"a.*\"3",
              "LA\"a\"0",
              "PING",
              "A a 2 hi",
              "B a 0 hi",
              "LA a 1 ",
              " row 0 1",
              " row 0 2",
              " row 0 3",
              " raw 0 4",
              "INFO{}"),
          parse(TRAFFIC, Dialect.ALL_ACCOUNTS, longest));
    }
  }

  @Test
  void shouldRefuseDamageInOneWayHoweverReadsAreCut() {
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = TRAFFIC.clone();
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        bytes[random.nextInt(bytes.length)] =
            random.nextBoolean() ? (byte) random.nextInt() : TRAFFIC[random.nextInt(bytes.length)];
      }
      assertEquals(
          parse(bytes, Dialect.ALL_ACCOUNTS, 10_000), parse(bytes, Dialect.ALL_ACCOUNTS, 9));
    }
  }

  @Test
  void shouldTakeShorterLinesFromALeafNodeThanFromARoute() {
    byte[] unfinished = new byte[300_000];
    assertEquals(List.of(), parse(unfinished, Dialect.ALL_ACCOUNTS, 10_000));
    assertEquals(
        List.of("a control line is longer than 262144 bytes"),
        parse(unfinished, Dialect.LEAF, 10_000));
  }

  @Test
  void shouldKeepLittleBeforeTheHandshake() {
    assertEquals(
        List.of("a control line is longer than 65536 bytes"), parse(new byte[70_000], null, 1000));
    assertEquals(List.of("traffic came before the handshake was over"), parse(TRAFFIC, null, 1000));
  }
}
