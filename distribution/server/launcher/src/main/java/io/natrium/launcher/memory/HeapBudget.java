package io.natrium.launcher.memory;

import io.natrium.spi.memory.MemoryBudget;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The part of the heap from which a small bundle takes its limits. The rest is for the copies that
 * threads make of large messages, which do not shrink with the heap.
 */
@NullMarked
public final class HeapBudget {

  private static final String PROPERTY = "natrium.heap.budget";
  private static final Pattern PART = Pattern.compile("(\\d{1,7})/(\\d{1,7})");

  private HeapBudget() {}

  /**
   * The bytes of the budget; empty if it is the whole heap.
   *
   * @throws IllegalArgumentException if the property is malformed
   */
  public static OptionalLong ofJvm() {
    String text = System.getProperty(PROPERTY, "");
    return text.isEmpty() ? OptionalLong.empty() : of(text, MemoryBudget.ofJvm().total());
  }

  /** The text names the heap too, so that a user who sets another one gets limits to match it. */
  static OptionalLong of(String text, long heap) {
    Matcher part = PART.matcher(text);
    long budget = part.matches() ? Long.parseLong(part.group(1)) : 0;
    if (budget < 32 || budget >= Long.parseLong(part.group(2))) {
      throw new IllegalArgumentException(
          PROPERTY + " must be at least 32 MiB of a larger heap, such as 32/60, not " + text);
    }
    // The serial collector does not report a survivor space, which is less than 1 MiB here.
    boolean applies = (heap + (1 << 20) - 1) >> 20 == Long.parseLong(part.group(2));
    return applies ? OptionalLong.of(budget << 20) : OptionalLong.empty();
  }
}
