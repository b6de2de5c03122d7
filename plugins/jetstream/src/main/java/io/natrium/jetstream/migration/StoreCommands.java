package io.natrium.jetstream.migration;

import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.repair.Salvage;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.tool.Arguments;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.plugin.OfflineCommand;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.ArchiveOpener;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** {@code natrium store}: the commands of the log, and those of an archive. */
@NullMarked
public final class StoreCommands implements OfflineCommand {
  private static final int FAILED = 1;
  private static final int MISUSED = 2;
  private static final int THREADS = 20; // more than the requests in flight, for their timers
  private static final Map<String, List<String>> FLAGS =
      Map.of("archived", List.of(), "restore", List.of("take-over"), "prune", List.of("dry-run"));

  private static final String USAGE =
      """
      usage: natrium store archived OPTION=VALUE...           list the streams in an archive
             natrium store restore DIRECTORY [STREAM...] OPTION=VALUE...
                                                              rebuild them in a new store, as a copy
                 --take-over                                  and make that the owner of the objects
             natrium store prune OPTION=VALUE...              remove the objects without an owner
             natrium store prune ID... OPTION=VALUE...        mark streams of lost servers as deleted
                 --dry-run                                    only say what prune would do
      The options say where the archive is, as in the configuration: endpoint=URL bucket=NAME,
      or directory=PATH. STREAM is a name or an id that the list shows; by default all.
      For an encrypted archive, put the key of the server that wrote it into NATRIUM_STORE_KEY.
      """;

  /** Makes the command. */
  public StoreCommands() {}

  @Override
  public int run(List<String> arguments, PrintStream out, PrintStream err) {
    String verb = arguments.isEmpty() ? "" : arguments.get(0);
    if (!FLAGS.containsKey(verb)) {
      int status = Salvage.command(Encryption.ofEnvironment(), out).run(arguments, out, err);
      if (status == MISUSED) {
        err.print(USAGE);
      }
      return status;
    }
    List<String> names = new ArrayList<>();
    Arguments parsed = Arguments.parse(arguments.subList(1, arguments.size()), FLAGS.get(verb));
    List<String> flags = parsed.switches();
    Map<String, String> options = new LinkedHashMap<>();
    for (String argument : parsed.operands()) {
      if (argument.matches("(?s)[a-z_]+=.*")) {
        int at = argument.indexOf('=');
        options.put(argument.substring(0, at), argument.substring(at + 1));
      } else {
        names.add(argument);
      }
    }
    // The name of a stream may begin with dashes, but neither an id nor a likely directory does.
    boolean isMistyped = !names.isEmpty() && names.get(0).startsWith("--");
    if (options.isEmpty()
        || isMistyped
        || !verb.equals("prune") && names.isEmpty() == verb.equals("restore")) {
      err.print(USAGE);
      return MISUSED;
    }
    ScheduledExecutorService workers = Executors.newScheduledThreadPool(THREADS);
    try {
      Duration delay =
          verb.equals("prune") && !names.isEmpty()
              ? delay(options.remove("delete_after"))
              : Archive.DELETE_AFTER;
      ArchiveContents contents =
          new ArchiveContents(open(options, workers), workers, Encryption.ofEnvironment());
      if (contents.isEmpty() && verb.equals("archived")) {
        err.println(
            "natrium store: no stream has objects there; check bucket, prefix or directory");
      }
      boolean isWhole =
          switch (verb) {
            case "restore" ->
                new ArchiveRestore(contents, !flags.isEmpty(), out)
                    .run(Path.of(names.get(0)), names.subList(1, names.size()));
            case "prune" -> new ArchivePrune(contents, !flags.isEmpty(), out).run(names, delay);
            default -> contents.print(out);
          };
      return isWhole ? 0 : FAILED;
    } catch (IOException | CompletionException e) {
      err.println("natrium store: " + Buckets.describe(e));
      return FAILED;
    } finally {
      workers.shutdownNow();
    }
  }

  private static Duration delay(@Nullable String text) throws IOException {
    String rule = "delete_after is a duration of up to a year, such as 24h or 0s";
    try {
      Duration delay = text == null ? Archive.DELETE_AFTER : GoDuration.parse(text);
      if (delay.isNegative() || delay.toDays() > 365) {
        throw new IOException(rule);
      }
      return delay;
    } catch (IllegalArgumentException | ArithmeticException malformed) {
      throw new IOException(rule, malformed);
    }
  }

  private static ArchiveStore open(Map<String, String> options, ScheduledExecutorService workers)
      throws IOException {
    for (ArchiveOpener opener : ServiceLoader.load(ArchiveOpener.class)) {
      Optional<ArchiveStore> store = opener.open(options, workers);
      if (store.isPresent()) {
        return store.get();
      }
    }
    throw new IOException(
        "no plugin knows these options: give bucket or directory, and copy the plugin store-s3"
            + " from optional-plugins to plugins");
  }
}
