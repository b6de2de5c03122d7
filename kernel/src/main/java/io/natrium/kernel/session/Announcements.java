package io.natrium.kernel.session;

import io.natrium.spi.session.CloseReason;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends one client news of the server: a changed INFO, or that the server leaves. Thread: any. */
public final class Announcements {

  private static final Logger LOG = LoggerFactory.getLogger(Announcements.class);

  private final Session session;
  private volatile boolean leaving;
  private volatile String culprit = "";
  private Runnable infoChanged = () -> {}; // loop

  Announcements(Session session) {
    this.session = session;
  }

  /** Sets the callback that sends an updated INFO to the client. Thread: the loop. */
  public void onInfoChanged(Runnable listener) {
    infoChanged = listener;
  }

  /** Sends an updated INFO: at once on the loop, so that it comes before a close. */
  public void tellInfo() {
    session.inLoop(
        () -> {
          if (!session.isClosing()) {
            infoChanged.run();
            session.flush();
          }
        });
  }

  /** Tells the client to look for another server. */
  public void tellLeaving() {
    leaving = true;
    tellInfo();
  }

  /** True if the client has to look for another server. */
  public boolean isLeaving() {
    return leaving;
  }

  public void expel(String error, CloseReason reason) {
    session
        .channel()
        .loop()
        .execute(
            () -> {
              if (!session.isClosing()) {
                LOG.error("{} - {}", session.label(), error);
                session.sendLastError(error);
                session.flush();
                session.close(reason);
              }
            });
  }

  void closeForFailureOf(String plugin) {
    culprit = plugin;
    session.close(CloseReason.PLUGIN_FAILURE);
  }

  /** The plugin whose failure has closed the connection. */
  String culprit() {
    return culprit;
  }

  public void closeAfter(Duration delay, CloseReason reason) {
    session.channel().loop().execute(() -> session.schedule(delay, () -> session.close(reason)));
  }
}
