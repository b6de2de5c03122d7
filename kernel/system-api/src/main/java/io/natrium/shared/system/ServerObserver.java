package io.natrium.shared.system;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.CloseReason;
import java.util.function.Consumer;

/** Follows a server. No method may block. Thread: a loop or any other, unless stated. */
public interface ServerObserver {

  /**
   * All plugins have started, and clients are let in next. Thread: the server's lifecycle thread.
   */
  default void opening() {}

  /** Lame duck mode begins. Thread: the server's lifecycle thread. */
  default void lameDuck() {}

  /** The server stops; its peers are still connected. Thread: the server's lifecycle thread. */
  default void closing() {}

  /** A client has authenticated with its first CONNECT. Thread: its loop. */
  default void connected(ConnectionView connection) {}

  /** A connection has closed; it has no account if it never authenticated. Thread: its loop. */
  default void disconnected(ConnectionView connection, CloseReason reason) {}

  /** A client failed to authenticate, at its CONNECT or later. */
  default void refused(ConnectionView connection, LoginFailure failure) {}

  /** An account has one connection more or less. */
  default void connectionsChanged(AccountView account) {}

  /** The trace of a message is complete, and is to be published. The observer owns it now. */
  default void traced(CompletedTrace trace) {}

  /** A plugin has an event, as {@link io.natrium.spi.monitor.SystemEvents#tell} describes it. */
  default void event(String about, String type, Consumer<JsonOut> fields) {}
}
