package io.natrium.launcher.cache;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads Netty's native transport while the server finds its plugins and reads its configuration,
 * which makes a start a tenth shorter. That is possible where the copy of the plugin {@code tcp} is
 * on the class path.
 */
public final class Preloading extends Thread {

  private static final Logger LOG = LoggerFactory.getLogger(Preloading.class);

  /**
   * The class through which the plugin enters the library. Two threads that begin to initialize its
   * classes at different ends could deadlock.
   */
  private static final String ENTRY = "io.netty.channel.epoll.Epoll";

  private Preloading() {
    super("natrium-preloading");
    setDaemon(true);
  }

  /** Begins, after the log is bound. Does not block. */
  public static void begin() {
    if (System.getProperty("natrium.plugins.prepared") != null) {
      new Preloading().start();
    }
  }

  @Override
  public void run() {
    try {
      Class.forName(ENTRY);
    } catch (ClassNotFoundException | LinkageError e) {
      LOG.debug("{} was not loaded ahead: {}", ENTRY, e.toString());
    }
  }
}
