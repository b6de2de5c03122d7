package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.cold.Ledger;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.cold.Location;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.PortableKeys;
import io.natrium.spi.json.JsonOut;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * What a stream had in one archive at one moment: all that a restore needs beside the chunks.
 *
 * <pre>
 * "NRM", version, 1 if the body is encrypted, the body, CRC32C of all before it
 * </pre>
 *
 * @param created when the stream was created, in ns since 1970
 * @param config of the stream, as JSON
 * @param lastSequence of the stream, whether that message is archived or not
 * @param unused empty in a manifest of release 0.3.0
 */
public record Manifest(
    String account,
    long created,
    String config,
    long lastSequence,
    Lineage lineage,
    List<ChunkState> chunks,
    Location location,
    Unused unused) {

  private static final byte[] MAGIC = {'N', 'R', 'M', 1};
  private static final int BODY = MAGIC.length + 1;

  /**
   * The objects that the stream does not read.
   *
   * @param entries of its ledger
   * @param strays the names of chunks that its owner has found and does not know
   * @param deleted when the whole stream was deleted, in ns since 1970; 0 while it exists
   * @param due when the objects of the deleted stream may go
   */
  public record Unused(List<LedgerEntry> entries, List<String> strays, long deleted, long due) {

    private void write(Packed to) {
      LedgerEntry.write(entries, to);
      to.put(strays.size());
      strays.forEach(to::putText);
      to.put(deleted);
      to.put(due);
    }

    private static Unused read(Packed from) {
      List<LedgerEntry> entries = LedgerEntry.read(from);
      List<String> strays = new ArrayList<>();
      for (long left = from.get(); left > 0 && from.hasMore(); left--) {
        strays.add(from.getText());
      }
      return new Unused(entries, strays, from.get(), from.get());
    }
  }

  /** Takes a snapshot. On the thread of the stream. */
  static Manifest of(Stream stream, List<String> strays) {
    Catalog catalog = stream.messages().catalog();
    Location known = catalog.ledger().location();
    JsonOut config = new JsonOut();
    StreamConfigJson.write(stream.config(), config);
    return new Manifest(
        stream.account(),
        stream.created(),
        config.text(),
        stream.messages().lastSequence(),
        catalog.lineage(),
        catalog.chunks().stream().map(ArchivedChunk::state).toList(),
        new Location(catalog.archive(), known.id(), known.manifest()),
        new Unused(catalog.ledger().entries(), strays, 0, 0));
  }

  Manifest with(Lineage newLineage, Location newLocation, Unused newUnused) {
    return new Manifest(
        account, created, config, lastSequence, newLineage, chunks, newLocation, newUnused);
  }

  /** What a stream begins with that is restored from it with another lineage. */
  public Manifest restoredAs(Lineage other) {
    Set<String> needed =
        chunks.stream().map(chunk -> chunk.object().name()).collect(Collectors.toSet());
    List<LedgerEntry> others =
        unused.entries().stream().filter(entry -> !needed.contains(entry.name())).toList();
    return with(other, location.with(""), new Unused(Ledger.inherited(others), List.of(), 0, 0));
  }

  /**
   * Without the chunks, if their keys would be written in the clear. Their objects stay the
   * stream's.
   */
  Manifest safeFor(Encryption encryption) {
    if (encryption.isOn() || chunks.stream().allMatch(chunk -> chunk.object().key() == null)) {
      return this;
    }
    return new Manifest(
        account,
        created,
        config,
        lastSequence,
        lineage,
        List.of(),
        location,
        new Unused(owned(), unused.strays(), unused.deleted(), unused.due()));
  }

  /** That of the same stream once it is deleted. */
  public Manifest deletedAt(long time, Duration delay) {
    return with(
        lineage,
        location,
        new Unused(unused.entries(), unused.strays(), time, time + delay.toNanos()));
  }

  /** Whether it is the last manifest of a deleted stream. */
  public boolean isDeleted() {
    return unused.deleted() != 0;
  }

  /** All objects that are proven to be the stream's, as its ledger has them after its deletion. */
  public List<LedgerEntry> owned() {
    List<LedgerEntry> all = new ArrayList<>(unused.entries());
    chunks.forEach(chunk -> all.add(LedgerEntry.dropped(chunk.object(), chunk.hasErased())));
    return all;
  }

  /** The content of its object. It has the keys of the chunks, so it is encrypted if they are. */
  byte[] write(Encryption encryption) {
    Packed to = new Packed();
    to.putText(account);
    to.put(created);
    to.putText(config);
    to.put(lastSequence);
    lineage.write(to);
    to.put(chunks.size());
    chunks.forEach(chunk -> chunk.write(to));
    location.write(to);
    unused.write(to);
    byte[] body = encryption.isOn() ? PortableKeys.encrypt(to.toArray(), encryption) : to.toArray();
    ByteBuffer all = ByteBuffer.allocate(BODY + body.length + Integer.BYTES);
    all.put(MAGIC).put((byte) (encryption.isOn() ? 1 : 0)).put(body);
    return all.putInt(checksum(all.array())).array();
  }

  /**
   * Reads the content of an object.
   *
   * @throws IOException if it is damaged, of a newer release, or needs another key
   */
  public static Manifest read(byte[] all, Encryption encryption) throws IOException {
    int end = all.length - Integer.BYTES;
    if (end < BODY || ByteBuffer.wrap(all).getInt(end) != checksum(all)) {
      throw new IOException("it is damaged");
    } else if (!Arrays.equals(all, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      throw new IOException("a newer version of Natrium has written it");
    }
    byte[] stored = Arrays.copyOfRange(all, BODY, end);
    byte[] body = all[MAGIC.length] == 0 ? stored : PortableKeys.decrypt(stored, encryption);
    Packed from = new Packed(body, 0, body.length);
    return new Manifest(
        from.getText(),
        from.get(),
        from.getText(),
        from.get(),
        Lineage.read(from),
        chunks(from),
        Location.read(from),
        Unused.read(from));
  }

  private static List<ChunkState> chunks(Packed from) {
    List<ChunkState> chunks = new ArrayList<>();
    for (long left = from.get(); left > 0; left--) {
      chunks.add(ChunkState.read(from));
    }
    return chunks;
  }

  private static int checksum(byte[] all) {
    CRC32C crc = new CRC32C();
    crc.update(all, 0, all.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
