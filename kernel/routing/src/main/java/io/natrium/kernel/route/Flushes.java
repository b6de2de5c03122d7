package io.natrium.kernel.route;

import io.natrium.kernel.outbound.OutboundBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The receivers that are asked to send when the batch ends. Owned like the fan-out. */
@NullMarked
final class Flushes {

  private final int most;
  private @Nullable OutboundBuffer[] touched = new OutboundBuffer[8];
  private int count;

  /** Makes one that asks early when so many wait. */
  Flushes(int most) {
    this.most = most;
  }

  void add(OutboundBuffer outbound) {
    if (count == most) {
      request();
    } else if (count == touched.length) {
      touched = Arrays.copyOf(touched, count * 2);
    }
    touched[count++] = outbound;
  }

  void request() {
    for (int i = 0; i < count; i++) {
      OutboundBuffer outbound = touched[i];
      touched[i] = null;
      if (outbound != null) {
        outbound.requestFlush();
      }
    }
    count = 0;
  }
}
