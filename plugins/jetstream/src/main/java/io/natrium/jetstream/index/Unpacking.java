package io.natrium.jetstream.index;

import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkSubjects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Turns the stored index of a chunk into blocks, in slices. The chunk's messages cannot change
 * meanwhile, because a change finishes the unpacking first. Owner: the shard.
 */
@NullMarked
final class Unpacking {

  private final SealedChunk chunk;
  private final SubjectIndex subjects;
  private final ChunkSubjects named;
  private final ChunkIndex.Cursor at;

  /** The stream's numbers of the chunk's subjects, as far as they have occurred. */
  private final int[] numbers;

  private final List<Block> blocks = new ArrayList<>();
  private final OpenBlock entries = new OpenBlock();

  Unpacking(SealedChunk chunk, ChunkIndex stored, SubjectIndex subjects) {
    this.chunk = chunk;
    this.subjects = subjects;
    named = stored.subjects();
    at = stored.cursor();
    numbers = new int[named.size()];
    Arrays.fill(numbers, SubjectIndex.NONE);
  }

  /** Goes on; true once {@link #blocks} has all entries. */
  boolean advance(int maxEntries) {
    for (int left = maxEntries; left > 0; left--) {
      if (!at.next()) {
        entries.packInto(blocks);
        return true;
      }
      if (chunk.isLive(at.ordinal())) {
        addEntry();
      }
    }
    return false;
  }

  private void addEntry() {
    int id = at.subject();
    if (numbers[id] == SubjectIndex.NONE) {
      numbers[id] = subjects.find(named.text(), named.offset(id), named.length(id));
    }
    entries.add(
        at.sequence(),
        chunk.position(at.ordinal(), at.length()),
        numbers[id],
        (int) IndexPages.size(at.length(), 1, at.hasHeaders() ? 1 : 0),
        at.time() >>> MessageIndex.TIME_SHIFT);
    if (entries.isFull()) {
      entries.packInto(blocks);
    }
  }

  List<Block> blocks() {
    return blocks;
  }
}
