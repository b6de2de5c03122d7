package io.natrium.shared.system;

import io.natrium.spi.session.InternalClient;
import java.util.Optional;

/** The kernel as the system account needs it. Offered as a service. Thread: any but a loop. */
public interface SystemPort {

  /** The options and counters of the server. */
  ServerView server();

  /** The connections of clients and leaf nodes. */
  ConnectionTable connections();

  /** The accounts. */
  AccountTable accounts();

  /** What plugins contribute to monitoring. */
  DocumentRegistry documents();

  /** The plugins and the operations on them. */
  PluginControl plugins();

  /** Opens a client of the server itself in the system account. The caller closes it. */
  InternalClient client();

  /**
   * Opens a client of the server itself, to which no mapping applies and which no trace shows. The
   * caller closes it.
   *
   * @throws IllegalArgumentException if there is no such account
   */
  InternalClient client(String account);

  /**
   * Sets the observer, until the server closes.
   *
   * @throws IllegalStateException if the server has one
   */
  void observe(ServerObserver observer);

  /**
   * Reloads the configuration, and blocks until it is in force.
   *
   * @return why nothing was changed; empty if it was reloaded
   * @throws IllegalStateException if the server stops, or the thread is interrupted
   */
  Optional<String> reload();
}
