package io.natrium.jetstream.cold;

import io.natrium.shared.log.Packed;
import io.natrium.shared.log.chunk.Bytes;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.encryption.PortableKeys;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A chunk as an object of an archive. Immutable.
 *
 * @param id unique in its stream; later uploads have higher ones
 * @param archive the name that its archive had at the upload
 * @param key a key of its own if it is encrypted
 * @param firstTime of its first message, in ns since 1970
 */
public record ChunkObject(
    long id, String archive, ChunkDescriptor descriptor, @Nullable DataKey key, long firstTime) {

  /** What the names of chunks begin with, behind the prefix of their stream. */
  public static final String NAME_START = "chunk-";

  private static final Pattern NAME =
      Pattern.compile(NAME_START + "(0[0-9]{19})-(0[0-9]{19})-([0-9a-f]{1,15})-[0-9a-f]{8}");

  /** The id in a name behind the prefix of a stream; 0 unless it is that of a chunk. */
  public static long idIn(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches() ? Long.parseLong(parts.group(3), 16) : 0;
  }

  /** Whether a name is that of a chunk whose range has one of some sequences. */
  static boolean overlaps(String name, long first, long last) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        && Long.parseUnsignedLong(parts.group(1)) <= last
        && first <= Long.parseUnsignedLong(parts.group(2));
  }

  /** Its name behind the prefix of its stream. */
  public String name() {
    return String.format(
        Locale.ROOT,
        "%s%020d-%020d-%x-%08x",
        NAME_START,
        descriptor.first(),
        descriptor.last(),
        id,
        descriptor.id());
  }

  /** Bytes behind its blocks. */
  public int footerLength() {
    return descriptor.length() - descriptor.blocksLength();
  }

  /** Makes a reader of its footer, which fails where that is damaged. */
  public ChunkReader reader(byte[] footer) {
    ChunkReader.Input input =
        (offset, into, length) -> {
          int at = offset - descriptor.blocksLength();
          if (at < 0 || at + length > footer.length) {
            throw new DamagedObjectException("the footer of " + name() + " is damaged");
          }
          System.arraycopy(footer, at, into, 0, length);
          return length;
        };
    return new ChunkReader(descriptor, input, key, new Frames());
  }

  /** Fetches its footer from an archive, and checks it. */
  public CompletableFuture<byte[]> fetchFooter(Buckets buckets, String from, String prefix) {
    return buckets
        .get(from, prefix + name(), descriptor.blocksLength(), footerLength())
        .thenCompose(footer -> buckets.work(() -> checked(footer)));
  }

  private byte[] checked(byte[] footer) throws IOException {
    ChunkReader reader = reader(footer);
    reader.table();
    reader.index(message -> false);
    return footer;
  }

  void write(Packed to) {
    to.put(id);
    to.putText(archive);
    Bytes described = new Bytes();
    descriptor.write(described);
    to.put(described.toArray());
    to.put(key == null ? new byte[0] : PortableKeys.write(key));
    to.put(firstTime);
  }

  static ChunkObject read(Packed from) {
    long id = from.get();
    String archive = from.getText();
    ChunkDescriptor descriptor = ChunkDescriptor.read(new Bytes(from.getBlock(), 0));
    byte[] key = from.getBlock();
    return new ChunkObject(
        id, archive, descriptor, key.length == 0 ? null : PortableKeys.read(key), from.get());
  }
}
