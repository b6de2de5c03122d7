package io.natrium.shared.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.Packed;
import io.natrium.shared.raft.PeerMessage.Append;
import io.natrium.shared.raft.PeerMessage.Appended;
import io.natrium.shared.raft.PeerMessage.Ballot;
import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Outcome;
import io.natrium.shared.raft.PeerMessage.Piece;
import io.natrium.shared.raft.PeerMessage.Probe;
import io.natrium.shared.raft.PeerMessage.Step;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Servers of two releases share a cluster during an upgrade, so these bytes must not change. */
class WireFormatTest {

  private static final LogPosition AT = new LogPosition(2, 9);
  private static final Members MEMBERS = new Members(List.of("a", "b"), List.of("a"));

  private static void assertBytes(String hex, PeerMessage message) {
    assertEquals(hex.replace(" ", ""), hex(message));
    assertEquals(hex(message), hex(WireFormat.read(packed(hex))));
  }

  private static String hex(PeerMessage message) {
    Packed to = new Packed();
    WireFormat.write(message, to);
    return HexFormat.of().formatHex(to.toArray());
  }

  private static Packed packed(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    return new Packed(bytes, 0, bytes.length);
  }

  @Test
  void keepsTheBytesOfVersionOne() {
    Entry command = new Entry(new LogPosition(3, 10), null, MachineState.body(new byte[] {0x7f}));
    assertBytes(
        "0103 0209 01 08 07 06 01 030a 00 1e 09 00000000 00000000 00000001"
            + "0000000000000001 0000000000000000 7f",
        new Append(3, AT, true, 8, 7, 6, List.of(command)));
    assertBytes("0203 01 09 ac02", new Appended(3, Outcome.MISMATCH, 9, 300));
    assertBytes("0303 02 0209 01", new Ballot(3, Step.VOTE, AT, true));
    assertBytes(
        "0403 01 08 0209 02 016101 016200 05 04",
        new Probe(3, PeerMessage.Condition.INTACT, 8, AT, MEMBERS, 5, 4));
    assertBytes("0503 04 08 0101", new Fetch(3, 4, 8, new byte[] {1}));
    assertBytes("0703 04 05 09 08 0101", new PeerMessage.Slice(3, 4, 5, 9, 8, new byte[] {1}));
    assertBytes("0803 04 05 09", new PeerMessage.Receipt(3, 4, 5, 9));
    assertBytes("0903 0101", new PeerMessage.Relayed(3, new byte[] {1}));
    assertBytes(
        "0603 04 0209 0209 01 02 016101 016200 00",
        new Piece(3, 4, AT, new Entry(AT, MEMBERS, Body.EMPTY)));
  }

  @Test
  void writesTheClockAsAnAnswerForAGroupThatNobodyHas() {
    Packed to = new Packed();
    WireFormat.writeClock(300, to);
    assertEquals("0140" + "0200" + "0200ac02", HexFormat.of().formatHex(to.toArray()));
  }

  @Test
  void readsTheRoomOfAFollower() {
    assertEquals(
        new Annex.OfFollower(7, Annex.Need.NOTHING, 9, true), Annex.read(packed("02 07 00 09 01")));
  }

  @Test
  void refusesUnknownKindsLongListsAndShortRecords() {
    for (String hex :
        List.of(
            "0a03",
            "0703 04 05 8180808004",
            "0003",
            "0303 05",
            "0103 0209 01 08 07 06 ff7f",
            "0103 0209 01 08 07 06 01 030a 00 01 00")) {
      assertThrows(IllegalArgumentException.class, () -> WireFormat.read(packed(hex)), hex);
    }
  }

  @Test
  void refusesRecordsOfALaterVersionInTheStore() {
    Throwable failure =
        assertThrows(UncheckedIOException.class, () -> GroupJournal.Kind.read(packed("0200")));
    assertTrue(failure.getMessage().contains("Start the release that wrote the store"));
  }
}
