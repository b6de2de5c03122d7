package io.natrium.mqtt.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.mqtt.Seeds;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PacketFramerTest {

  /** Notes the packets it takes. */
  private static final class Taken implements PacketFramer.Packets {

    private final List<String> packets = new ArrayList<>();
    private int most = 100_000;
    private boolean ready = true;
    private int pauseEvery = Integer.MAX_VALUE;

    @Override
    public int longest(int first) {
      return most;
    }

    @Override
    public void packet(int first, byte[] bytes, int offset, int length) {
      packets.add(first + ":" + HexFormat.of().formatHex(bytes, offset, offset + length));
      ready = packets.size() % pauseEvery != 0;
    }

    @Override
    public boolean isReady() {
      return ready;
    }
  }

  private static void write(ByteArrayOutputStream out, int first, byte[] body) {
    PacketWriter packet = new PacketWriter(16).begin().write(body, 0, body.length).end(first);
    out.write(packet.bytes(), packet.offset(), packet.length());
  }

  @ParameterizedTest
  @MethodSource(Seeds.ALL)
  void shouldFindTheSamePacketsHoweverTheyArePut(long seed) throws Exception {
    Random random = new Random(seed);
    for (int round = 0; round < 300; round++) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      List<String> expected = new ArrayList<>();
      for (int i = random.nextInt(20); i >= 0; i--) {
        byte[] body = new byte[random.nextInt(4) == 0 ? random.nextInt(20_000) : random.nextInt(9)];
        random.nextBytes(body);
        write(out, i, body);
        expected.add(i + ":" + HexFormat.of().formatHex(body));
      }
      byte[] all = out.toByteArray();
      Taken taken = new Taken();
      taken.pauseEvery = random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(3);
      PacketFramer framer = new PacketFramer(taken);
      for (int at = 0; at < all.length; ) {
        int count = Math.min(all.length - at, 1 + random.nextInt(random.nextBoolean() ? 5 : 9000));
        framer.take(all, at, count);
        at += count;
        while (!taken.ready && random.nextBoolean()) {
          taken.ready = true;
          framer.resume();
        }
      }
      while (!taken.ready) {
        taken.ready = true;
        framer.resume();
      }
      assertEquals(expected, taken.packets, "seed " + seed + " round " + round);
      assertEquals(0, framer.held());
    }
  }

  @Test
  void shouldRefuseALengthBeforeItsBytesCome() {
    Taken taken = new Taken();
    taken.most = 10;
    PacketFramer framer = new PacketFramer(taken);
    byte[] header = {0x30, (byte) 0xff, (byte) 0xff, (byte) 0xff, 0x7f};
    PacketException wrong =
        assertThrows(PacketException.class, () -> framer.take(header, 0, header.length));
    assertEquals(ReasonCode.PACKET_TOO_LARGE, wrong.reason());
    byte[] endless = {0x30, (byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff};
    assertThrows(
        PacketException.class, () -> new PacketFramer(taken).take(endless, 0, endless.length));
  }

  /** Whatever comes is read or refused, and no reader looks beyond its packet. */
  @ParameterizedTest
  @MethodSource(Seeds.ALL)
  void shouldReadOrRefuseAnyBytes(long seed) {
    Random random = new Random(seed);
    int refused = 0;
    for (int round = 0; round < 200_000; round++) {
      byte[] bytes = new byte[random.nextInt(40)];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) (random.nextInt(3) == 0 ? random.nextInt(256) : random.nextInt(5));
      }
      PacketReader in = new PacketReader().on(bytes, 0, bytes.length);
      int version = 4 + random.nextInt(2);
      try {
        switch (random.nextInt(5)) {
          case 0 -> SubscribePacket.read(in, version);
          case 1 -> SubscribePacket.readEnd(in, version);
          case 2 -> new PublishProperties().read(in);
          case 3 -> DisconnectPacket.read(in, version);
          default -> ConnectPacket.read(connect(bytes, version));
        }
      } catch (PacketException wrong) {
        refused++;
      }
    }
    assertTrue(refused > 0, "seed " + seed);
  }

  /** A CONNECT whose beginning is right. */
  private static PacketReader connect(byte[] rest, int version) {
    PacketWriter packet = new PacketWriter(64).begin().writeText("MQTT").writeByte(version);
    packet.write(rest, 0, rest.length).end(PacketType.CONNECT);
    int header = 2;
    return new PacketReader()
        .on(packet.bytes(), packet.offset() + header, packet.length() - header);
  }
}
