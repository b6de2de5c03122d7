package io.natrium.verify.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The files of the project, seen from this module. */
final class Repository {
  static final Path ROOT = Path.of("../..");

  private Repository() {}

  /** The files below some folders whose paths match a glob, sorted. */
  static List<Path> files(String glob, String... folders) throws IOException {
    var matcher = ROOT.getFileSystem().getPathMatcher("glob:" + glob);
    List<Path> files = new ArrayList<>();
    for (String folder : folders) {
      try (Stream<Path> all = Files.walk(ROOT.resolve(folder))) {
        all.filter(matcher::matches).sorted().forEach(files::add);
      }
    }
    return files;
  }
}
