package io.netty.buffer;

import jdk.jfr.FlightRecorder;

/**
 * Registers the flight recorder events of Netty's allocators. Netty's own class of this name adds a
 * listener to the recorder, which nobody else can remove and which keeps an unloaded plugin in
 * memory. Registering without a listener loads much of the recorder, so the user has to ask for it.
 */
final class JfrEventRegistration {

  private JfrEventRegistration() {}

  /** Each new allocator calls this, if the JDK has a recorder. */
  static void init() {
    if (Boolean.getBoolean("io.netty.jfr.enabled")) {
      FlightRecorder.register(AllocateChunkEvent.class);
      FlightRecorder.register(FreeChunkEvent.class);
      FlightRecorder.register(AllocateBufferEvent.class);
      FlightRecorder.register(FreeBufferEvent.class);
      FlightRecorder.register(ReallocateBufferEvent.class);
    }
  }
}
