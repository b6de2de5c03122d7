package io.natrium.jetstream.cold;

import io.natrium.shared.log.Packed;
import io.natrium.shared.log.chunk.Bytes;
import io.natrium.shared.log.chunk.Deletions;
import java.util.BitSet;

/**
 * An archived chunk at one moment, as records, checkpoints and manifests have it.
 *
 * @param released ordinals of the messages that are gone; nobody changes the set
 * @param hasErased whether one of them was erased, so that the object has to be replaced
 */
public record ChunkState(ChunkObject object, BitSet released, boolean hasErased) {
  /** Writes it. */
  public void write(Packed to) {
    object.write(to);
    to.put(Deletions.encode(released));
    to.putFlag(hasErased);
  }

  /** Reads what {@link #write} wrote. */
  public static ChunkState read(Packed from) {
    return new ChunkState(
        ChunkObject.read(from), Deletions.decode(new Bytes(from.getBlock(), 0)), from.getFlag());
  }

  /** Number of messages that are not gone. */
  public int live() {
    return object.descriptor().count() - released.cardinality();
  }
}
