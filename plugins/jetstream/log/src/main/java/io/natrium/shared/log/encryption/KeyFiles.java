package io.natrium.shared.log.encryption;

import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The two files with the data keys of a store. Both have the same slots, since a lost key takes a
 * whole stream. A slot is overwritten in place, so that a destroyed key leaves no copy. Every
 * method blocks. Thread: one at a time.
 *
 * @param directory of the store
 */
public record KeyFiles(Path directory) {

  /** Names of the files. */
  public static final List<String> NAMES = List.of("KEYS", "KEYS.copy");

  /** A slot that has a key in at least one file. */
  record Found(int place, byte[] bytes, boolean isInBoth) {}

  /** The ids of the keys. They can be read without the configured key. */
  public Set<Integer> ids() throws IOException {
    return read().stream().map(found -> KeySlot.id(found.bytes())).collect(Collectors.toSet());
  }

  List<Found> read() throws IOException {
    byte[] first = content(NAMES.get(0));
    byte[] second = content(NAMES.get(1));
    List<Found> found = new ArrayList<>();
    for (int place = 0; place < Math.max(first.length, second.length) / KeySlot.LENGTH; place++) {
      byte[] one = slot(first, place);
      byte[] other = slot(second, place);
      if (KeySlot.isIntact(one) || KeySlot.isIntact(other)) {
        found.add(new Found(place, KeySlot.isIntact(one) ? one : other, Arrays.equals(one, other)));
      }
    }
    return found;
  }

  private byte[] content(String name) throws IOException {
    Path file = directory.resolve(name);
    return Files.notExists(file) ? new byte[0] : Files.readAllBytes(file);
  }

  private static byte[] slot(byte[] content, int place) {
    int from = Math.min(content.length, place * KeySlot.LENGTH);
    return Arrays.copyOfRange(content, from, from + KeySlot.LENGTH);
  }

  /**
   * Writes slots by their places. The first file is on stable storage before the second changes.
   */
  void write(Map<Integer, byte[]> slots) throws IOException {
    for (String name : NAMES) {
      Path file = directory.resolve(name);
      try (FileChannel channel =
          PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        if (channel.size() == 0) {
          SegmentFiles.forceDirectory(directory);
        }
        for (Map.Entry<Integer, byte[]> slot : slots.entrySet()) {
          ByteBuffer bytes = ByteBuffer.wrap(slot.getValue());
          while (bytes.hasRemaining()) {
            channel.write(bytes, (long) slot.getKey() * KeySlot.LENGTH + bytes.position());
          }
        }
        channel.force(false);
      }
    }
  }
}
