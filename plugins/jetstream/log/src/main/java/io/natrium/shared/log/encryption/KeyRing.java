package io.natrium.shared.log.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.store.FileIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The data keys of a store. Changes reach the files with {@link #save}. Owner: the thread of the
 * log.
 */
public final class KeyRing {

  private record Placed(DataKey key, int place) {}

  private final KeyFiles files;
  private final FileIdentity store;
  private final Encryption encryption;
  private final SecureRandom random;
  private final Map<Integer, Placed> byId = new HashMap<>();

  /** The key that encrypts the new records of each stream. */
  private final Map<Long, DataKey> current = new HashMap<>();

  private final BitSet taken = new BitSet();
  private final Map<Integer, byte[]> changed = new TreeMap<>();
  private final List<DataKey> unsaved = new ArrayList<>();
  private boolean isRotated;

  /**
   * Reads the keys of a store, if a key is configured. Blocks.
   *
   * @throws IOException if neither the configured key nor the previous one is that of the store
   */
  public KeyRing(Path directory, Encryption encryption) throws IOException {
    this.files = new KeyFiles(directory);
    store = FileIdentity.of(directory);
    this.encryption = encryption;
    random = encryption.isOn() ? new SecureRandom() : null; // it would slow the start
    if (encryption.isOn()) {
      for (KeyFiles.Found found : files.read()) {
        take(found);
      }
    }
  }

  /** Without a UTF-8 locale, Java reads a key from the environment as ASCII. */
  private static Optional<DataKey> unwrapMisread(KeyFiles.Found found, String key) {
    String misread = new String(key.getBytes(UTF_8), US_ASCII);
    return misread.equals(key) ? Optional.empty() : KeySlot.unwrap(found.bytes(), misread);
  }

  private void take(KeyFiles.Found found) throws IOException {
    Optional<DataKey> present = KeySlot.unwrap(found.bytes(), encryption.key());
    Optional<DataKey> key =
        present
            .or(() -> KeySlot.unwrap(found.bytes(), encryption.previousKey()))
            .or(() -> unwrapMisread(found, encryption.key()))
            .or(() -> unwrapMisread(found, encryption.previousKey()));
    if (key.isEmpty()) {
      throw new IOException(
          "The store "
              + files.directory()
              + " is encrypted with another key: name that one as key or prev_key of jetstream");
    }
    isRotated |= present.isEmpty();
    put(key.get(), found.place());
    if (present.isEmpty() || !found.isInBoth()) {
      changed.put(found.place(), KeySlot.wrap(key.get(), encryption.key(), random));
    }
  }

  private void put(DataKey key, int place) {
    byId.put(key.id(), new Placed(key, place));
    taken.set(place);
    if (key.cipher() == encryption.cipher()) {
      current.put(key.stream(), key);
    }
  }

  /** Whether new records are encrypted. */
  public boolean isOn() {
    return encryption.isOn();
  }

  /** Whether the previous key was needed. After {@link #save} it is not needed any more. */
  public boolean isRotated() {
    return isRotated;
  }

  /** The key for a new record of a stream. The record must not be written before {@link #save}. */
  public DataKey of(long stream) {
    DataKey key = current.get(stream);
    return key == null ? create(stream) : key;
  }

  private DataKey create(long stream) {
    byte[] secret = new byte[KeySlot.KEY];
    random.nextBytes(secret);
    int id = random.nextInt();
    while (byId.containsKey(id)) {
      id = random.nextInt();
    }
    DataKey key = new DataKey(id, stream, encryption.cipher(), encryption.cipher().key(secret));
    int place = taken.nextClearBit(0);
    put(key, place);
    changed.put(place, KeySlot.wrap(key, encryption.key(), random));
    unsaved.add(key);
    return key;
  }

  /** The key with an id, null if there is none. */
  public DataKey find(int id) {
    Placed placed = byId.get(id);
    return placed == null ? null : placed.key();
  }

  /** The keys by id as they are now, for another thread. */
  public Map<Integer, DataKey> snapshot() {
    Map<Integer, DataKey> all = new HashMap<>();
    byId.forEach((id, placed) -> all.put(id, placed.key()));
    return all;
  }

  /** Takes some keys out of use for new records, and returns them. They still decrypt. */
  public List<DataKey> retire(Predicate<DataKey> chosen) {
    current.values().removeIf(chosen);
    return byId.values().stream().map(Placed::key).filter(chosen).toList();
  }

  /** Destroys keys. Nobody can read what they have encrypted after {@link #save}. */
  public void destroy(List<DataKey> keys) {
    for (DataKey key : keys) {
      Placed placed = byId.remove(key.id());
      if (placed != null) {
        current.remove(key.stream(), key);
        taken.clear(placed.place());
        changed.put(placed.place(), new byte[KeySlot.LENGTH]);
      }
    }
  }

  /** Puts the changes on stable storage. Blocks if there are any. */
  public void save() throws IOException {
    if (!changed.isEmpty()) {
      store.require(); // or it would overwrite the keys of another store
      files.write(changed);
      changed.clear();
      unsaved.clear();
    }
  }

  /** Forgets new keys whose records were rejected, so that they hold nothing up on a full disk. */
  public void forgetUnsaved() {
    destroy(unsaved);
    unsaved.clear();
    changed.clear(); // the next start destroys what this leaves in the files
  }
}
