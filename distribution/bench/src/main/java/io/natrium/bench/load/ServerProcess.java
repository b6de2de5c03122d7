package io.natrium.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * CPU time and memory of a process, out of {@code /proc}. Elsewhere than on Linux, and for pid 0,
 * everything is 0.
 *
 * @param pid process, 0 for none
 * @param linked servers behind routes or gateways, whose CPU time counts too
 */
public record ServerProcess(long pid, List<Long> linked) {

  private static final double TICKS_PER_SECOND = 100;

  /** A single server. */
  public ServerProcess(long pid) {
    this(pid, List.of());
  }

  /** The process that asks. */
  public static ServerProcess self() {
    return new ServerProcess(ProcessHandle.current().pid());
  }

  /** Seconds of CPU time, of all threads, in user and in system mode. */
  public double cpuSeconds() {
    return secondsAt(11)
        + linked.stream().mapToDouble(other -> new ServerProcess(other).cpuSeconds()).sum();
  }

  /** Seconds of CPU time of the children that have ended. */
  public double cpuSecondsOfChildren() {
    return secondsAt(13);
  }

  /** The sum of a time in user mode and of the time in system mode, which is the next field. */
  private double secondsAt(int field) {
    String stat = read("stat");
    // The name in parentheses may hold blanks: count from the last parenthesis.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).trim().split(" ");
    if (fields.length < field + 2) {
      return 0;
    }
    return (Long.parseLong(fields[field]) + Long.parseLong(fields[field + 1])) / TICKS_PER_SECOND;
  }

  /** Resident memory in MiB. */
  public double residentMegabytes() {
    return status("VmRSS:") / 1024;
  }

  /** The most resident memory so far in MiB. */
  public double peakMegabytes() {
    return status("VmHWM:") / 1024;
  }

  /** How many threads it has. */
  public int threads() {
    return (int) status("Threads:");
  }

  private double status(String key) {
    for (String line : read("status").split("\n")) {
      if (line.startsWith(key)) {
        return Double.parseDouble(line.replaceAll("[^0-9]", ""));
      }
    }
    return 0;
  }

  private String read(String file) {
    Path path = Path.of("/proc", Long.toString(pid), file);
    if (pid == 0 || !Files.isReadable(path)) {
      return "";
    }
    try {
      return Files.readString(path, UTF_8);
    } catch (IOException ended) {
      return "";
    }
  }
}
