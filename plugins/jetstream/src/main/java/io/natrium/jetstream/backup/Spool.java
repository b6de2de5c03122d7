package io.natrium.jetstream.backup;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
 * Keeps what is read from a stream in a file, so that it can be read again. The file is encrypted
 * with a key that is never stored, since the store may be an encrypted one. Belongs to one thread.
 */
final class Spool implements AutoCloseable {

  private static final int BUFFER = 64 << 10;
  private static final int CHECK_BYTES = 4 << 20;

  private final FileChannel file;
  private final SecretKey key;
  private final Path folder;

  /** Makes a file that goes with the process at the latest. */
  Spool(Path folder) throws IOException {
    this.folder = folder;
    byte[] secret = new byte[32];
    new SecureRandom().nextBytes(secret);
    key = new SecretKeySpec(secret, "AES");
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
    long room = 0;
    long nextCheck = 0;
    Cipher cipher = cipher();
    OutputStream out = Channels.newOutputStream(file);
    byte[] buffer = new byte[BUFFER];
    for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
      if (file.position() >= nextCheck) { // others write to the disk meanwhile
        room = Math.min(most, (file.position() + folder.toFile().getUsableSpace()) / 2);
        nextCheck = file.position() + CHECK_BYTES;
      }
      if (file.position() + count > room) {
        throw new IOException("the backup is larger than the storage that is left for it");
      }
      out.write(cipher.update(buffer, 0, count));
    }
  }

  /** Reads from the beginning. The caller does not close the result. */
  InputStream read() throws IOException {
    InputStream stored = new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER);
    return new CipherInputStream(stored, cipher());
  }

  /** In counter mode, encryption and decryption are the same. */
  private Cipher cipher() throws IOException {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(new byte[16]));
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new IOException("this JVM has no AES", e);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
