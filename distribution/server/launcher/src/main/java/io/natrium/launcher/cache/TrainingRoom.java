package io.natrium.launcher.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whether a training fits beside a running server. Its JVMs share the machine's memory with the
 * server, and its files may share a disk with the store. Blocks. Thread: any.
 *
 * @param meminfo Linux's file of that name; other systems are taken to have room
 */
record TrainingRoom(ControlGroups groups, Path meminfo) {
  private static final long ENOUGH_MEMORY_KIB = 1L << 20;
  static final long ENOUGH_DISK = 1L << 30;
  private static final Pattern AVAILABLE = Pattern.compile("MemAvailable: *(\\d{1,18}) kB");

  static TrainingRoom ofThisMachine() {
    return new TrainingRoom(ControlGroups.ofThisProcess(), Path.of("/proc/meminfo"));
  }

  /** The bytes that are free where a file would be made, whose directory may not exist yet. */
  static long freeBytes(Path file) throws IOException {
    Path existing = file.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return Files.getFileStore(existing).getUsableSpace();
  }

  /** What the user can do to get a cache; empty if there is room for a training. */
  Optional<String> lack(long freeDisk) throws IOException {
    if (groups.areSmall()) {
      return Optional.of(
          "run \"natrium cache\" when the image is built, or give the container 1 GiB and one processor");
    }
    Matcher memory = AVAILABLE.matcher(Files.isReadable(meminfo) ? Files.readString(meminfo) : "");
    boolean lacksMemory = memory.find() && Long.parseLong(memory.group(1)) < ENOUGH_MEMORY_KIB;
    if (lacksMemory || freeDisk < ENOUGH_DISK) {
      return Optional.of(
          "less than 1 GiB of %s is free, so none is made; run \"natrium cache\" while the server is stopped, or set NATRIUM_CACHE=off"
              .formatted(lacksMemory ? "memory" : "disk"));
    }
    return Optional.empty();
  }
}
