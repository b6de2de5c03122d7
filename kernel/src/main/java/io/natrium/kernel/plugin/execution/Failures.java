package io.natrium.kernel.plugin.execution;

import io.natrium.kernel.plugin.source.JdkModules;

/**
 * Puts what went wrong into text at once, because a kept throwable pins the classes of its stack.
 */
public final class Failures {

  private static final int MAX_TEXT = 1000;
  private static final int MAX_CAUSES = 100;

  private Failures() {}

  /**
   * The message of a failure. Where the code did not mean to say something by it, its type and the
   * place are added, without which nobody finds the fault.
   */
  public static String describe(Throwable thrown) {
    Throwable failure = unwrap(thrown);
    String message = message(failure);
    boolean plain =
        failure.getClass() == IllegalStateException.class
            || failure.getClass() == IllegalArgumentException.class
            || !(failure instanceof RuntimeException || failure instanceof Error);
    if (message == null || message.isBlank()) {
      return failure.getClass().getName() + place(failure);
    }
    String text = plain ? message : failure.getClass().getSimpleName() + ": " + message;
    String shown = text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "..." : text;
    return plain
        ? shown
        : shown + place(failure) + JdkModules.explain(failure).map("; "::concat).orElse("");
  }

  /** The message, null if there is none or if finding it fails too. */
  private static String message(Throwable failure) {
    try {
      return failure.getMessage();
    } catch (RuntimeException e) {
      return null;
    }
  }

  /** The failure itself, without those that only carry it and say nothing of their own. */
  private static Throwable unwrap(Throwable thrown) {
    Throwable failure = thrown;
    for (int depth = 0; depth < MAX_CAUSES && carries(failure); depth++) {
      failure = failure.getCause();
    }
    return failure;
  }

  private static boolean carries(Throwable failure) {
    Throwable cause = failure.getCause();
    if (cause == null) {
      return false;
    }
    String text = message(failure);
    return text == null || text.startsWith(cause.getClass().getName());
  }

  /** Where it was thrown: class and line of the latest code that is not of the JDK or the SPI. */
  private static String place(Throwable failure) {
    return place(failure.getStackTrace());
  }

  /** The same of a thread's stack; empty if there is none. */
  static String place(StackTraceElement[] frames) {
    for (StackTraceElement frame : frames) {
      String module = frame.getModuleName();
      boolean ofJdk = module != null && (module.startsWith("java.") || module.startsWith("jdk."));
      if (!ofJdk && !frame.getClassName().startsWith("io.natrium.spi.")) {
        return text(frame);
      }
    }
    return frames.length == 0 ? "" : text(frames[0]);
  }

  /** Without the names of class loader and module, which say nothing here. */
  private static String text(StackTraceElement frame) {
    return " at "
        + new StackTraceElement(
            frame.getClassName(),
            frame.getMethodName(),
            frame.getFileName(),
            frame.getLineNumber());
  }

  /** The top of a thread's stack, one frame a line; empty for a thread that is over. */
  static String stack(Thread thread, int lines) {
    StringBuilder text = new StringBuilder();
    StackTraceElement[] frames = thread.getStackTrace();
    for (int i = 0; i < Math.min(lines, frames.length); i++) {
      text.append(i == 0 ? "" : "\n").append("    at ").append(frames[i]);
    }
    return text.toString();
  }
}
