package io.natrium.tools.migrate.copy;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Prints what the command does. Thread: any.
 *
 * @param account empty unless the run has several
 */
public record Report(PrintStream out, String account) {
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}]");

  public Report(PrintStream out) {
    this(out, "");
  }

  /** What a stream is called in the output. */
  public String name(String stream) {
    return account.isEmpty() ? stream : account + '/' + stream;
  }

  public void say(String stream, String text) {
    say(name(stream) + ": " + text);
  }

  public void warn(String stream, String text) {
    say("Warning: " + name(stream) + ": " + text);
  }

  /** Prints a line. Names and errors come from servers, and must not control the terminal. */
  public void say(String line) {
    out.println(INVISIBLE.matcher(line).replaceAll("?"));
  }

  public static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }

  public static String size(double bytes) {
    return bytes < 1e6
        ? String.format(Locale.ROOT, "%.1f kB", bytes / 1e3)
        : String.format(Locale.ROOT, "%,.1f MB", bytes / 1e6);
  }

  /** Such as {@code 1.2 s}, {@code 12 min} or {@code 3.5 h}. */
  public static String age(Duration time) {
    double seconds = Math.max(0, time.toMillis() / 1e3);
    if (seconds < 600) {
      return String.format(Locale.ROOT, "%.1f s", seconds);
    }
    return seconds < 7200
        ? String.format(Locale.ROOT, "%.0f min", seconds / 60)
        : String.format(Locale.ROOT, "%,.1f h", seconds / 3600);
  }

  /** The time since a {@code System.nanoTime()}. */
  public static String since(long start) {
    return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - start) / 1e9);
  }
}
