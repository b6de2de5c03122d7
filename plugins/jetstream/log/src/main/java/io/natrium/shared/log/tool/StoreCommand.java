package io.natrium.shared.log.tool;

import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.StoreRewrite;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.files.StoreShards;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.journal.ReadOnlyJournals;
import io.natrium.shared.log.journal.SkippingJournals;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.spi.plugin.OfflineCommand;
import io.natrium.spi.session.Message;
import io.natrium.spi.store.JournalProvider;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * {@code natrium store check|repair|accept-loss|stat|dump|backup}: looks at a store, mends it, or
 * copies it.
 */
public final class StoreCommand implements OfflineCommand {

  private static final int FAILED = 1;
  private static final int MISUSED = 2;
  private static final String SKIP_UNREADABLE = "skip-unreadable";
  private static final String DRY_RUN = "dry-run";
  private static final String USAGE =
      """
      usage: natrium store check DIRECTORY          read every record, name what is lost
             natrium store repair DIRECTORY         leave out what is damaged, and bring back what
                                                    is intact in quarantine
               --dry-run                            only say what repair would do
             natrium store accept-loss DIRECTORY    accept what is lost, also while the server runs
             natrium store stat DIRECTORY           show streams and segments
             natrium store dump DIRECTORY [STREAM]  show the messages
             natrium store backup DIRECTORY TARGET  copy a store, also one that a server uses
      DIRECTORY is the store_dir of the server, or a copy that backup made.
      Each command covers all shards of the store.
      A failed read ends a command. With --skip-unreadable, check and repair count the pages
      that the disk cannot read as lost instead.
      To see names and messages of an encrypted store, put its key into NATRIUM_STORE_KEY.
      """;

  /** Gives an exit status. */
  @FunctionalInterface
  private interface ShardCommand {
    int run(Path shard) throws IOException;
  }

  /** What the checks of shards have found together. */
  private static final class Totals {
    int shards;
    long messages;
    int streams;
    int damaged;
    int quarantined;
  }

  /** Brings back what is intact in a quarantine, which takes knowledge of streams. */
  public interface Salvage {
    /** Works on one shard of a store, which it reads through the given journals. */
    void run(Path store, Path shard, JournalProvider readOnly, boolean isDryRun) throws IOException;
  }

  private final Encryption key;
  private final Salvage salvage;

  /** Makes a command that leaves the quarantine alone. */
  public StoreCommand() {
    this(Encryption.ofEnvironment(), (store, shard, readOnly, isDryRun) -> {});
  }

  public StoreCommand(Encryption key, Salvage salvage) {
    this.key = key;
    this.salvage = salvage;
  }

  @Override
  public int run(List<String> given, PrintStream out, PrintStream err) {
    Arguments parsed = Arguments.parse(given, List.of(SKIP_UNREADABLE, DRY_RUN));
    List<String> arguments = parsed.operands();
    boolean skips = parsed.switches().contains(SKIP_UNREADABLE);
    boolean isDryRun = parsed.switches().contains(DRY_RUN);
    UnaryOperator<JournalProvider> access = skips ? SkippingJournals::new : journals -> journals;
    String verb = arguments.isEmpty() ? "" : arguments.get(0);
    int count = arguments.size() - 1;
    boolean isRight =
        switch (verb) {
          case "check", "repair" -> count == 1;
          case "stat", "accept-loss" -> count == 1 && !skips;
          case "dump" -> (count == 1 || count == 2) && !skips;
          case "backup" -> count == 2 && !skips;
          default -> false;
        };
    if (!isRight || (isDryRun && !verb.equals("repair"))) {
      err.print(USAGE);
      return MISUSED;
    }
    Path directory = storeIn(Path.of(arguments.get(1)));
    try {
      requireStore(directory);
      if (verb.equals("backup")) {
        return backup(directory, Path.of(arguments.get(2)), out, err);
      }
      FileOwnership ownership = new FileOwnership(directory.resolve("journal"));
      if (!verb.equals("repair") || isDryRun) { // a repair also mends what a killed one has left
        ownership.exempt(directory);
      }
      try (Closeable handOver = () -> handOver(ownership, directory, err)) {
        return switch (verb) {
          case "check" -> checkAll(directory, access, out);
          case "repair" ->
              each(directory, out, shard -> repair(directory, shard, access, isDryRun, out));
          case "accept-loss" -> accept(directory, out);
          case "stat" -> each(directory, out, shard -> stat(shard, out));
          default ->
              each(directory, out, shard -> dump(shard, count == 2 ? arguments.get(2) : "", out));
        };
      }
    } catch (IOException | UncheckedIOException e) {
      err.println("natrium store: " + FailureText.of(e));
      return FAILED;
    }
  }

  private static void handOver(FileOwnership ownership, Path store, PrintStream err)
      throws IOException {
    for (String problem : ownership.handOverAll(store)) {
      err.println(
          "natrium store: the server may be unable to use "
              + problem
              + "; give the store to the server's user with chown -R");
    }
  }

  private static void requireStore(Path directory) throws IOException {
    if (Files.isDirectory(directory.resolve("journal"))) {
      return;
    }
    for (Path at = directory.resolve("jetstream/natrium"); at != null; at = at.getParent()) {
      if (Files.isDirectory(at) && !Files.isExecutable(at)) {
        throw new AccessDeniedException(at.toString());
      }
    }
    throw new IOException(directory + " is no store");
  }

  /** The store of a server, by its {@code store_dir} or by the folder itself. */
  private static Path storeIn(Path directory) {
    Path below = directory.resolve("jetstream").resolve("natrium");
    return Files.isDirectory(below) ? below : directory;
  }

  /** Runs a command on each shard, under a heading if there are several; gives the worst status. */
  private static int each(Path store, PrintStream out, ShardCommand command) throws IOException {
    List<Path> shards = StoreShards.written(store);
    int status = 0;
    for (Path shard : shards) {
      if (shards.size() > 1) {
        out.println((shard.equals(store) ? "shard-0" : shard.getFileName()) + ":");
      }
      status = Math.max(status, command.run(shard));
    }
    return status;
  }

  private static int backup(Path directory, Path target, PrintStream out, PrintStream err)
      throws IOException {
    Consumer<String> warnings = warning -> err.println("natrium store: " + warning);
    int losses = new StoreBackup(directory, target).run(warnings);
    try {
      for (Path shard : StoreShards.written(directory)) {
        if (!shard.equals(directory)) {
          losses += new StoreBackup(shard, target.resolve(shard.getFileName())).run(warnings);
        }
      }
    } catch (IOException e) {
      try {
        StoreBackup.clear(target); // without a shard it would pass for a whole store
      } catch (IOException kept) {
        e.addSuppressed(kept);
      }
      throw e;
    }
    out.println(losses == 0 ? "copied" : "copied; records are lost in " + losses + " places");
    return losses == 0 ? 0 : FAILED;
  }

  private StoreInventory read(Path directory, UnaryOperator<JournalProvider> access)
      throws IOException {
    return new StoreInventory(
        directory, access.apply(new ReadOnlyJournals()), key, (stream, record) -> {});
  }

  private int checkAll(Path store, UnaryOperator<JournalProvider> access, PrintStream out)
      throws IOException {
    Totals all = new Totals();
    int status = each(store, out, shard -> check(shard, access, all, out));
    for (int lost : StoreShards.lost(store)) {
      out.println("LOST " + StoreShards.of(store, lost) + ", which had streams");
      status = FAILED;
    }
    if (all.shards > 1) {
      out.printf(
          "total: %d messages in %d streams, %d damaged segments%n",
          all.messages, all.streams, all.damaged);
    }
    return status;
  }

  private int check(
      Path directory, UnaryOperator<JournalProvider> access, Totals all, PrintStream out)
      throws IOException {
    try (StoreInventory store = read(directory, access)) {
      List<String> damaged = store.damaged();
      damaged.forEach(segment -> out.println("DAMAGED segment " + segment));
      printLosses(store, out);
      describe(store.report())
          .forEach(loss -> out.println("not accepted yet: the loss of " + loss));
      int quarantined = store.quarantine().files().size();
      if (quarantined > 0) {
        out.println(quarantined + " unused files may have messages that repair can bring back");
      }
      all.quarantined += quarantined;
      if (store.lacksKeys()) {
        throw new IOException(
            "The key of a stream is lost: bring the file KEYS back from a backup");
      }
      long messages = store.streams().values().stream().mapToLong(stream -> stream.messages).sum();
      out.printf(
          "%d messages in %d streams, %d damaged segments%n",
          messages, store.streams().size(), damaged.size());
      all.shards++;
      all.messages += messages;
      all.streams += store.streams().size();
      all.damaged += damaged.size();
      return damaged.size() + store.losses() == 0 ? 0 : FAILED;
    }
  }

  private static void printLosses(StoreInventory store, PrintStream out) {
    for (Map.Entry<Long, StoreInventory.Contents> each : store.streams().entrySet()) {
      StoreInventory.Contents stream = each.getValue();
      Object name = stream.name.isEmpty() ? each.getKey() : stream.name;
      stream.lost.forEach(
          (from, to) -> out.printf("LOST stream %s: sequences %d to %d%n", name, from, to));
    }
    if (store.losses() > 0) {
      out.println("LOST records in " + store.losses() + " places");
    }
  }

  private int repair(
      Path store,
      Path shard,
      UnaryOperator<JournalProvider> access,
      boolean isDryRun,
      PrintStream out)
      throws IOException {
    Totals found = new Totals();
    int status = check(shard, access, found, out);
    if (status == 0 && found.quarantined == 0) {
      out.println("nothing to repair");
      return 0;
    }
    if (status != 0 && isDryRun) {
      out.println(
          "would leave out what is damaged, and keep those files in "
              + shard.resolve("quarantine"));
    } else if (status != 0) {
      try (StoreFiles files =
          new StoreFiles(shard, access.apply(new FileJournals()), 1 << 20, Encryption.NONE)) {
        StoreRewrite.repair(files);
      }
      out.println(
          Files.exists(shard.resolve("quarantine"))
              ? "repaired; what was left of damaged segments is in " + shard.resolve("quarantine")
              : "repaired");
    } else if (!isDryRun) {
      try (StoreFiles files =
          new StoreFiles(shard, access.apply(new FileJournals()), 1 << 20, Encryption.NONE)) {
        StoreRewrite.setAside(files);
      }
    }
    if (found.quarantined > 0) {
      salvage.run(store, shard, access.apply(new ReadOnlyJournals()), isDryRun);
    }
    return isDryRun ? 0 : check(shard, access, new Totals(), out);
  }

  private static int accept(Path store, PrintStream out) throws IOException {
    boolean isAny = false;
    for (Path shard : StoreShards.written(store)) {
      LossReport report = new LossReport(shard);
      List<String> open = describe(report);
      if (!open.isEmpty()) {
        report.accept();
        open.forEach(loss -> out.println("accepted in " + shard + ": the loss of " + loss));
        isAny = true;
      }
      if (!report.damage().isEmpty()) {
        out.println("the next start reports what the repair of " + shard + " has left out");
      }
    }
    if (!isAny) {
      out.println("no loss waits to be accepted");
    }
    return 0;
  }

  private static List<String> describe(LossReport report) {
    List<String> open = report.problems();
    for (long number : report.streams()) {

      if (!report.openMessages(number).isEmpty()) {
        open.add(
            "sequences " + report.openMessages(number) + " of " + report.names().describe(number));
      }
    }
    return open;
  }

  private int stat(Path directory, PrintStream out) throws IOException {
    try (StoreInventory store = read(directory, journals -> journals)) {
      return stat(store, out);
    }
  }

  private static int stat(StoreInventory store, PrintStream out) {
    out.println("stream     messages        bytes      first       last  name");
    store
        .streams()
        .forEach(
            (number, stream) ->
                out.printf(
                    "%6d %12d %12d %10d %10d  %s%n",
                    number,
                    stream.messages,
                    stream.bytes,
                    stream.messages == 0 ? 0 : stream.first,
                    stream.last,
                    stream.name));
    out.println("segment                 bytes     in use");
    for (Segment segment : store.segments()) {

      out.printf("%-18s %10d %10d%n", segment, segment.size(), segment.live());
    }
    for (ChunkFile file : store.chunkFiles()) {
      out.printf("%-18s %10d %10d%n", file, file.size, file.size - file.garbage());
    }
    return 0;
  }

  private int dump(Path directory, String only, PrintStream out) throws IOException {
    StoreInventory.Visitor printer =
        (stream, record) -> {
          if (only.isEmpty()
              || only.equals(stream.name)
              || only.equals(Long.toString(record.stream()))) {
            out.println(record.type() + " " + record.stream() + details(record));
          }
        };
    try (StoreInventory store = new StoreInventory(directory, key, printer)) {
      printLosses(store, out);
      return store.losses() == 0 ? 0 : FAILED;
    }
  }

  private static String details(Record record) {
    if (record.type() != RecordType.MESSAGE) {
      return "";
    }
    Message message = record.message();
    String content =
        record.isEnveloped()
            ? "(encrypted)"
            : message.subject() + " " + printable(message.payload());
    return " " + record.sequence() + " " + Instant.ofEpochSecond(0, record.time()) + " " + content;
  }

  /** The payload in quotes, with everything that is no letter of ASCII as a number. */
  private static String printable(byte[] payload) {
    StringBuilder text = new StringBuilder(payload.length + 2).append('"');
    for (byte one : payload) {
      if (one >= ' ' && one < 127 && one != '"' && one != '\\') {
        text.append((char) one);
      } else {
        text.append(String.format("\\x%02x", one));
      }
    }
    return text.append('"').toString();
  }
}
