package io.natrium.jetstream.migration;

import io.natrium.jetstream.encryption.Encryption;
import io.natrium.jetstream.store.NewStore;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.plugin.OfflineCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** {@code natrium import-store}: copies the streams of a nats-server. Used once, by one thread. */
public final class ImportCommand implements OfflineCommand {

  private static final int FAILED = 1;
  private static final int MISUSED = 2;
  private static final String SKIP = "--skip-damaged";
  private static final String USAGE =
      """
      usage: natrium import-store [--skip-damaged] DIRECTORY [TARGET]
      DIRECTORY is the store_dir of a nats-server that has stopped. Its files stay as they are.
      TARGET is the store_dir of Natrium, by default the same directory.
      To encrypt the new store, put its key into NATRIUM_STORE_KEY.
      """;

  private PrintStream out;
  private boolean skipsDamage;

  /** Makes the command. */
  public ImportCommand() {}

  @Override
  public int run(List<String> arguments, PrintStream output, PrintStream err) {
    out = output;
    List<String> paths = new ArrayList<>(arguments);
    skipsDamage = paths.remove(SKIP);
    if (paths.isEmpty()
        || paths.size() > 2
        || paths.stream().anyMatch(path -> path.startsWith("-"))) {
      err.print(USAGE);
      return MISUSED;
    }
    try {
      Path from = Path.of(paths.get(0), "jetstream");
      copy(streams(from), Path.of(paths.get(paths.size() - 1), "jetstream", "natrium"));
      return 0;
    } catch (IOException e) {
      err.println(
          "natrium import-store: " + (e instanceof FileSystemException ? e : e.getMessage()));
      return FAILED;
    }
  }

  /**
   * The folders of the streams that a nats-server has left, {@code ACCOUNT/streams/NAME}. Blocks.
   *
   * @param root the folder {@code jetstream} in a {@code store_dir}
   */
  public static List<Path> streams(Path root) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path account : folders(root)) {
      found.addAll(folders(account.resolve("streams")));
    }
    return found;
  }

  /** The folders in one. nats-server puts a dot before those that it is about to delete. */
  private static List<Path> folders(Path parent) throws IOException {
    if (!Files.isDirectory(parent)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(parent)) {
      return all.filter(Files::isDirectory)
          .filter(path -> !path.getFileName().toString().startsWith("."))
          .sorted()
          .toList();
    }
  }

  private void copy(List<Path> streams, Path target) throws IOException {
    if (streams.isEmpty()) {
      throw new IOException("no streams found; name the store_dir, which has the folder jetstream");
    }
    try (NewStore store = new NewStore(target, Encryption.ofEnvironment())) {
      long number = 0;
      for (Path folder : streams) {
        String account = folder.getParent().getParent().getFileName().toString();
        String name = account + " > " + folder.getFileName();
        try {
          StreamImport stream = new StreamImport(folder, what -> damaged(name, what));
          out.println(name + ": " + stream.run(store, ++number, account));
        } catch (IOException | JsonException e) {
          throw new IOException(
              "nothing is imported because of " + name + ": " + e.getMessage(), e);
        }
      }
      store.finish();
    }
    out.println("imported " + streams.size() + " streams into " + target);
  }

  private void damaged(String stream, String what) throws IOException {
    if (!skipsDamage) {
      throw new IOException(what + "; " + SKIP + " imports the rest");
    }
    out.println("DAMAGED " + stream + ": " + what);
  }
}
