package io.natrium.launcher.os;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Why a file could not be written, in the words of the system that other programs use. */
public final class FileFailure {
  private FileFailure() {}

  public static String describe(String file, IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "open " + file + ": no such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "open " + file + ": permission denied";
    }
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }
}
