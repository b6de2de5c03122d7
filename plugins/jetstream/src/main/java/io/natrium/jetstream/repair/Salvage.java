package io.natrium.jetstream.repair;

import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.repair.StoredStream.Fate;
import io.natrium.jetstream.repair.StoredStream.Place;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.chunk.ChunkScanner;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.Insertions;
import io.natrium.shared.log.engine.StoreRewrite;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.files.StoreShards;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.shared.log.loss.Sequences;
import io.natrium.shared.log.tool.QuarantineReader;
import io.natrium.shared.log.tool.StoreCommand;
import io.natrium.shared.log.tool.StoreInventory;
import io.natrium.spi.session.Message;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of {@code natrium store repair} that deals with the quarantine of one shard. Blocks;
 * belongs to one thread.
 */
public final class Salvage {

  /** The streams of a shard by number. */
  private static final class Streams implements StoreInventory.Visitor {
    final Map<Long, StoredStream> all = new TreeMap<>();
    private Place place = Place.CHECKPOINT;

    StoredStream get(long number) {
      return all.computeIfAbsent(number, StoredStream::new);
    }

    @Override
    public void visit(StoreInventory.Contents contents, Record record) {
      if (!record.isEnveloped()) {
        get(record.stream()).take(record, place);
      }
    }

    @Override
    public void restored() {
      place = Place.RECENT;
    }
  }

  /** What was lost of a stream, and what has become of its messages in quarantine. */
  private record Outcome(
      Sequences reported, Sequences adopted, Sequences exported, Sequences purged, Sequences gone) {
    Outcome(Sequences reported) {
      this(reported, new Sequences(), new Sequences(), new Sequences(), new Sequences());
    }
  }

  private final Path shard;
  private final JournalProvider readOnly;
  private final PrintStream out;
  private final Encryption encryption;
  private final LossReport report;
  private final QuarantineReader quarantine;
  private final Streams streams = new Streams();
  private final PublishHeaders headers = new PublishHeaders();

  /** The last sequences of the streams that should be there. */
  private final Map<Long, Long> expected = new TreeMap<>();

  private final List<Record> revived = new ArrayList<>();
  private final Map<Long, Outcome> outcomes = new TreeMap<>();

  private Salvage(Path shard, JournalProvider readOnly, Encryption key, PrintStream out)
      throws IOException {
    this.shard = shard;
    this.readOnly = readOnly;
    this.out = out;
    try (StoreInventory store = new StoreInventory(shard, readOnly, key, streams)) {
      if (store.cipher().isPresent() && !key.isOn()) {
        throw new IOException(
            "To bring back what is in quarantine, put the store's key into NATRIUM_STORE_KEY");
      }
      encryption =
          store
              .cipher()
              .map(cipher -> new Encryption(key.key(), "", cipher))
              .orElse(Encryption.NONE);
      report = store.report();
      quarantine = store.quarantine();
    }
    expected.putAll(report.lostStreams());
    report.damage().forEach(damage -> expected.putAll(damage.lastSequences()));
  }

  /** The commands of the log, with a repair that includes the quarantine. */
  public static StoreCommand command(Encryption key, PrintStream out) {
    return new StoreCommand(
        key,
        (store, shard, readOnly, isDryRun) ->
            new Salvage(shard, readOnly, key, out).run(store, isDryRun));
  }

  private void run(Path store, boolean isDryRun) throws IOException {
    quarantine.read(record -> streams.get(record.stream()).take(record, Place.QUARANTINE));
    reviveLostStreams(store);
    if (isDryRun) {
      quarantine.read(this::decide);
      print("would be ");
      return;
    }
    try (StoreFiles files = new StoreFiles(shard, new FileJournals(), 1 << 20, encryption)) {
      Export export = new Export(files.quarantine().path());
      try (export) {
        StoreRewrite.insert(files, insertions -> insert(insertions, export));
      }
      revived.forEach(state -> report.repaired(state.stream(), new Sequences()));
      outcomes.forEach(
          (number, outcome) -> {
            if (!outcome.adopted().isEmpty() && !outcome.reported().isEmpty()) {
              report.repaired(number, outcome.adopted());
            }
          });
      report.save();
      files.quarantine().markExamined(quarantine.files());
      print("");
      export
          .path()
          .ifPresent(
              path ->
                  out.println(
                      export.count() + " exported messages are in " + path + ", not encrypted"));
    }
  }

  private void reviveLostStreams(Path store) throws IOException {
    List<StoredStream> lost =
        expected.keySet().stream().map(streams::get).filter(StoredStream::canBeRevived).toList();
    if (lost.isEmpty()) {
      return;
    }
    List<StoredStream> others = new ArrayList<>(streams.all.values());
    for (Path other : StoreShards.written(store)) {
      if (!other.equals(shard)) {
        Streams found = new Streams();
        new StoreInventory(other, readOnly, encryption, found).close();
        others.addAll(found.all.values());
      }
    }
    for (StoredStream stream : lost) {
      StreamState state = stream.known().orElseThrow();
      if (others.stream().anyMatch(other -> other.collidesWith(state))) {
        out.println(stream + " cannot come back: another stream has its name or subjects");
      } else {
        revived.add(stream.revive(expected.getOrDefault(stream.number, 0L)));
      }
    }
  }

  private void insert(Insertions insertions, Export export) throws IOException {
    revived.forEach(insertions::addStream);
    quarantine.read(
        record -> {
          Fate fate = decide(record);
          StoredStream stream = streams.get(record.stream());
          if (fate == Fate.EXPORTED || fate == Fate.PURGED) {
            export.add(stream, record);
          } else if (fate == Fate.ADOPTED && stream.isBehindCheckpoint(record)) {
            insertions.addLater(record);
          } else if (fate == Fate.ADOPTED) {
            insertions.addEarlier(record);
          }
        });
  }

  /** Decides on a record, and gives a message the number of its stream if it lacks that. */
  private Fate decide(Record record) {
    if (record.type() != RecordType.MESSAGE) {
      return Fate.GONE;
    }
    long sequence = record.sequence();
    long number = record.stream() == ChunkScanner.UNKNOWN_STREAM ? owner(record) : record.stream();
    record.set(RecordType.MESSAGE, number, sequence, record.time());
    StoredStream stream = streams.get(number);
    Outcome outcome = outcomes.computeIfAbsent(number, any -> new Outcome(report.messages(number)));
    boolean isNamed = number != ChunkScanner.UNKNOWN_STREAM;
    Fate fate =
        isNamed
            ? stream.fate(
                record,
                outcome.reported(),
                !report.hasOutlived(number) || expected.containsKey(number),
                report.purges())
            : Fate.EXPORTED;
    if (fate == Fate.EXPORTED && isNamed && outcome.exported().contains(sequence)
        || fate == Fate.PURGED && outcome.purged().contains(sequence)) {
      return Fate.PRESENT; // a segment and a chunk both have it
    }
    switch (fate) {
      case ADOPTED -> {
        stream.add(record);
        outcome.adopted().add(sequence, sequence);
      }
      case EXPORTED -> outcome.exported().add(sequence, sequence);
      case PURGED -> outcome.purged().add(sequence, sequence);
      case GONE -> outcome.gone().add(sequence, sequence);
      case PRESENT -> {}
    }
    return fate;
  }

  /**
   * The plain chunks of releases up to 0.5.0 name no stream. The subject has to fit exactly one.
   */
  private long owner(Record record) {
    Message message = record.message();
    boolean isSourced =
        message.headerLength() > 0 && headers.read(message).has(PublishHeader.STREAM_SOURCE);
    String subject = message.subject();
    List<StoredStream> fitting =
        streams.all.values().stream().filter(each -> each.mayOwn(subject, record.time())).toList();
    return fitting.size() == 1 && !isSourced ? fitting.get(0).number : ChunkScanner.UNKNOWN_STREAM;
  }

  private void print(String mood) {
    for (Path file : quarantine.incomplete()) {
      out.println("parts of " + file + " are damaged, or their key is gone");
    }
    for (Record state : revived) {
      out.println(
          streams.get(state.stream())
              + ": "
              + mood
              + "created again; check its configuration and consumers");
    }
    outcomes.forEach(
        (number, outcome) -> {
          print(number, mood + "adopted", outcome.adopted());
          print(
              number,
              mood + "exported, because they conflict or have no place",
              outcome.exported());
          print(number, mood + "exported, because they were purged since", outcome.purged());
          print(number, mood + "left out, because they were removed", outcome.gone());
        });
    if (outcomes.values().stream().anyMatch(outcome -> !outcome.adopted().isEmpty())) {
      out.println(
          "Messages that were deleted, purged or acknowledged before the damage may return with these, but no erased ones.");
      out.println("A consumer that has passed their sequences does not deliver them.");
    } else {
      out.println("nothing in quarantine can be adopted");
    }
  }

  private void print(long number, String what, Sequences sequences) {
    if (!sequences.isEmpty()) {
      out.printf(
          "%s: %d sequences %s: %s%n", streams.get(number), sequences.count(), what, sequences);
    }
  }
}
