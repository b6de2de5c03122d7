package io.natrium.launcher.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Writes a directory in GNU tar's format. The same files give the same bytes. */
final class TarArchive {

  /** The time of all entries, 2000-01-01: also a device with a late clock sees it as past. */
  static final long SECONDS = 946_684_800;

  private static final int BLOCK = 512;
  private static final int NAME_LENGTH = 100;
  private static final int CHECKSUM_AT = 148;
  private static final int TYPE_AT = 156;
  private static final int MAGIC_AT = 257;
  private static final int BUFFER = 1 << 16;

  private TarArchive() {}

  /** Does what {@link #write} does, through gzip, and closes the stream. */
  static void writeCompressed(Path root, String prefix, OutputStream out) throws IOException {
    try (OutputStream gzip = new SmallestGzip(out)) {
      write(root, prefix, gzip);
    }
  }

  /** A bundle is packed once, and may be sent to many devices. */
  private static final class SmallestGzip extends GZIPOutputStream {
    SmallestGzip(OutputStream out) throws IOException {
      super(out, BUFFER);
      def.setLevel(Deflater.BEST_COMPRESSION);
    }
  }

  /**
   * Writes what is below a directory.
   *
   * @param prefix empty, or the name of a top directory with a slash
   */
  static void write(Path root, String prefix, OutputStream out) throws IOException {
    if (!prefix.isEmpty()) {
      header(out, prefix, '5', true, 0);
    }
    for (String name : FileTree.names(root)) {
      Path path = root.resolve(name);
      if (Files.isDirectory(path)) {
        header(out, prefix + name + "/", '5', true, 0);
      } else {
        header(out, prefix + name, '0', Files.isExecutable(path), Files.size(path));
        pad(out, Files.copy(path, out));
      }
    }
    out.write(new byte[2 * BLOCK]);
  }

  private static void header(
      OutputStream out, String name, char type, boolean executable, long size) throws IOException {
    byte[] text = (name + '\0').getBytes(UTF_8);
    if (text.length > NAME_LENGTH) {
      header(out, "././@LongLink", 'L', false, text.length);
      out.write(text);
      pad(out, text.length);
    }
    byte[] block = Arrays.copyOf(Arrays.copyOf(text, NAME_LENGTH), BLOCK);
    // Mode, owner, group, size, time, and blanks where the checksum will be.
    put(
        block,
        NAME_LENGTH,
        "0000%s\0%07o\0%07o\0%011o\0%011o\0%8s"
            .formatted(executable ? "755" : "644", 0, 0, size, SECONDS, ""));
    block[TYPE_AT] = (byte) type;
    put(block, MAGIC_AT, "ustar  ");
    int sum = 0;
    for (byte one : block) {
      sum += Byte.toUnsignedInt(one);
    }
    put(block, CHECKSUM_AT, "%06o\0".formatted(sum));
    out.write(block);
  }

  private static void put(byte[] block, int at, String text) {
    System.arraycopy(text.getBytes(UTF_8), 0, block, at, text.length());
  }

  private static void pad(OutputStream out, long size) throws IOException {
    out.write(new byte[Math.floorMod(-size, BLOCK)]);
  }
}
