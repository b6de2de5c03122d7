package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.FailureText;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.store.FileIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Remembers a failed fsync or lost files for as long as the server runs. A store that was opened
 * again would be empty, or find data in the page cache that the disk never got, and acknowledge
 * messages on top of it. Thread: any.
 */
record StoppedStore(Handover handover) {

  private static final String NAME = "jetstream.failed-fsync";
  private static final String DIRECTORIES = "jetstream.directories:";

  void remember(String failure) {
    handover.exchange(NAME, List.of(UTF_8.encode(failure)));
  }

  /** Notes the directories that the next start of the plugin has to find under a store_dir. */
  void expect(String storeDir, List<FileIdentity> directories) {
    FileIdentity.leave(handover, DIRECTORIES + storeDir, directories);
  }

  /** What has happened to those directories, if anything. Blocks. */
  Optional<String> loss(String storeDir) {
    try {
      for (FileIdentity directory : FileIdentity.left(handover, DIRECTORIES + storeDir)) {
        directory.require();
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(FailureText.of(e));
    }
  }

  /** Why the store has stopped, if it has. Call it while the store is closed. */
  Optional<String> failure() {
    List<ByteBuffer> left = handover.exchange(NAME, List.of());
    if (left.isEmpty()) {
      return Optional.empty();
    }
    handover.exchange(NAME, left);
    return Optional.of(UTF_8.decode(left.get(0).duplicate()).toString());
  }
}
