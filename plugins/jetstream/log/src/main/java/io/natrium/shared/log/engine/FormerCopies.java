package io.natrium.shared.log.engine;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.OffsetSet;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.format.RecordScanner;
import io.natrium.shared.log.seal.Sealer;
import io.natrium.spi.store.Journal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Finds what is left in the files of a message that has moved to an archive, so that an erasure
 * reaches that too. Segments are searched by a worker, again and again until that succeeds.
 *
 * <p>A search is stored nowhere. Checkpoints wait for it instead, so that a start replays the
 * erasure and searches again. Owner: the log's thread.
 */
final class FormerCopies {

  private record MessageId(long stream, long sequence) {}

  /** The lowest released sequence of each stream, when a segment had so many released messages. */
  private record Summary(int released, Map<Long, Long> lowest) {}

  private final StoreFiles files;
  private final Segments segments;
  private final Chunks chunks;
  private final Sealer sealer;
  private final Map<Segment, Summary> summaries = new WeakHashMap<>();

  /** What each segment has yet to be searched for. */
  private final Map<Segment, Set<MessageId>> wanted = new LinkedHashMap<>();

  private final List<Erasure> found = new ArrayList<>();

  FormerCopies(StoreFiles files, Segments segments, Chunks chunks, Sealer sealer) {
    this.files = files;
    this.segments = segments;
    this.chunks = chunks;
    this.sealer = sealer;
  }

  /** Has the copies of a released message overwritten soon. Reads nothing. */
  void erase(long stream, long sequence) {
    for (ChunkFile file : chunks.files().values()) {
      if (mayHave(file, stream, sequence)) {
        chunks.erase(file);
      }
    }
    sealer.erasedCopies(stream, sequence);
    for (Segment segment : segments.order()) {
      if (mayHave(segment, stream, sequence)) {
        wanted
            .computeIfAbsent(segment, any -> new HashSet<>())
            .add(new MessageId(stream, sequence));
      }
    }
  }

  /** A file forgets its chunks without live messages, so any of those may have had it. */
  private static boolean mayHave(ChunkFile file, long stream, long sequence) {
    return file.hasForgottenChunks()
        || file.chunks.stream().anyMatch(chunk -> chunk.covers(stream, sequence));
  }

  private boolean mayHave(Segment segment, long stream, long sequence) {
    Summary known = summaries.get(segment);
    if (known == null || known.released() != segment.dead().size()) {
      return segment.dead().size() > 0;
    }
    return known.lowest().getOrDefault(stream, Long.MAX_VALUE) <= sequence;
  }

  boolean isSearching() {
    return !wanted.isEmpty();
  }

  boolean hasFound() {
    return !found.isEmpty();
  }

  /** Hands over the copies that were found, for a checkpoint to list. */
  List<Erasure> takeFound() {
    List<Erasure> all = List.copyOf(found);
    found.clear();
    return all;
  }

  /** Ends the search of a segment that is about to be deleted. */
  void dropped(Segment segment) {
    wanted.remove(segment);
  }

  /** The search of the next segment, which goes to the end so that its failure blocks no other. */
  Job nextSearch() {
    Segment segment = wanted.keySet().iterator().next();
    Set<MessageId> messages = Objects.requireNonNull(wanted.remove(segment));
    wanted.put(segment, messages);
    Search search = new Search(Set.copyOf(messages), segment.dead().copy());
    Journal.Segment source = new Journal.Segment(segment.number, segment.size());
    long last = segment.last();
    long secret = files.directory().secret();
    return new Job(
        () ->
            new RecordScanner(files.of(segment), source, 0, secret, search)
                .run(0, segment.before, last),
        () -> searched(segment, search));
  }

  private void searched(Segment segment, Search search) {
    Set<MessageId> left = wanted.get(segment);
    if (left == null) {
      return; // it was dropped meanwhile
    }
    search.offsets.forEach(offset -> found.add(new Erasure(segment, offset)));
    summaries.put(segment, new Summary(search.released.size(), search.lowest));
    left.removeAll(search.messages);
    if (left.isEmpty()) {
      wanted.remove(segment);
    }
  }

  /** Filled by a worker, and then read by the owner. */
  private static final class Search implements RecordScanner.Receiver {
    private final Set<MessageId> messages;
    private final OffsetSet released;
    private final Record record = new Record();
    private final List<Long> offsets = new ArrayList<>();
    private final Map<Long, Long> lowest = new HashMap<>();

    Search(Set<MessageId> messages, OffsetSet released) {
      this.messages = messages;
      this.released = released;
    }

    @Override
    public void record(long offset, byte[] bytes, int at, int length) {
      if (RecordFormat.isMessage(bytes, at) && released.contains(offset)) {
        RecordFormat.read(bytes, at, length, record);
        lowest.merge(record.stream(), record.sequence(), Math::min);
        if (messages.contains(new MessageId(record.stream(), record.sequence()))) {
          offsets.add(offset);
        }
      }
    }

    @Override
    public void lost() {
      // the scrub reports damage
    }
  }
}
