package io.natrium.launcher.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.launcher.cli.OptionsFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** Writes the file {@code conf/jvm.options} of a bundle. */
final class JvmOptions {

  private static final String NAME = "conf/jvm.options";

  private JvmOptions() {}

  /** Small options overrule the installation's, and give way to those that the user names. */
  static void write(Path home, BundleOptions options, Path tree) throws IOException {
    Path source = options.jvmOptions().orElse(home.resolve(NAME));
    boolean exists = Files.isRegularFile(source);
    if (options.jvmOptions().isPresent() && !exists) {
      throw new NoSuchFileException(source.toString());
    }
    if (options.small()) {
      String base = exists ? OptionsFile.read(source) + '\n' : "";
      String text = options.jvmOptions().isPresent() ? small() + base : base + small();
      FileTree.setMode(Files.writeString(tree.resolve(NAME), text), false);
    } else if (exists) {
      FileTree.copy(source, tree.resolve(NAME));
    }
  }

  private static String small() throws IOException {
    try (InputStream in = JvmOptions.class.getResourceAsStream("small.options")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
    }
  }
}
