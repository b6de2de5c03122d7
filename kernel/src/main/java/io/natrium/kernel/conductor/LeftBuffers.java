package io.natrium.kernel.conductor;

import io.natrium.spi.plugin.Handover;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** What plugins have left for their next start. Thread: any. */
final class LeftBuffers implements Handover {

  private final Map<String, List<ByteBuffer>> byName = new ConcurrentHashMap<>();

  @Override
  public List<ByteBuffer> exchange(String name, List<ByteBuffer> buffers) {
    return Objects.requireNonNullElse(byName.put(name, List.copyOf(buffers)), List.of());
  }
}
