package io.natrium.kernel.intercept;

import io.natrium.spi.Registration;

/** A registration whose place can be kept. After {@link #close} messages pass. */
public interface InterceptorSlot extends Registration {

  /** The interceptor leaves and may return; until then nothing passes if it fails closed. */
  void leave();
}
