package io.natrium.launcher.plugins;

import io.natrium.spi.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Stands for a server that is not asked, and so claims nothing about it. Stateless. */
final class UnaskedServer implements PluginChanges.Follower {

  @Override
  public void requireWatching(Path directory) {
    // The change may be meant for the next start.
  }

  @Override
  public Optional<List<JsonObject>> plugins() {
    return Optional.empty();
  }

  @Override
  public Optional<String> fileOf(String id) {
    return Optional.empty();
  }

  @Override
  public String awaitLoaded(String id, Path jar, String checksum) {
    return awaitState(id, List.of(jar));
  }

  @Override
  public String awaitUnloaded(String id, List<Path> jars) {
    return awaitState(id, jars);
  }

  @Override
  public String awaitState(String id, List<Path> jars) {
    return "false".equals(System.getProperty("natrium.plugins.watch"))
        ? "natrium.plugins.watch is false, so a running server changes nothing until its next start"
        : "no server was asked: a running one logs the result within seconds, and --monitor waits for it";
  }
}
