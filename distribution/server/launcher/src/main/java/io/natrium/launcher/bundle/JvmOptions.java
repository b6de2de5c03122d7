package io.natrium.launcher.bundle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** Writes the file {@code conf/jvm.options} of a bundle. */
final class JvmOptions {

  private static final String NAME = "conf/jvm.options";
  private static final String UTF_8_MARK = new String("\uFEFF".getBytes(UTF_8), ISO_8859_1);

  private JvmOptions() {}

  /** Small options overrule the installation's, and give way to those that the user names. */
  static void write(Path home, BundleOptions options, Path tree) throws IOException {
    Path source = options.jvmOptions().orElse(home.resolve(NAME));
    boolean exists = Files.isRegularFile(source);
    if (options.jvmOptions().isPresent() && !exists) {
      throw new NoSuchFileException(source.toString());
    }
    if (options.small()) {
      String base = exists ? lines(source) : "";
      String text = options.jvmOptions().isPresent() ? small() + base : base + small();
      FileTree.setMode(Files.writeString(tree.resolve(NAME), text, ISO_8859_1), false);
    } else if (exists) {
      FileTree.copy(source, tree.resolve(NAME));
    }
  }

  /** A character for each byte, as the JVM reads them, without a byte order mark. */
  private static String lines(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    String text = new String(bytes, ISO_8859_1);
    if (text.startsWith("\u00FF\u00FE") || text.startsWith("\u00FE\u00FF")) {
      text = new String(new String(bytes, UTF_16).getBytes(UTF_8), ISO_8859_1);
    }
    return text.substring(text.startsWith(UTF_8_MARK) ? UTF_8_MARK.length() : 0) + '\n';
  }

  private static String small() throws IOException {
    try (InputStream in = JvmOptions.class.getResourceAsStream("small.options")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), ISO_8859_1);
    }
  }
}
