package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ServerLimits;
import io.natrium.spi.config.Problem;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import java.io.File;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disk that streams in files are on. Thread: any that may wait for a disk.
 *
 * @param folder of all that JetStream keeps
 */
public record StoreDisk(Path folder) implements HealthCheck {

  private static final Logger LOG = LoggerFactory.getLogger(StoreDisk.class);

  /** With less, publishes are about to be rejected. */
  private static final long LEAST_FREE = 64L << 20;

  private static final int MIB = 1 << 20;

  private record Space(long total, long free) {}

  /** Looks at the nearest folder that exists: that of the store comes with its first stream. */
  private Optional<Space> space() {
    return Stream.iterate(folder.toAbsolutePath().toFile(), Objects::nonNull, File::getParentFile)
        .filter(File::exists)
        .findFirst()
        .map(found -> new Space(found.getTotalSpace(), found.getUsableSpace()))
        .filter(space -> space.total() > 0);
  }

  /** Bytes that streams can still get on the disk. */
  public long room() {
    return space().map(space -> Math.max(0, space.free() - LEAST_FREE)).orElse(Long.MAX_VALUE / 2);
  }

  /** Says in the log what disk and memory allow. */
  void announce(ServerLimits limits) {
    LOG.info("  Max Memory:  {} MB", limits.maxMemory() / MIB);
    LOG.info("  Max Storage: {} MB", limits.maxStorage() / MIB);
    space().ifPresent(space -> LOG.info("  Disk:        {} MB free", space.free() / MIB));
    shortage().ifPresent(problem -> LOG.warn("JetStream is short of space: {}", problem.text()));
  }

  /** Writes the field {@code disk}, if the disk tells its size. */
  void describe(JsonOut out) {
    space()
        .ifPresent(
            space -> {
              out.name("disk").beginObject().name("total").value(space.total());
              out.name("free").value(space.free()).endObject();
            });
  }

  /** Only on request: workers can drain a full server only if it passes its probes. */
  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    return request.flag("disk") ? shortage() : Optional.empty();
  }

  private Optional<Problem> shortage() {
    return space()
        .filter(space -> space.free() < LEAST_FREE)
        .map(
            space ->
                new Problem("the disk of " + folder + " has " + space.free() / MIB + " MB left")
                    .remedy("free space or enlarge the disk; a full one rejects publishes"));
  }
}
