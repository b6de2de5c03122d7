package io.natrium.tcp.netty;

import io.natrium.spi.plugin.ServerPlugin;
import io.netty.util.internal.PlatformDependent;

/**
 * The flight recorder events of Netty's allocators. To register them, Netty adds a listener to the
 * recorder, which the JDK keeps until a recording starts. That listener would keep an unloaded
 * plugin in memory, and nobody else can remove it.
 */
public final class AllocatorEvents {

  private static final String PROPERTY = "io.netty.jfr.enabled";

  private AllocatorEvents() {}

  /**
   * Turns the events off in a Netty that belongs to this plugin, unless the user has set Netty's
   * property. It must run before Netty is first used, which is when Netty reads the property.
   */
  public static void turnOffInPlugin() {
    if (AllocatorEvents.class.getClassLoader() == ServerPlugin.class.getClassLoader()) {
      return; // on the class path, Netty is the application's, and is never unloaded
    }
    // All copies of this plugin share the SPI, so none takes another's value for the user's.
    synchronized (ServerPlugin.class) {
      if (System.getProperty(PROPERTY) == null) {
        System.setProperty(PROPERTY, "false");
        try {
          PlatformDependent.isJfrEnabled();
        } finally {
          System.clearProperty(PROPERTY);
        }
      }
    }
  }
}
