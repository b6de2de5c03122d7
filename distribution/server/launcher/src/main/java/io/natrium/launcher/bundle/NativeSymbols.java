package io.natrium.launcher.bundle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Removes from a runtime's native libraries whatever the loader does not map: symbols and debug
 * information. Unlike objcopy, this needs no tool for the target's processor.
 */
final class NativeSymbols {

  /** The magic number, with the class of 64 bits and little-endian data. */
  private static final byte[] ELF64 = {0x7f, 'E', 'L', 'F', 2, 1};

  private static final int HEADER_BYTES = 64;
  private static final int E_PHOFF = 32;
  private static final int E_SHOFF = 40;
  private static final int E_PHENTSIZE = 54;
  private static final int E_PHNUM = 56;
  private static final int E_SHNUM = 60;
  private static final int E_SHSTRNDX = 62;
  private static final int P_OFFSET = 8;
  private static final int P_FILESZ = 32;

  private NativeSymbols() {}

  static void removeBelow(Path runtime) throws IOException {
    for (String name : FileTree.names(runtime)) {
      Path file = runtime.resolve(name);
      if (name.endsWith(".so") && Files.isRegularFile(file)) {
        remove(file);
      }
    }
  }

  /** Cuts the file behind its last segment. Any other kind of file stays as it is. */
  private static void remove(Path library) throws IOException {
    try (FileChannel file =
        FileChannel.open(library, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (file.size() < HEADER_BYTES) {
        return;
      }
      ByteBuffer header = read(file, 0, HEADER_BYTES);
      if (!header.slice(0, ELF64.length).equals(ByteBuffer.wrap(ELF64))) {
        return;
      }
      int size = Short.toUnsignedInt(header.getShort(E_PHENTSIZE));
      int count = Short.toUnsignedInt(header.getShort(E_PHNUM));
      long end = header.getLong(E_PHOFF) + (long) size * count;
      for (int i = 0; i < count; i++) {
        ByteBuffer segment = read(file, header.getLong(E_PHOFF) + (long) size * i, size);
        end = Math.max(end, segment.getLong(P_OFFSET) + segment.getLong(P_FILESZ));
      }
      header.putLong(E_SHOFF, 0).putShort(E_SHNUM, (short) 0).putShort(E_SHSTRNDX, (short) 0);
      file.write(header, 0);
      file.truncate(end);
    }
  }

  private static ByteBuffer read(FileChannel file, long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, position + bytes.position()) < 0) {
        throw new IOException("a native library of the JDK is cut short");
      }
    }
    return bytes.flip();
  }
}
