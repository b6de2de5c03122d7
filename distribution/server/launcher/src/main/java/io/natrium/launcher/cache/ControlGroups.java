package io.natrium.launcher.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The control groups of a process, in version 1 or 2. Blocks. Thread: any.
 *
 * @param root where they are mounted
 * @param memberships the process's file {@code cgroup}
 */
record ControlGroups(Path root, Path memberships) {
  private static final long ENOUGH_MEMORY = 1L << 30;

  static ControlGroups ofThisProcess() {
    return new ControlGroups(
        Path.of(System.getenv().getOrDefault("NATRIUM_CGROUP_ROOT", "/sys/fs/cgroup")),
        Path.of("/proc/self/cgroup"));
  }

  /** Whether one of them allows less than 1 GiB or less than one processor. */
  boolean areSmall() throws IOException {
    List<Path> groups = new ArrayList<>(List.of(root, root.resolve("memory"), root.resolve("cpu")));
    for (String line : text(memberships).lines().toList()) {
      String[] fields = line.split(":", 3);
      for (String controller : fields[1].split(",", -1)) {
        groups.add(Path.of(root.toString(), controller, fields[2]));
      }
    }
    for (Path group : groups) {
      if (number(group, "memory.max", 0) < ENOUGH_MEMORY
          || number(group, "memory.limit_in_bytes", 0) < ENOUGH_MEMORY
          || number(group, "cpu.max", 0) < number(group, "cpu.max", 1)
          || number(group, "cpu.cfs_quota_us", 0) < number(group, "cpu.cfs_period_us", 0)) {
        return true;
      }
    }
    return false;
  }

  /** A missing file, "max" and -1 all mean no limit. */
  private static long number(Path group, String file, int index) throws IOException {
    String[] words = text(group.resolve(file)).split(" ", -1);
    return index < words.length && words[index].matches("\\d{1,18}")
        ? Long.parseLong(words[index])
        : Long.MAX_VALUE;
  }

  private static String text(Path file) throws IOException {
    return Files.isReadable(file) ? Files.readString(file).strip() : "";
  }
}
