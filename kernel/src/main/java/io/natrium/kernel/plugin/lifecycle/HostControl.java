package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.PluginHandle;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.shared.system.PluginControl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The plugin host as the SPI shows it. Thread: any. */
public record HostControl(PluginHost host, List<Path> directories, boolean watchesDirectories)
    implements PluginControl {

  @Override
  public List<Status> plugins() {
    return host.plugins().stream().map(HostControl::status).toList();
  }

  @Override
  public Optional<String> checksum(String id) {
    return host.checksum(id);
  }

  @Override
  public Optional<String> pluginIn(Path file) {
    return host.pluginIn(file);
  }

  @Override
  public Cost cost(String id) {
    return new Cost(host.dependents(id), host.hasConnections(id));
  }

  @Override
  public List<Refused> refused() {
    return host.refused().stream()
        .map(one -> new Refused(one.id(), one.source(), one.reason()))
        .toList();
  }

  @Override
  public void reviewIgnoredFiles() {
    host.reviewIgnoredFiles();
  }

  @Override
  public long uncollected() {
    return host.uncollected();
  }

  @Override
  public long refusedMessages() {
    return host.refusedMessages();
  }

  @Override
  public CompletableFuture<Result> load(Path jar) {
    return host.load(jar).thenApply(HostControl::result);
  }

  @Override
  public CompletableFuture<Result> unload(String id, Duration grace) {
    return host.unload(id, grace).thenApply(HostControl::result);
  }

  @Override
  public CompletableFuture<Result> reload(String id, Duration grace) {
    return host.reload(id, grace).thenApply(HostControl::result);
  }

  @Override
  public CompletableFuture<Result> replace(String id, Path jar, Duration grace) {
    return host.replace(id, jar, grace).thenApply(HostControl::result);
  }

  @Override
  public Map<String, Duration> absences() {
    return host.absences();
  }

  private static Result result(PluginResult result) {
    Outcome outcome = Outcome.valueOf(result.outcome().name());
    return new Result(result.id(), outcome, result.reason(), result.affected());
  }

  private static Status status(PluginHandle plugin) {
    return new Status(
        plugin.id(),
        plugin.version(),
        plugin.source(),
        plugin.state().name().toLowerCase(Locale.ROOT),
        plugin.state() == PluginState.FAILED,
        plugin.reason(),
        plugin.calls(),
        plugin.errors(),
        plugin.timeSpent(),
        plugin.p99(),
        plugin.longest(),
        plugin.loopHolds(),
        plugin.startedAt());
  }
}
