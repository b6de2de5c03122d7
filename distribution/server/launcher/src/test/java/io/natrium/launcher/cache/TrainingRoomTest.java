package io.natrium.launcher.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrainingRoomTest {
  @TempDir Path root;

  private TrainingRoom machine(long availableKib) throws IOException {
    String text = "MemTotal: 9999999 kB\nMemAvailable:    " + availableKib + " kB\n";
    return new TrainingRoom(
        new ControlGroups(root, root.resolve("cgroup")),
        Files.writeString(root.resolve("meminfo"), text));
  }

  @Test
  void trainsOnlyWithAGibibyteOfMemoryAndOfDisk() throws IOException {
    long disk = TrainingRoom.ENOUGH_DISK;
    assertEquals(Optional.empty(), machine(1 << 20).lack(disk));
    assertTrue(machine(400_000).lack(disk).orElseThrow().contains("of memory"));
    assertTrue(machine(1 << 20).lack(disk - 1).orElseThrow().contains("of disk"));
    Files.writeString(root.resolve("memory.max"), "268435456\n");
    assertTrue(machine(1 << 20).lack(disk).orElseThrow().contains("container"));
  }

  @Test
  void measuresTheDiskOfADirectoryThatIsYetToBeMade() throws IOException {
    assertTrue(TrainingRoom.freeBytes(root.resolve("no/such/cache.aot")) > 0);
  }
}
