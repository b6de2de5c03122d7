package io.natrium.shared.system;

import java.util.List;
import java.util.Optional;

/** The connections of a server. Thread: any. */
public interface ConnectionTable {

  /** The open connections of clients. */
  List<ConnectionView> open();

  /** The open connections to leaf nodes and to hubs that have authenticated. */
  List<ConnectionView> leafNodes();

  /** The remembered connections, in the order in which they closed. */
  List<ConnectionSnapshot> closed();

  /** An open connection of a client or a leaf node. */
  Optional<ConnectionView> byId(long id);

  /** How many clients are connected. */
  int count();

  /** All connections since the start, also those that were refused. */
  long total();

  /** How many clients were slow consumers. */
  long slowConsumers();

  /** How many clients were closed for not answering PING. */
  long staleConnections();
}
