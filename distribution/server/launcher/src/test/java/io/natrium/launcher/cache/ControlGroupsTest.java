package io.natrium.launcher.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControlGroupsTest {
  @ParameterizedTest
  @CsvSource({
    "cpu.max, 25000 100000, true",
    "cpu.max, 100000 100000, false",
    "cpu.max, max 100000, false",
    "memory.max, 268435456, true",
    "memory.max, 1073741824, false",
    "pod/memory.max, 268435456, true",
    "cpu/pod/cpu.cfs_quota_us, 50000, true",
    "cpu/pod/cpu.cfs_quota_us, -1, false",
    "memory/memory.limit_in_bytes, 9223372036854771712, false"
  })
  void knowsAContainerWithoutRoomForASecondJvm(
      String file, String limit, boolean isSmall, @TempDir Path root) throws IOException {
    Path memberships = Files.writeString(root.resolve("cgroup"), "2:cpu,cpuacct:/pod\n0::/pod\n");
    Files.writeString(
        Files.createDirectories(root.resolve("cpu/pod")).resolve("cpu.cfs_period_us"), "100000\n");
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), limit + "\n");
    assertEquals(isSmall, new ControlGroups(root, memberships).areSmall());
  }
}
