package io.natrium.verify.docs;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files of the project, seen from this module. */
public final class Repository {
  static final Path ROOT = Path.of("../../..");

  private Repository() {}

  /** The files below some folders whose paths match a glob, sorted. */
  public static List<Path> files(String glob, String... folders) {
    var matcher = ROOT.getFileSystem().getPathMatcher("glob:" + glob);
    return Stream.of(folders)
        .flatMap(folder -> sources(ROOT.resolve(folder)).filter(matcher::matches).sorted())
        .toList();
  }

  /** Stays out of the folders of Maven and Git, where files come and go while tests run. */
  private static Stream<Path> sources(Path path) {
    String[] names =
        path.toFile().list((folder, name) -> !name.equals("target") && !name.equals(".git"));
    return names == null
        ? Stream.of(path)
        : Stream.of(names).flatMap(name -> sources(path.resolve(name)));
  }
}
