package io.natrium.jetstream.options;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.store.PrivateFiles;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Names the defaults of JetStream that are safer than nats-server's, in a test of a file. */
@NullMarked
final class SaferDefaults {

  private SaferDefaults() {}

  static void report(JetStreamOptions options, ConfigMap root, Problems problems) {
    Position at = root.find("jetstream").map(ConfigMap.Entry::keyPosition).orElse(Position.none());
    String storeDir =
        options.storeDir().isEmpty()
            ? ConfigFields.of(root, new Problems()).text("store_dir", "storedir").orElse("")
            : options.storeDir();
    Path store = Path.of(storeDir, "jetstream", "natrium");
    if (storeDir.isEmpty()) {
      problems.advice(
          at,
          "Safer than nats-server: without store_dir or -sd, the store is in the state directory, not in the temporary one. Set store_dir to choose its place");
    } else if (PrivateFiles.isOpen(store)) {
      problems.advice(
          at,
          "Safer default: the next start takes the rights of other users from the store "
              + store
              + ". To let a backup agent read it, give them to the agent's group");
    }
    if (options.cluster().isClustered()
        && root.block("jetstream").flatMap(it -> it.find("unclean_leader_election")).isEmpty()) {
      problems.advice(
          at,
          "Safer than nats-server: a stream that may lack acknowledged messages waits for its lost stores. Write jetstream { unclean_leader_election: true } to go on without them");
    }
  }
}
