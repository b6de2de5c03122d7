package io.natrium.launcher.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Decodes a file of JVM options, in which the JVM accepts no byte order mark. Stateless. */
@NullMarked
public final class OptionsFile {

  /** An undecodable byte that is not in a comment. */
  private static final Pattern MISREAD =
      Pattern.compile("(?m)\\x00|^(?![^\"'\\n\\uFFFD]*#).*\\uFFFD");

  private OptionsFile() {}

  /** Prints the file that the argument names as UTF-8, for the start script. */
  public static void main(String[] arguments) {
    try {
      System.out.write(read(Path.of(arguments[0])).getBytes(UTF_8));
      System.out.flush();
    } catch (IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  /** The text of a file. Fails if an option would be misread. */
  public static String read(Path path) throws IOException {
    TextFile file = TextFile.of(Files.readAllBytes(path));
    if (file.warning().isPresent() && MISREAD.matcher(file.text()).find()) {
      throw new IOException(path + ": " + file.warning().get());
    }
    return file.text();
  }
}
