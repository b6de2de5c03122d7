package io.natrium.tools.migrate.copy;

import java.io.PrintStream;
import java.util.Locale;
import java.util.regex.Pattern;

/** Prints what the command does. Thread: any. */
public record Report(PrintStream out) {
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}]");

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

  /** The time since a {@code System.nanoTime()}. */
  public static String since(long start) {
    return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - start) / 1e9);
  }
}
