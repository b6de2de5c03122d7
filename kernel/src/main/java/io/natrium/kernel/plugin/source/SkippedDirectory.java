package io.natrium.kernel.plugin.source;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A plugins directory that is not loaded, so that each jar in it is refused. Immutable.
 *
 * @param reason the cause and its remedy
 */
@NullMarked
public record SkippedDirectory(Path path, String reason) implements PluginSource {
  @Override
  public Found discover() {
    return new Found(List.of(), List.of());
  }

  @Override
  public List<IgnoredPath> ignored() {
    return Files.isDirectory(path) ? List.of(new IgnoredPath(path, false, reason)) : List.of();
  }

  @Override
  public void close() {
    // it holds nothing
  }
}
