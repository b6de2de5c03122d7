package io.natrium.mqtt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.mqtt.codec.AckPacket;
import io.natrium.mqtt.codec.ConnectPacket;
import io.natrium.mqtt.codec.DisconnectPacket;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.PacketFramer;
import io.natrium.mqtt.codec.PacketReader;
import io.natrium.mqtt.codec.PacketType;
import io.natrium.mqtt.codec.PacketWriter;
import io.natrium.mqtt.codec.PublishProperties;
import io.natrium.mqtt.codec.SubscribePacket;
import io.natrium.mqtt.message.PublishEncoder;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.session.MergedFilters;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.topic.Topics;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Damages valid packets at random. The codec reads each one or refuses it, however the bytes are
 * cut into reads. A publish that it reads makes a valid message, and that makes the same publish
 * again.
 */
class PacketFuzzTest {
  private static final List<String> PACKETS =
      List.of(
          "10 00044d51545404ee003c000161000177000178000175000170",
          "10 00044d5154540506003c0811000000092100050001610518000000010001770000",
          "30 0005612f622e630078",
          "33 0003612f6200011b01010200000009030001740800017209000200ff2600016b00017678",
          "30 001273704276312e302f672f4e44454154482f6e00080112016d1807",
          "82 0001020b050003612f2301000a2473686172652f672f2b02",
          "a2 000100000161",
          "40 000180041f000172",
          "e0 04051100000001");
  private static final byte[] TELLING = "\0\1\177\377\r\n /.+#*>:%".getBytes(ISO_8859_1);

  private final PublishedMessage message = new PublishedMessage();
  private final PublishEncoder encoder = new PublishEncoder();
  private int publishes;

  @Test
  void shouldReadOrRefuseDamagedPackets() {
    fuzz(Long.getLong("natrium.test.seed", 1), 50_000);
  }

  @Test
  @Tag("long")
  void shouldReadOrRefuseMillionsOfDamagedPackets() {
    fuzz(Long.getLong("natrium.test.seed", 2), 3_000_000);
  }

  private void fuzz(long seed, int rounds) {
    Random random = new Random(seed);
    for (int round = 0; round < rounds; round++) {
      ByteArrayOutputStream packets = new ByteArrayOutputStream();
      packets.writeBytes(damaged(random));
      packets.writeBytes(damaged(random));
      byte[] bytes = packets.toByteArray();
      int version = 4 + random.nextInt(2);
      int piece = 1 + random.nextInt(9);
      assertDoesNotThrow(
          () -> assertEquals(read(bytes, bytes.length, version), read(bytes, piece, version)),
          () -> version + " " + HexFormat.of().formatHex(bytes));
    }
    assertTrue(publishes > rounds / 10, "most publishes were refused");
  }

  private static byte[] damaged(Random random) {
    String[] parts = PACKETS.get(random.nextInt(PACKETS.size())).split(" ");
    byte[] body = HexFormat.of().parseHex(parts[1]);
    int length = random.nextInt(8) == 0 ? random.nextInt(body.length) : body.length;
    byte[] packet =
        new PacketWriter(length).write(body, 0, length).end(Integer.parseInt(parts[0], 16)).copy();
    for (int left = random.nextInt(4); left > 0; left--) {
      packet[random.nextInt(packet.length)] =
          random.nextBoolean() ? (byte) random.nextInt() : TELLING[random.nextInt(TELLING.length)];
    }
    return packet;
  }

  /** The first bytes of the packets that were read, and the reason code of a refusal. */
  private List<Integer> read(byte[] bytes, int piece, int version) {
    List<Integer> seen = new ArrayList<>();
    PacketFramer framer =
        new PacketFramer(
            new PacketFramer.Packets() {
              @Override
              public int longest(int first) {
                return 1000;
              }

              @Override
              public void packet(int first, byte[] packet, int offset, int length)
                  throws PacketException {
                decode(first, new PacketReader().on(packet, offset, length), version);
                seen.add(first);
              }

              @Override
              public boolean isReady() {
                return true;
              }
            });
    try {
      for (int at = 0; at < bytes.length; at += piece) {
        framer.take(bytes, at, Math.min(piece, bytes.length - at));
      }
    } catch (PacketException refused) {
      seen.add(-refused.reason());
    }
    return seen;
  }

  private void decode(int first, PacketReader in, int version) throws PacketException {
    switch (first & PacketType.MASK) {
      case PacketType.CONNECT -> {
        Optional<ConnectPacket.Will> will = ConnectPacket.read(in).will();
        if (will.isPresent()) {
          check(PublishedMessage.of(will.get(), null));
        }
      }
      case PacketType.PUBLISH -> check(compose(first, in, version));
      case PacketType.SUBSCRIBE -> {
        for (SubscribePacket.Request each : SubscribePacket.read(in, version).requests()) {
          MergedFilters.of(List.of(TopicSubscription.of(each.filter(), each.options(), 0, 0)))
              .forEach(filter -> assertTrue(Subjects.isValid(filter), filter));
        }
      }
      case PacketType.UNSUBSCRIBE -> SubscribePacket.readEnd(in, version);
      case PacketType.DISCONNECT -> DisconnectPacket.read(in, version);
      default -> {
        in.readId();
        AckPacket.readReason(in, version);
      }
    }
  }

  private Message compose(int first, PacketReader in, int version) throws PacketException {
    int topic = in.readText();
    int length = in.textLength();
    in.skip((first & 6) == 0 ? 0 : 2);
    PublishProperties properties = new PublishProperties().clear();
    if (version == 5) {
      properties.read(in);
    }
    message.compose(PacketType.PUBLISH, in.bytes(), topic, length, properties, null, in);
    Message live = message.live().copy();
    assertArrayEquals(
        Arrays.copyOfRange(in.bytes(), topic, topic + length),
        Topics.topicOf(live.buffer(), live.subjectOffset(), live.subjectLength()));
    return live;
  }

  private void check(Message live) {
    publishes++;
    assertTrue(Subjects.isValidLiteral(live.subject()));
    assertTrue(live.replyLength() == 0 || Subjects.isValidLiteral(live.reply()));
    assertEquals(live.headerLength() - 4, HeaderBlock.of(live).indexOf("\r\n\r\n"));
    assertTrue(encoder.write(live, 0, 5, 0, false, new int[1], 0));
    byte[] packet = encoder.packet().copy();
    Message again =
        assertDoesNotThrow(
            () -> {
              PacketReader in = new PacketReader().on(packet, 1, packet.length - 1);
              assertEquals(in.readVariable(), in.left());
              return compose(packet[0], in, 5);
            });
    assertEquals(live.subject(), again.subject());
    assertEquals(properties(live), properties(again));
  }

  private static List<String> properties(Message live) {
    return HeaderBlock.of(live).lines().skip(2).toList();
  }
}
