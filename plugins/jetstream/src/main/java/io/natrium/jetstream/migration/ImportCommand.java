package io.natrium.jetstream.migration;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.tool.NewStore;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.plugin.OfflineCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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
      copy(from, Path.of(paths.get(paths.size() - 1), "jetstream", "natrium"));
      return 0;
    } catch (IOException e) {
      err.println("natrium import-store: " + reason(e));
      return FAILED;
    }
  }

  /**
   * Whether a nats-server may have left streams. Blocks.
   *
   * @param root the folder {@code jetstream} in a {@code store_dir}
   */
  public static boolean findsStreams(Path root) throws IOException {
    try {
      return Files.isDirectory(root) && !StreamFolder.all(root).isEmpty();
    } catch (AccessDeniedException ofAnotherUser) {
      return true;
    }
  }

  private void copy(Path from, Path target) throws IOException {
    Map<Path, String> before = versions(from);
    if (before.isEmpty()) {
      throw new IOException("no streams found; name the store_dir, which has the folder jetstream");
    }
    long number = 0;
    try (NewStore store = new NewStore(target, Encryption.ofEnvironment())) {
      for (StreamFolder folder : StreamFolder.all(from)) {
        try {
          StreamImport stream = new StreamImport(folder, what -> damaged(folder, what));
          if (stream.readConfig()) {
            out.println(folder + ": " + stream.run(store, ++number));
          }
        } catch (IOException | JsonException e) {
          requireUnchanged(from, before); // half a record of a running server is no damage
          throw new IOException("nothing is imported because of " + folder + ": " + reason(e), e);
        }
      }
      requireUnchanged(from, before);
      store.finish();
    }
    out.println("imported " + number + " streams into " + target);
  }

  /** nats-server does not lock its store, so only its writes show that it runs. */
  private static void requireUnchanged(Path from, Map<Path, String> before) throws IOException {
    if (!versions(from).equals(before)) {
      throw new IOException("nothing is imported because the files change: stop nats-server first");
    }
  }

  private static Map<Path, String> versions(Path from) throws IOException {
    Map<Path, String> versions = new HashMap<>();
    for (StreamFolder folder : StreamFolder.all(from)) {
      for (Path file : folder.files().values()) {
        versions.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return versions;
  }

  private static String reason(Exception e) {
    if (e instanceof AccessDeniedException denied) {
      return "permission denied: " + denied.getFile();
    }
    return e instanceof FileSystemException ? e.toString() : e.getMessage();
  }

  private void damaged(StreamFolder stream, String what) throws IOException {
    if (!skipsDamage) {
      throw new IOException(what + "; " + SKIP + " imports the rest");
    }
    out.println("DAMAGED " + stream + ": " + what);
  }
}
