package io.natrium.jetstream.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.blocks.FileTarget;
import io.natrium.jetstream.blocks.PartLimit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tar archives of regular files, with the long names of POSIX.1-2001 (pax). */
final class Tar {

  private static final int BLOCK = 512;
  private static final int NAME_LENGTH = 100;
  private static final int MODE_AT = 100;
  private static final int SIZE_AT = 124;
  private static final int MTIME_AT = 136;
  private static final int CHECKSUM_AT = 148;
  private static final int TYPE_AT = 156;
  private static final int MAGIC_AT = 257;
  private static final int PREFIX_AT = 345;
  private static final int PREFIX_LENGTH = 155;
  private static final int LONGEST_EXTENSION = 1 << 16;
  private static final char FILE = '0';
  private static final char EXTENSION = 'x';
  private static final Pattern PATH =
      Pattern.compile("^\\d+ path=(.*)$", Pattern.MULTILINE | Pattern.UNIX_LINES);

  private Tar() {}

  /** Reads an archive up to its end; returns the date of its last file in ns since 1970, or 0. */
  static long read(InputStream in, PartLimit limit, FileTarget target) throws IOException {
    String longName = "";
    long seconds = 0;
    for (byte[] head = ArchiveEntry.bytes(in, BLOCK);
        head[0] != 0;
        head = ArchiveEntry.bytes(in, BLOCK)) {
      String size = text(head, SIZE_AT, 12).strip();
      if (!text(head, MAGIC_AT, 5).equals("ustar") || !size.matches("[0-7]+")) {
        throw new IOException("this is no backup of a stream, or it is damaged");
      }
      byte[] content = ArchiveEntry.bytes(in, limit.check(Long.parseLong(size, 8)));
      ArchiveEntry.bytes(in, padding(content));
      if (head[TYPE_AT] == EXTENSION && content.length <= LONGEST_EXTENSION) {
        Matcher path = PATH.matcher(new String(content, UTF_8));
        longName = path.find() ? path.group(1) : "";
      } else {
        if (head[TYPE_AT] == FILE) {
          String mtime = text(head, MTIME_AT, 12).strip();
          seconds = mtime.matches("[0-7]{1,11}") ? Long.parseLong(mtime, 8) : 0;
          target.file(longName.isEmpty() ? name(head) : longName, content);
        }
        longName = "";
      }
    }
    return TimeUnit.SECONDS.toNanos(seconds);
  }

  private static String name(byte[] head) {
    String prefix = text(head, PREFIX_AT, PREFIX_LENGTH);
    return (prefix.isEmpty() ? "" : prefix + '/') + text(head, 0, NAME_LENGTH);
  }

  private static String text(byte[] head, int at, int most) {
    int length = 0;
    while (length < most && head[at + length] != 0) {
      length++;
    }
    return new String(head, at, length, UTF_8);
  }

  private static int padding(byte[] content) {
    return Math.floorMod(-content.length, BLOCK);
  }

  /** Writes a file with a date in ns since 1970. */
  static void write(OutputStream out, String name, long date, byte[] content) throws IOException {
    boolean isLong = name.getBytes(UTF_8).length > NAME_LENGTH;
    if (isLong) {
      String line = " path=" + name + '\n';
      int rest = line.getBytes(UTF_8).length;
      int length =
          rest
              + Integer.toString(rest + Integer.toString(rest).length())
                  .length(); // with its own digits
      entry(out, "name", EXTENSION, date, (length + line).getBytes(UTF_8));
    }
    entry(out, isLong ? "file" : name, FILE, date, content);
  }

  private static void entry(OutputStream out, String name, char type, long date, byte[] content)
      throws IOException {
    ByteBuffer head = ByteBuffer.allocate(BLOCK).put(name.getBytes(UTF_8));
    head.put(MODE_AT, "0000600".getBytes(UTF_8));
    head.put(SIZE_AT, "%011o".formatted(content.length).getBytes(UTF_8));
    head.put(MTIME_AT, "%011o".formatted(TimeUnit.NANOSECONDS.toSeconds(date)).getBytes(UTF_8));
    head.put(CHECKSUM_AT, " ".repeat(8).getBytes(UTF_8)).put(TYPE_AT, (byte) type);
    head.put(MAGIC_AT, ("ustar\0" + "00").getBytes(UTF_8));
    int sum = 0;
    for (byte each : head.array()) {
      sum += each & 0xff;
    }
    out.write(head.put(CHECKSUM_AT, "%06o\0".formatted(sum).getBytes(UTF_8)).array());
    out.write(content);
    out.write(new byte[padding(content)]);
  }

  /** Writes the end of an archive. */
  static void end(OutputStream out) throws IOException {
    out.write(new byte[2 * BLOCK]);
  }
}
