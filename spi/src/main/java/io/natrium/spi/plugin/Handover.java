package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Bytes that a plugin leaves in memory for its next start in the same server, as over a reload.
 * They are bytes so that no class of the plugin stays with them. They stay until they are replaced
 * or the server stops, also if the plugin is removed. A start that fails should leave again what it
 * has taken, for the build that comes back. Offered by the kernel as a service. Thread: any.
 */
@Stable
@DoNotImplement
public interface Handover {

  /**
   * Leaves buffers without copying them, and takes those that were left before.
   *
   * @param name begins with the id of the plugin; another format needs another name
   * @param buffers empty to leave nothing
   * @return empty if nothing was left
   */
  List<ByteBuffer> exchange(String name, List<ByteBuffer> buffers);
}
