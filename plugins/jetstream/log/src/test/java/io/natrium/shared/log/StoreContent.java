package io.natrium.shared.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Looks into the files of a store, as somebody would who has the disk. */
public final class StoreContent {

  private StoreContent() {}

  /**
   * The bytes of each file by its relative path. Begins again if a running store removes a file
   * meanwhile.
   */
  public static Map<Path, byte[]> read(Path directory) throws IOException {
    Map<Path, byte[]> content = new TreeMap<>();
    try {
      for (Path file : files(directory)) {
        content.put(directory.relativize(file), Files.readAllBytes(file));
      }
    } catch (NoSuchFileException removed) {
      return read(directory);
    }
    return content;
  }

  /** All files below a directory. Those that the store deletes meanwhile may be among them. */
  public static List<Path> files(Path directory) {
    List<Path> all = new ArrayList<>();
    for (File each : directory.toFile().listFiles()) {
      all.addAll(each.isDirectory() ? files(each.toPath()) : List.of(each.toPath()));
    }
    return all;
  }

  public static boolean has(Path directory, String text) throws IOException {
    for (Path file : files(directory)) {
      try {
        if (Files.readString(file, ISO_8859_1).contains(text)) {
          return true;
        }
      } catch (NoSuchFileException deleted) {
        // then it has nothing
      }
    }
    return false;
  }
}
