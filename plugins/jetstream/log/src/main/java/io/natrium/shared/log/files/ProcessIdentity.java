package io.natrium.shared.log.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/**
 * Names a process so that no later one can pass for it. Immutable; its methods block.
 *
 * @param scope the boot and the namespace in which the ID counts, or {@link #UNKNOWN}
 * @param start when it began; on Linux in ticks since the boot, which no step of the clock changes
 */
record ProcessIdentity(String scope, String id, String start) {
  /** What one process can tell of another. */
  enum Life {
    RUNS,
    HAS_ENDED,

    /** It is in another container or on another machine, or the system is not Linux. */
    OUT_OF_SIGHT
  }

  private static final String UNKNOWN = "unknown";
  private static final Path PROC = Path.of("/proc");

  /** The index of the start time among the fields that follow the name in {@code stat}. */
  private static final int START = 19;

  static ProcessIdentity own() {
    try {
      String boot = Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
      String id = Files.readSymbolicLink(PROC.resolve("self")).toString();
      return new ProcessIdentity(
          boot + Files.readSymbolicLink(PROC.resolve("self/ns/pid")), id, stat(id)[START]);
    } catch (IOException notLinux) {
      ProcessHandle self = ProcessHandle.current();
      Instant start = self.info().startInstant().orElse(Instant.EPOCH);
      return new ProcessIdentity(UNKNOWN, Long.toString(self.pid()), start.toString());
    }
  }

  private static String[] stat(String id) throws IOException {
    String line = Files.readString(PROC.resolve(id).resolve("stat"), ISO_8859_1);
    String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ");
    if (fields.length <= START) {
      throw new IOException("The system does not say when the process " + id + " began");
    }
    return fields;
  }

  Life life() {
    if (scope.equals(UNKNOWN) || !scope.equals(own().scope)) {
      return Life.OUT_OF_SIGHT;
    }
    try {
      String[] fields = stat(id);
      boolean isZombie = fields[0].equals("Z") || fields[0].equals("X");
      return !isZombie && fields[START].equals(start) ? Life.RUNS : Life.HAS_ENDED;
    } catch (IOException e) {
      return Files.notExists(PROC.resolve(id)) ? Life.HAS_ENDED : Life.OUT_OF_SIGHT;
    }
  }
}
