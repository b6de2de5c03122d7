package io.natrium.jetstream.migration;

import io.natrium.jetstream.cold.Buckets;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.tool.StoreCommand;
import io.natrium.spi.plugin.OfflineCommand;
import io.natrium.spi.store.ArchiveOpener;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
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

/** {@code natrium store}: the commands of the log, and those that read an archive. */
@NullMarked
public final class StoreCommands implements OfflineCommand {
  private static final int FAILED = 1;
  private static final int MISUSED = 2;
  private static final int THREADS = 8;

  private static final String USAGE =
      """
      usage: natrium store archived OPTION=VALUE...           list the streams in an archive
             natrium store restore DIRECTORY [STREAM...] OPTION=VALUE...
                                                              rebuild them in a new store
      The options say where the archive is, as in the configuration: endpoint=URL bucket=NAME,
      or directory=PATH. STREAM is a name or an id that the list shows; by default all.
      For an encrypted archive, put the key of the server that wrote it into NATRIUM_STORE_KEY.
      """;

  /** Makes the command. */
  public StoreCommands() {}

  @Override
  public int run(List<String> arguments, PrintStream out, PrintStream err) {
    String verb = arguments.isEmpty() ? "" : arguments.get(0);
    if (!verb.equals("archived") && !verb.equals("restore")) {
      int status = new StoreCommand().run(arguments, out, err);
      if (status == MISUSED) {
        err.print(USAGE);
      }
      return status;
    }
    List<String> names = new ArrayList<>();
    Map<String, String> options = new LinkedHashMap<>();
    for (String argument : arguments.subList(1, arguments.size())) {
      if (argument.matches("(?s)[a-z_]+=.*")) {
        int at = argument.indexOf('=');
        options.put(argument.substring(0, at), argument.substring(at + 1));
      } else {
        names.add(argument);
      }
    }
    if (options.isEmpty() || names.isEmpty() == verb.equals("restore")) {
      err.print(USAGE);
      return MISUSED;
    }
    ScheduledExecutorService workers = Executors.newScheduledThreadPool(THREADS);
    try {
      ArchiveRestore restore =
          new ArchiveRestore(open(options, workers), workers, Encryption.ofEnvironment(), out);
      boolean isWhole =
          names.isEmpty()
              ? restore.list()
              : restore.run(Path.of(names.get(0)), names.subList(1, names.size()));
      return isWhole ? 0 : FAILED;
    } catch (IOException | CompletionException e) {
      err.println("natrium store: " + Buckets.describe(e));
      return FAILED;
    } finally {
      workers.shutdownNow();
    }
  }

  private static ArchiveStore open(Map<String, String> options, ScheduledExecutorService workers)
      throws IOException {
    for (ArchiveOpener opener :
        ServiceLoader.load(ArchiveOpener.class, StoreCommands.class.getClassLoader())) {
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
