package io.natrium.jetstream.backup;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.CipherInputStream;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Keeps parts of a backup in a file, so that they can be read again. The file is encrypted with a
 * key that is never stored, since the store may be an encrypted one. Belongs to one thread.
 */
final class Spool implements AutoCloseable {

  private static final int BUFFER = 64 << 10;
  private static final int CHECK_BYTES = 4 << 20;
  private static final int BLOCK = 16;
  private static final String NO_AES = "this JVM has no AES";
  private static final String NO_ROOM = "the backup is larger than the storage that is left for it";

  private final FileChannel file;
  private final SecretKey key;
  private final Cipher cipher;
  private final Path folder;
  private long room;
  private long nextCheck;

  /** Makes a file that goes with the process at the latest. */
  Spool(Path folder) throws IOException {
    this.folder = folder;
    byte[] secret = new byte[32];
    new SecureRandom().nextBytes(secret);
    key = new SecretKeySpec(secret, "AES");
    try {
      cipher = Cipher.getInstance("AES/CTR/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IOException(NO_AES, e);
    }
    file =
        FileChannel.open(
            Files.createTempFile(folder, "restore", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /**
   * Reads a stream to its end.
   *
   * @throws IOException also if it has more than the most bytes, or than half of the free space
   */
  void fill(InputStream in, long most) throws IOException {
    byte[] buffer = new byte[BUFFER];
    for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
      if (file.position() + count > most) {
        throw new IOException(NO_ROOM);
      }
      append(buffer, count);
    }
  }

  /**
   * Adds bytes, and returns their offset.
   *
   * @throws IOException also if the file would take more than half of the free space
   */
  long append(byte[] bytes, int count) throws IOException {
    long offset = file.position();
    if (offset >= nextCheck) { // others write to the disk meanwhile
      room = (offset + folder.toFile().getUsableSpace()) / 2;
      nextCheck = offset + CHECK_BYTES;
    }
    if (offset + count > room) {
      throw new IOException(NO_ROOM);
    }
    Channels.newOutputStream(file).write(cipherAt(offset).update(bytes, 0, count));
    return offset;
  }

  /** Reads at least one byte from an offset on. */
  byte[] read(long offset, int count) throws IOException {
    ByteBuffer stored = ByteBuffer.allocate(count);
    while (stored.hasRemaining()) {
      if (file.read(stored, offset + stored.position()) < 0) {
        throw new EOFException("the temporary file of the backup ends too early");
      }
    }
    return cipherAt(offset).update(stored.array());
  }

  /** Reads from the beginning, as the last use. The caller does not close the result. */
  InputStream read() throws IOException {
    InputStream stored = new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER);
    return new CipherInputStream(stored, cipherAt(0));
  }

  /** In counter mode, encryption and decryption are the same. */
  private Cipher cipherAt(long offset) throws IOException {
    byte[] counter = ByteBuffer.allocate(BLOCK).putLong(Long.BYTES, offset / BLOCK).array();
    try {
      cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(counter));
    } catch (GeneralSecurityException e) {
      throw new IOException(NO_AES, e);
    }
    cipher.update(new byte[(int) (offset % BLOCK)]);
    return cipher;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
