package io.natrium.shared.log;

import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** Says to a client why something has failed: in one line, and without Java's class names. */
public final class FailureText {

  private static final String INTERNAL = "internal error";
  private static final int MAX_CAUSES = 16;

  /** For failures that say nothing, or only a path. None is a subclass of another. */
  private static final Map<Class<? extends Throwable>, String> MEANINGS =
      Map.of(
          NoSuchFileException.class, "no such file or directory",
          AccessDeniedException.class, "permission denied",
          FileAlreadyExistsException.class, "file exists",
          NotDirectoryException.class, "not a directory",
          DirectoryNotEmptyException.class, "directory not empty",
          ClosedChannelException.class, "file already closed",
          EOFException.class, "unexpected end of data",
          TimeoutException.class, "timeout",
          CancellationException.class, "canceled",
          InterruptedException.class, "interrupted");

  /** Finds the texts of bugs, such as a failed cast or a task that an executor has rejected. */
  private static final Pattern CLASS_NAME =
      Pattern.compile("(?<![\\w./])(java|javax|jdk|sun|io\\.natrium)(\\.[a-z0-9]+){1,8}\\.[A-Z]");

  private FailureText() {}

  /** The text of a failure. Thread: any. */
  public static String of(Throwable failure) {
    return of(failure, MAX_CAUSES).replaceAll("\\s*\\R\\s*", " ");
  }

  private static String of(Throwable failure, int causesLeft) {
    if (failure instanceof RejectedExecutionException) {
      return "the server is busy or stopping";
    }
    if (failure instanceof NullPointerException
        || failure instanceof ClassCastException
        || failure instanceof LinkageError
        || causesLeft == 0) {
      return INTERNAL;
    }
    String text = failure.getMessage();
    Throwable cause = failure.getCause();
    if (text == null || text.isBlank()) {
      return cause == null ? meaning(failure) : of(cause, causesLeft - 1);
    }
    if (failure instanceof FileSystemException file && file.getReason() == null) {
      return text + ": " + meaning(failure);
    }
    // A wrapper's message repeats one of its causes, with the name of its class.
    for (int left = causesLeft - 1; cause != null && left >= 0; left--) {
      if (text.contains(cause.toString())) {
        return text.replace(cause.toString(), of(cause, left));
      }
      cause = cause.getCause();
    }
    return CLASS_NAME.matcher(text).find() ? meaning(failure) : text;
  }

  private static String meaning(Throwable failure) {
    return MEANINGS.entrySet().stream()
        .filter(known -> known.getKey().isInstance(failure))
        .map(Map.Entry::getValue)
        .findAny()
        .orElse(failure instanceof IOException ? "input/output error" : INTERNAL);
  }
}
