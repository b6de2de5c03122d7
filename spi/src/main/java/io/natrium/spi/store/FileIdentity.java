package io.natrium.spi.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import io.natrium.spi.plugin.Handover;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collection;
import java.util.List;

/**
 * Tells a file or directory from another that takes its name, such as a copy or a bare mount point.
 * A file system may reuse the identity of a deleted file that nobody has open. Where it has no
 * identities, as on Windows, only absence shows. Immutable; methods that look at the file block.
 *
 * <p>Compare identities only within one process, and do not store them: a restart of the machine
 * may change the keys. Stable since SPI 1.3.
 *
 * @param path where the file was found
 * @param key its device and inode, in no particular format
 * @since 1.2
 */
@Stable
public record FileIdentity(Path path, String key) {

  /** The identity of what a path leads to now. */
  public static FileIdentity of(Path path) throws IOException {
    return new FileIdentity(
        path, String.valueOf(Files.readAttributes(path, BasicFileAttributes.class).fileKey()));
  }

  /**
   * Whether the path still leads to this file.
   *
   * @throws IOException if the file system cannot tell
   */
  public boolean isInPlace() throws IOException {
    try {
      return key.equals(of(path).key);
    } catch (NoSuchFileException gone) {
      return false;
    } catch (IOException e) {
      for (Path above = path.getParent(); above != null; above = above.getParent()) {
        if (Files.isRegularFile(above)) {
          return false;
        }
      }
      throw e;
    }
  }

  /** Throws unless the path still leads to this file. */
  public void require() throws IOException {
    if (!isInPlace()) {
      throw new IOException(path + " was deleted, replaced or unmounted");
    }
  }

  /**
   * Leaves identities for the next start of a plugin in this server, in place of those under that
   * name.
   */
  public static void leave(Handover handover, String name, Collection<FileIdentity> files) {
    handover.exchange(
        name, files.stream().map(file -> UTF_8.encode(file.path + "\0" + file.key)).toList());
  }

  /**
   * The identities that were left under a name. They stay there. Only {@link #leave} may write to
   * that name.
   */
  public static List<FileIdentity> left(Handover handover, String name) {
    List<ByteBuffer> left = handover.exchange(name, List.of());
    handover.exchange(name, left);
    return left.stream()
        .map(bytes -> UTF_8.decode(bytes.duplicate()).toString().split("\0", 2))
        .map(parts -> new FileIdentity(Path.of(parts[0]), parts[1]))
        .toList();
  }
}
