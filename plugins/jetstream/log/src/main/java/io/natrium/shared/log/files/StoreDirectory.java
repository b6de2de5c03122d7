package io.natrium.shared.log.files;

import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.StoreCipher;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.loss.LastSequences;
import io.natrium.spi.store.FileIdentity;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The directory of a store, locked against other processes and other servers in this one. It knows
 * the secret of the store, a random number in the header of each batch: a payload can contain
 * anything but that. In the lock file it notes which batch was the last on stable storage, so that
 * damage at the end of the journal can be told from what nobody was promised.
 */
public final class StoreDirectory implements AutoCloseable {

  private static final String LOCK = "LOCK";
  private static final String IDENTITY = "STORE";
  private static final int LENGTH = 24;
  private static final int MAX_NOTE = 16 << 20;

  private static final int IDENTITY_MAGIC = 0x53_524e; // "NRS"

  /** The version of everything in the store. 2 has envelopes and erasures, 3 has chunks. */
  private static final int VERSION = 3;

  /** A store has this version from its first record of an archive on. */
  private static final int WITH_ARCHIVES = 4;

  /** And this one from its first record of a ledger on. */
  private static final int WITH_LEDGERS = 5;

  /** And this one from its first checkpoint with an adopted segment on. */
  private static final int WITH_ADOPTED_SEGMENTS = 6;

  private static final int NOTE_MAGIC = 0x014c_524e; // "NRL", 1

  private final Path path;
  private final FileIdentity place;
  private final String claim;
  private final FileChannel lockFile;
  private long secret;
  private int version;

  /** The cipher of all records, counted from 1; 0 while some may be in the clear. */
  private int cipher;

  /**
   * Locks a directory, which is made if there is none.
   *
   * @throws IOException if it is in use or cannot be written
   */
  StoreDirectory(Path directory) throws IOException {
    create(directory);
    path = directory.toRealPath();
    place = FileIdentity.of(path);
    // To open and close a lock file a second time would give the lock of the process away. The
    // properties are the one thing that all class loaders share.
    claim = "natrium.store:" + path;
    if (System.getProperties().putIfAbsent(claim, "") != null) {
      throw new IOException("The store " + path + " is in use by this process");
    }
    FileChannel opened = null;
    try {
      opened =
          PrivateFiles.open(
              path.resolve(LOCK),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      FileLock lock = opened.tryLock();
      if (lock == null || !StoreOwner.isFree(StoreShards.storeOf(directory))) {
        throw new IOException("The store " + path + " is in use by another process");
      }
      secret = readSecret();
    } catch (IOException | RuntimeException e) {
      close(opened, e);
      System.getProperties().remove(claim);
      throw e;
    }
    lockFile = opened;
  }

  /** A shard gets the rights that the store gives its group. */
  public static Path create(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      PrivateFiles.createDirectories(parent);
      try {
        PrivateFiles.createDirectory(directory);
      } catch (FileAlreadyExistsException e) {
        if (!Files.isDirectory(directory)) { // else another shard has made it meanwhile
          throw e;
        }
      }
    }
    return directory;
  }

  private static void close(FileChannel channel, Exception cause) {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  public Path path() {
    return path;
  }

  /** A directory within this one, made if there is none. */
  public synchronized Path directory(String name) throws IOException {
    Path directory = path.resolve(name);
    if (!Files.isDirectory(directory)) {
      place.require();
      PrivateFiles.createDirectory(directory);
      SegmentFiles.forceDirectory(path);
    }
    return directory;
  }

  /** The secret, 0 if the store is new or its identity is lost. */
  public long secret() {
    return secret;
  }

  private long readSecret() throws IOException {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(path.resolve(IDENTITY));
    } catch (NoSuchFileException e) {
      return 0;
    }
    if (bytes.length < LENGTH || RecordFormat.getInt(bytes, LENGTH - 4) != checksum(bytes)) {
      return 0;
    }
    version = bytes[3] & 0xff;
    if (version > WITH_ADOPTED_SEGMENTS) {
      throw new IOException("A newer version of Natrium has written the store " + path);
    }
    cipher = RecordFormat.getInt(bytes, 4);
    return open(bytes, version << 24 | IDENTITY_MAGIC);
  }

  /** Whether the records are known to be stored as a configuration wants them. */
  public boolean suits(Encryption encryption) {
    return cipher == cipher(encryption);
  }

  /** Empty while some records may be in the clear. */
  public Optional<StoreCipher> cipher() {
    return cipher == 0 ? Optional.empty() : Optional.of(StoreCipher.values()[cipher - 1]);
  }

  private static int cipher(Encryption encryption) {
    return encryption.isOn() ? encryption.cipher().ordinal() + 1 : 0;
  }

  /** The last batch that was noted to be on stable storage, or 0. */
  public long noted() throws IOException {
    return open(readLockFile(0, LENGTH), NOTE_MAGIC);
  }

  private byte[] readLockFile(long from, int max) throws IOException {
    ByteBuffer note = ByteBuffer.allocate(max);
    while (note.hasRemaining() && lockFile.read(note, from + note.position()) > 0) {
      // until it is full or the file ends
    }
    return Arrays.copyOf(note.array(), note.position());
  }

  /** Notes the last batch on stable storage. The note itself is not fsynced. */
  public void note(long durable) throws IOException {
    lockFile.write(ByteBuffer.wrap(sealed(NOTE_MAGIC, 0, durable)), 0);
  }

  /** Notes the last sequences behind that, likewise. */
  public void note(LastSequences sequences) throws IOException {
    lockFile.write(ByteBuffer.wrap(sequences.bytes()), LENGTH);
  }

  /** The last sequences that were noted, if they are intact. */
  public Optional<LastSequences> lastSequences() throws IOException {
    return LastSequences.of(readLockFile(LENGTH, (int) Math.min(lockFile.size(), MAX_NOTE)));
  }

  /** A number between a magic one and a checksum. */
  private static byte[] sealed(int magic, int cipher, long number) {
    byte[] bytes = new byte[LENGTH];
    RecordFormat.putInt(bytes, 0, magic);
    RecordFormat.putInt(bytes, 4, cipher);
    RecordFormat.putLong(bytes, 8, number);
    RecordFormat.putInt(bytes, 20, checksum(bytes));
    return bytes;
  }

  /** The number, 0 if it is damaged. */
  private static long open(byte[] bytes, int magic) {
    return bytes.length == LENGTH
            && RecordFormat.getInt(bytes, 0) == magic
            && RecordFormat.getInt(bytes, 20) == checksum(bytes)
        ? RecordFormat.getLong(bytes, 8)
        : 0;
  }

  /** Draws a secret, for a new store. */
  public static long newSecret() {
    SecureRandom random = new SecureRandom();
    long drawn;
    do {
      drawn = random.nextLong();
    } while (drawn == 0);
    return drawn;
  }

  /** Writes the secret and this version, unless they are there. Comes before any record. */
  public void keepSecret(long newSecret) throws IOException {
    if (newSecret != secret || version < VERSION) {
      writeIdentity(newSecret, cipher, Math.max(version, VERSION));
    }
  }

  /** Raises the version, so that no release opens the store that does not know a type of record. */
  public void allow(RecordType type) throws IOException {
    int needed =
        switch (type) {
          case ARCHIVE -> WITH_ARCHIVES;
          case ARCHIVE_LEDGER -> WITH_LEDGERS;
          default -> 0;
        };
    raiseTo(needed);
  }

  /** Raises the version, so that no release opens the store that cannot read adopted segments. */
  public void allowAdoptedSegments() throws IOException {
    raiseTo(WITH_ADOPTED_SEGMENTS);
  }

  private void raiseTo(int needed) throws IOException {
    if (version < needed) {
      writeIdentity(secret, cipher, needed);
    }
  }

  /** Notes that all records are stored as a configuration wants them. */
  public void keep(Encryption encryption) throws IOException {
    if (!suits(encryption)) {
      writeIdentity(secret, cipher(encryption), Math.max(version, VERSION));
    }
  }

  private void writeIdentity(long newSecret, int newCipher, int newVersion) throws IOException {
    place.require();
    Path draft = path.resolve(IDENTITY + ".new");
    try (FileChannel channel =
        PrivateFiles.open(
            draft,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      channel.write(
          ByteBuffer.wrap(sealed(newVersion << 24 | IDENTITY_MAGIC, newCipher, newSecret)));
      channel.force(true);
    }
    Files.move(
        draft,
        path.resolve(IDENTITY),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    SegmentFiles.forceDirectory(path);
    secret = newSecret;
    cipher = newCipher;
    version = newVersion;
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, LENGTH - 4);
    return (int) crc.getValue();
  }

  @Override
  public void close() throws IOException {
    try {
      lockFile.close();
    } finally {
      System.getProperties().remove(claim);
    }
  }
}
