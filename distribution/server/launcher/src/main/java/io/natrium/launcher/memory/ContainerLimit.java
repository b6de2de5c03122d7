package io.natrium.launcher.memory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resident memory at which the process is killed. The heap may take half of it, but with many
 * plugins and reloads the JVM needs more than the other half leaves. Immutable.
 */
@NullMarked
final class ContainerLimit {

  private static final Logger LOG = LoggerFactory.getLogger(ContainerLimit.class);
  private static final Pattern RESIDENT = Pattern.compile("(?m)^VmRSS:\\s+(\\d+) kB$");

  /** What may be promoted before the next look, and compiled meanwhile. */
  private static final long MARGIN_MIB = 64;

  private final long mib;
  private final Path status;

  /** Makes one of the limit as the start script tells it, null for none. */
  ContainerLimit(@Nullable String mib, Path status) {
    this.mib = mib != null && mib.matches("\\d{1,15}") ? Long.parseLong(mib) : 0;
    this.status = status;
  }

  static ContainerLimit ofProcess() {
    return new ContainerLimit(System.getenv("NATRIUM_CONTAINER_MIB"), Path.of("/proc/self/status"));
  }

  /** Whether the process is close to its limit; false if that cannot be known. Reads a file. */
  boolean isNear() {
    if (mib == 0) {
      return false;
    }
    try {
      Matcher line = RESIDENT.matcher(Files.readString(status, StandardCharsets.ISO_8859_1));
      return line.find() && Long.parseLong(line.group(1)) >> 10 >= mib - MARGIN_MIB;
    } catch (IOException unknown) {
      LOG.trace("The resident memory is not known", unknown);
      return false;
    }
  }
}
