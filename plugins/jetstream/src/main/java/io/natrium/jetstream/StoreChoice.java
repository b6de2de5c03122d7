package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.ServerIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the directory of a server without {@code store_dir}. Blocks. Thread: one at a time.
 *
 * @param application empty unless the store belongs to one
 * @param mayTakeOver whether earlier releases gave this server their default directory
 */
@NullMarked
record StoreChoice(
    StoreLocation location, JetStreamOptions options, String application, boolean mayTakeOver) {

  private static final Logger LOG = LoggerFactory.getLogger(StoreChoice.class);
  private static final String CHOSEN = "jetstream.default-store";
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /**
   * Claims the directory that the server had before a reload of the plugin, or its first one.
   *
   * @param port as configured, negative for a random one
   */
  DefaultStore claim(ServerIdentity server, int port, Handover handover) throws IOException {
    List<ByteBuffer> left = handover.exchange(CHOSEN, List.of());
    if (!left.isEmpty()) {
      handover.exchange(CHOSEN, left);
      Path root = Path.of(UTF_8.decode(left.get(0).duplicate()).toString());
      return DefaultStore.claim(root, left.get(1).get(0) == 1, PATIENCE);
    }
    DefaultStore store = first(server, port, StoreLocation.isInTest());
    byte[] isTemporary = {(byte) (store.isTemporary() ? 1 : 0)};
    handover.exchange(
        CHOSEN, List.of(UTF_8.encode(store.root().toString()), ByteBuffer.wrap(isTemporary)));
    return store;
  }

  DefaultStore first(ServerIdentity server, int port, boolean isTest) throws IOException {
    Optional<Path> volume = location.volume();
    if (isTest || port < 0 && application.isEmpty() && volume.isEmpty()) {
      LOG.warn(
          "The store of {} is temporary, and is deleted when the server stops; set store_dir to keep it",
          isTest ? "a test's server" : "a server on a random port");
      return DefaultStore.temporary(location.temporary());
    }
    try {
      return volume.isPresent() ? inVolume(volume.get()) : inStateDirectory(server, port);
    } catch (IOException e) {
      if (options.limits().max(Storage.FILE) != 0 || options.cluster().isClustered()) {
        throw e;
      }
      LOG.debug("A server without file streams does without a lasting store", e);
      return DefaultStore.temporary(location.temporary());
    }
  }

  private static DefaultStore inVolume(Path volume) throws IOException {
    DefaultStore store = DefaultStore.claim(volume, false, PATIENCE);
    FormerStores.reserve(volume);
    return store;
  }

  private DefaultStore inStateDirectory(ServerIdentity server, int port) throws IOException {
    String name = server.name().equals(server.id()) ? "" : server.name();
    Path root = location.state().resolve(StoreLocation.folder(application, name, port));
    DefaultStore store = DefaultStore.claim(root, false, PATIENCE);
    try {
      if (mayTakeOver && options.limits().max(Storage.FILE) != 0) {
        new FormerStores(root).takeOver(location.temporary(), options.cluster().isClustered());
      }
      store.nameNeighboursIfEmpty(location.temporary());
      return store;
    } catch (IOException | RuntimeException e) {
      store.release();
      throw e;
    }
  }
}
