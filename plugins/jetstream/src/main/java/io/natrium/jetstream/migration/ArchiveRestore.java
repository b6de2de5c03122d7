package io.natrium.jetstream.migration;

import io.natrium.jetstream.archive.Manifest;
import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.cold.DamagedObjectException;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.migration.ArchiveContents.Found;
import io.natrium.jetstream.stream.NewStream;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.tool.NewStore;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Rebuilds streams from an archive alone. It reads manifests and footers; the messages stay where
 * they are. Only a takeover writes to the archive. Blocks; belongs to one thread.
 */
@NullMarked
final class ArchiveRestore {
  private static final int FOOTERS_AT_ONCE = 16;

  private final ArchiveContents contents;
  private final boolean takesOver;
  private final PrintStream out;
  private boolean isWhole = true;

  ArchiveRestore(ArchiveContents contents, boolean takesOver, PrintStream out) {
    this.contents = contents;
    this.takesOver = takesOver;
    this.out = out;
  }

  /**
   * Writes a new store.
   *
   * @param wanted names or ids of streams, none for all
   * @return false if chunks are missing or damaged, and are left out, or if a takeover has failed
   */
  boolean run(Path storeDir, List<String> wanted) throws IOException {
    List<Found> chosen = choose(wanted);
    Map<String, Manifest> restored = new LinkedHashMap<>();
    Path target = storeDir.resolve("jetstream").resolve("natrium");
    try (NewStore store = new NewStore(target, contents.encryption)) {
      long number = 0;
      for (Found stream : chosen) {
        Manifest last = stream.manifest();
        Manifest first =
            takesOver ? contents.takingOver(stream) : last.restoredAs(last.lineage().disowned());
        restored.put(stream.title(), first);
        out.println(stream.title() + ": " + restore(stream, first, store, ++number) + " messages");
      }
      store.finish();
    }
    if (wanted.isEmpty()) {
      contents.streams(true).stream()
          .filter(stream -> !chosen.contains(stream))
          .forEach(
              stream ->
                  out.println(
                      "left out the deleted stream "
                          + stream.title()
                          + " with the id "
                          + stream.id()));
    }
    if (takesOver) {
      restored.forEach(this::takeOver);
    } else {
      out.println(
          "the streams are copies, which only read the archive until $JS.API.STREAM.ARCHIVE.TAKEOVER.<stream>");
    }
    out.println("restored " + chosen.size() + " streams into " + target);
    return isWhole;
  }

  /** It follows the restore, so one that fails costs the present owner nothing. */
  private void takeOver(String title, Manifest first) {
    String problem;
    try {
      problem = contents.publish(first) ? "" : "another copy has just taken it over";
    } catch (CompletionException e) {
      problem = Buckets.describe(e);
    }
    isWhole &= problem.isEmpty();
    out.println(
        problem.isEmpty() ? "took over " + title : "NOT TAKEN OVER " + title + ": " + problem);
  }

  /** The streams that pass a test; deleted ones only if no other does. */
  private List<Found> find(Predicate<Found> test) {
    List<Found> existing = contents.streams(false).stream().filter(test).toList();
    return existing.isEmpty() ? contents.streams(true).stream().filter(test).toList() : existing;
  }

  private List<Found> choose(List<String> wanted) throws IOException {
    List<Found> all = find(any -> true);
    List<String> unreadable = contents.unreadable();
    List<Found> chosen = wanted.isEmpty() ? all : new ArrayList<>();
    String reason = unreadable.isEmpty() ? "" : "; cannot read " + unreadable.get(0);
    for (String name : wanted) {
      List<Found> meant = find(it -> it.id().equals(name) || it.config().name().equals(name));
      if (meant.isEmpty()) {
        throw new IOException("the archive has no stream " + name + reason);
      }
      meant.stream().filter(it -> !chosen.contains(it)).forEach(chosen::add);
    }
    if (wanted.isEmpty() && (all.isEmpty() || !unreadable.isEmpty())) {
      throw new IOException(
          (all.isEmpty() ? "found no stream" : "name the streams to restore") + reason);
    }
    Set<String> titles = new HashSet<>();
    for (Found stream : chosen) {
      if (!titles.add(stream.title())) {
        throw new IOException(
            "several streams were called " + stream.title() + "; choose one by its id");
      }
    }
    return chosen;
  }

  private long restore(Found found, Manifest manifest, NewStore store, long number)
      throws IOException {
    StreamConfig config = found.config().toBuilder().numReplicas(1).build();
    // The first start would take a stream without subjects for half a restore, and delete it.
    if (config.isRestoring()) {
      config = config.toBuilder().subjects(List.of(config.name())).build();
    }
    // The chunks may be older than an update that has raised first_seq.
    StreamConfig fromStart = config.toBuilder().firstSeq(0).build();
    NewStream stream =
        new NewStream(store, number, manifest.account(), manifest.created(), fromStart);
    stream.archive(manifest.lineage(), manifest.location(), manifest.unused().entries());
    List<ChunkState> chunks = manifest.chunks();
    ArrayDeque<CompletableFuture<byte[]>> footers = new ArrayDeque<>();
    for (int at = 0; at < chunks.size(); at++) {
      while (footers.size() < FOOTERS_AT_ONCE && at + footers.size() < chunks.size()) {
        ChunkObject next = chunks.get(at + footers.size()).object();
        footers.add(
            next.fetchFooter(
                contents.buckets, ArchiveContents.ARCHIVE, manifest.lineage().prefix()));
      }
      try {
        stream.chunk(manifest.lineage().prefix(), chunks.get(at), footers.remove().join());
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof DamagedObjectException)) {
          throw e;
        }
        isWhole = false;
        ChunkDescriptor lost = chunks.get(at).object().descriptor();
        out.printf(
            "LOST stream %s: sequences %d to %d: %s%n",
            found.title(), lost.first(), lost.last(), Buckets.describe(e));
      }
    }
    if (config.mirror().isEmpty()) { // a mirror copies the rest from its origin again
      stream.skipTo(manifest.lastSequence());
    }
    if (!config.equals(fromStart)) {
      stream.configure(config);
    }
    return stream.count();
  }
}
