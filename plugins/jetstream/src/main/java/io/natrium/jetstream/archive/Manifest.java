package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.PortableKeys;
import io.natrium.spi.json.JsonOut;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
 */
public record Manifest(
    String account,
    long created,
    String config,
    long lastSequence,
    Lineage lineage,
    List<ChunkState> chunks) {

  private static final byte[] MAGIC = {'N', 'R', 'M', 1};
  private static final int BODY = MAGIC.length + 1;

  /** Takes a snapshot. On the thread of the stream. */
  static Manifest of(Stream stream, String archive) {
    Catalog catalog = stream.messages().catalog();
    JsonOut config = new JsonOut();
    StreamConfigJson.write(stream.config(), config);
    return new Manifest(
        stream.account(),
        stream.created(),
        config.text(),
        stream.messages().lastSequence(),
        catalog.lineage(),
        catalog.chunks().stream()
            .filter(chunk -> chunk.object().archive().equals(archive))
            .map(ArchivedChunk::state)
            .toList());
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
        from.getText(), from.get(), from.getText(), from.get(), Lineage.read(from), chunks(from));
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
