package io.natrium.jetstream.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Looks into the files of a store, as somebody would who has the disk. */
final class StoreContent {

  private StoreContent() {}

  /** All files below a directory. Those that the store deletes meanwhile may be among them. */
  static List<Path> files(Path directory) {
    List<Path> all = new ArrayList<>();
    for (File each : directory.toFile().listFiles()) {
      all.addAll(each.isDirectory() ? files(each.toPath()) : List.of(each.toPath()));
    }
    return all;
  }

  static boolean has(Path directory, String text) throws IOException {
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
