package io.natrium.shared.config;

import io.natrium.spi.config.Position;
import io.natrium.spi.config.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Where the parser finds files and environment variables, so that an embedding program or a test
 * can put something else in their place. Called by the parsing thread only.
 */
public interface ConfigSource {

  /**
   * Reads a file.
   *
   * @throws ConfigSyntaxException with a message for the user
   */
  String read(String path);

  /** Reads a file, and tells {@code warnings} if it is not valid in its encoding. */
  default String read(String path, Consumer<String> warnings) {
    return read(path);
  }

  /** Looks up an environment variable. */
  Optional<String> environment(String name);

  /** Returns the file system and environment of this process. */
  static ConfigSource system() {
    return new SystemSource();
  }

  /** The process's own files and environment. */
  final class SystemSource implements ConfigSource {

    private static final long MAX_BYTES = 256L << 20;

    private SystemSource() {}

    @Override
    public String read(String path) {
      return decode(path).text();
    }

    @Override
    public String read(String path, Consumer<String> warnings) {
      TextFile file = decode(path);
      file.warning().ifPresent(warnings);
      return file.text();
    }

    private static TextFile decode(String path) {
      try {
        Path file = Path.of(path);
        if (Files.isDirectory(file)) {
          throw unreadable("read", path, "is a directory", null);
        }
        if (Files.size(file) > MAX_BYTES) {
          throw unreadable("read", path, "file is larger than 256 MiB", null);
        }
        TextFile decoded = TextFile.of(Files.readAllBytes(file));
        if (decoded.text().indexOf('\0') >= 0) { // the lexer would take it for the end
          throw unreadable("read", path, decoded.warning().orElseThrow(), null);
        }
        return decoded;
      } catch (InvalidPathException e) {
        boolean ascii = path.chars().allMatch(each -> each < 0x80);
        String reason =
            ascii
                ? "no such file or directory"
                : "the name needs a UTF-8 locale, such as LC_ALL=C.UTF-8";
        throw unreadable("open", path, reason, e);
      } catch (NoSuchFileException e) {
        throw unreadable("open", path, "no such file or directory", e);
      } catch (AccessDeniedException e) {
        throw unreadable("open", path, "permission denied", e);
      } catch (IOException e) {
        throw unreadable("read", path, String.valueOf(e.getMessage()), e);
      }
    }

    private static ConfigSyntaxException unreadable(
        String action, String path, String reason, Exception cause) {
      return new ConfigSyntaxException(Position.none(), action + " " + path + ": " + reason, cause);
    }

    @Override
    public Optional<String> environment(String name) {
      return Optional.ofNullable(System.getenv(name));
    }
  }
}
