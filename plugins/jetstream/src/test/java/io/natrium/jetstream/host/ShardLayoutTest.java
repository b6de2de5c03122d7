package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.files.DiskBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ShardLayoutTest {

  private static final long GB = 1_000_000_000;
  private static final long WHOLE = 16 << 20;
  private static final ShardRoom LARGE = new ShardRoom(32, 8L << 30, 65_536, 750 * GB, 1000 * GB);
  private static final ShardRoom SMALL = new ShardRoom(2, 256 << 20, 65_536, 750 * GB, 1000 * GB);

  private static List<ShardRoom> machines() {
    List<ShardRoom> all = new ArrayList<>();
    for (int processors : new int[] {1, 2, 7, 8, 16, 32, 192}) {
      for (long mib : new long[] {32, 256, 1024, 1979, 4096, 8192, 65_536}) {
        for (long descriptors : new long[] {256, 1024, 4096, Long.MAX_VALUE}) {
          for (long volume : new long[] {0, GB / 2, 3 * GB, 20 * GB, 4000 * GB}) {
            long tight = Math.max(0, volume - DiskBudget.ALLOWANCE);
            for (long max : new long[] {-1, 0, GB / 10, volume / 4 * 3, tight, 2 * volume}) {
              all.add(new ShardRoom(processors, mib << 20, descriptors, max, volume));
            }
          }
        }
      }
    }
    return all;
  }

  private static Set<Integer> shards(int count) {
    return IntStream.range(0, count).boxed().collect(Collectors.toSet());
  }

  @ParameterizedTest
  @CsvSource({
    "2, 65536, 65536, 750, 1000, 1",
    "7, 65536, 65536, 750, 1000, 1",
    "8, 1979, 65536, 750, 1000, 2",
    "16, 8192, 65536, 750, 1000, 4",
    "32, 8192, 65536, 750, 1000, 8",
    "32, 7919, 65536, 7, 10, 7",
    "192, 65536, 65536, 750, 1000, 8",
    "64, 1024, 65536, 750, 1000, 1",
    "32, 8192, 1024, 750, 1000, 1",
    "32, 8192, 4096, 750, 1000, 4",
    "32, 8192, 65536, 2, 1000, 2",
    "32, 8192, 65536, 1000, 3, 3",
    "32, 8192, 65536, 100, 100, 1"
  })
  void shouldGiveANewStoreAsManyShardsAsTheScarcestResourceAllows(
      int processors, long mib, long descriptors, long maxGb, long volumeGb, int shards) {
    ShardRoom room = new ShardRoom(processors, mib << 20, descriptors, maxGb * GB, volumeGb * GB);
    ShardLayout layout = ShardLayout.of(room, 0, Set.of());
    assertEquals(new ShardLayout(shards, shards, shards), layout);
    assertEquals(Optional.empty(), layout.advice(room));
  }

  @Test
  void shouldChooseOnlyShardsOfFullSize() {
    for (ShardRoom room : machines()) {
      ShardLayout layout = ShardLayout.of(room, 0, Set.of());
      int count = layout.count();
      assertEquals(WHOLE, layout.segmentSize(), room::toString);
      assertTrue(
          count == 1
              || count <= 8
                  && room.processors() >= 4 * count
                  && room.heap() >= count * GB
                  && room.descriptors() >= count * 1024L,
          room::toString);
      assertEquals(layout, ShardLayout.of(room, 0, shards(count)), "after a restart");
    }
  }

  @Test
  void shouldKeepTheLogsWithinTheAllowanceAndThatWithinTheVolume() {
    for (ShardRoom room : machines()) {
      for (int configured = 0; configured <= 8; configured++) {
        for (int existing : new int[] {0, 1, 3, 8}) {
          ShardLayout layout = ShardLayout.of(room, configured, shards(existing));
          long allowance = layout.allowance();
          assertTrue(
              layout.sharing() * layout.segmentSize() * DiskBudget.ALLOWANCE <= allowance * WHOLE,
              room::toString);
          if (allowance > DiskBudget.ALLOWANCE) {
            assertTrue(layout.wholeLogs() * GB <= room.heap(), room::toString);
            long max = room.maxStorage();
            boolean fitsVolume = max >= 0 && max <= room.volume();
            assertTrue(allowance <= (fitsVolume ? max : room.volume()) / 7, room::toString);
            assertTrue(!fitsVolume || max + allowance <= room.volume(), room::toString);
          }
        }
      }
    }
  }

  @Test
  void shouldAddShardsToAStoreOnlyIfTheKeySaysSo() {
    for (ShardRoom room : machines()) {
      for (int existing = 1; existing <= 8; existing++) {
        assertEquals(existing, ShardLayout.of(room, 0, shards(existing)).sharing());
        ShardLayout configured = ShardLayout.of(room, 4, shards(existing));
        assertEquals(4, configured.count());
        assertEquals(Math.max(4, existing), configured.sharing());
      }
    }
  }

  @Test
  void shouldSayThatAnOldStoreCouldUseMore() {
    ShardLayout layout = ShardLayout.of(LARGE, 0, shards(1));
    assertEquals(new ShardLayout(1, 1, 1), layout);
    assertTrue(layout.advice(LARGE).orElseThrow().contains("set file_shards: 8 "));
  }

  @Test
  void shouldPlaceNewStreamsInFewerShardsOnASmallerMachine() {
    ShardLayout layout = ShardLayout.of(SMALL, 0, shards(8));
    assertEquals(new ShardLayout(1, 8, 1), layout);
    assertTrue(layout.advice(SMALL).orElseThrow().contains("has 8 file shards"));
  }

  @Test
  void shouldReplaceAShardThatIsMissingBetweenOthers() {
    assertEquals(new ShardLayout(4, 4, 4), ShardLayout.of(LARGE, 0, Set.of(0, 1, 3)));
  }
}
