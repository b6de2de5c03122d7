package io.natrium.jetstream.migration;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.tool.Arguments;
import io.natrium.spi.plugin.OfflineCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/** {@code natrium import-store}: copies the streams of a nats-server. Stateless. */
public final class ImportCommand implements OfflineCommand {

  private static final int FAILED = 1;
  private static final int MISUSED = 2;
  private static final String USAGE =
      """
      usage: natrium import-store [--skip-damaged] DIRECTORY [TARGET]
      DIRECTORY is the store_dir of a nats-server that has stopped. Its files stay as they are.
      TARGET is the store_dir of Natrium, by default the same directory.
      To encrypt the new store, put its key into NATRIUM_STORE_KEY.
      """;

  /** Makes the command. */
  public ImportCommand() {}

  @Override
  public int run(List<String> arguments, PrintStream out, PrintStream err) {
    Arguments parsed = Arguments.parse(arguments, List.of("skip-damaged"));
    List<String> paths = parsed.operands();
    boolean skipsDamage = !parsed.switches().isEmpty();
    if (paths.isEmpty()
        || paths.size() > 2
        || paths.stream().anyMatch(path -> path.startsWith("-"))) {
      err.print(USAGE);
      return MISUSED;
    }
    try {
      Path from = Path.of(paths.get(0), "jetstream");
      Path target = Path.of(paths.get(paths.size() - 1), "jetstream", "natrium");
      long count =
          new StoreImport(from, skipsDamage, out::println)
              .copyTo(target, Encryption.ofEnvironment());
      out.println("imported " + count + " streams into " + target);
      return 0;
    } catch (IOException e) {
      err.println("natrium import-store: " + StoreImport.reason(e));
      return FAILED;
    }
  }
}
