package io.natrium.cluster.route;

import io.natrium.cluster.config.ClusterOptions;
import io.natrium.shared.link.config.PingRule;
import io.natrium.spi.auth.LoginThrottle.Result;
import io.natrium.spi.link.Links;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.transport.StreamChannel;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The servers that this one is connected to, as a single connection sees them. Thread: the loop of
 * the connection; nothing blocks.
 */
public interface Mesh {

  /** What becomes of a connection when the other server has said who it is. */
  sealed interface Admission {

    /**
     * The connection is one of those between both servers.
     *
     * @param poolIndex its place in the pool
     * @param accounts the accounts whose interest this server tells over it
     */
    record Admitted(int poolIndex, Predicate<String> accounts) implements Admission {}

    /**
     * The connection is of no use.
     *
     * @param reason for the log
     * @param error what the other server is told, empty for nothing
     */
    record Refused(String reason, String error) implements Admission {}
  }

  ClusterOptions options();

  Links links();

  MemoryBudget memory();

  ClusterName clusterName();

  PingRule pings();

  /** Runs a task, on any thread, once {@link #ownInfo} is complete: when the server is ready. */
  void whenReady(Runnable then);

  /** What this server says of itself to every other. */
  RouteInfo ownInfo();

  /**
   * Looks at what a server has shown that connects.
   *
   * @param then told whether it may come in, on any thread
   */
  void authenticate(String user, String password, StreamChannel channel, Consumer<Result> then);

  /** Finds a place for a connection. */
  Admission enter(RouteConnection route);

  /** The other server has answered for the first time since {@link #enter}. */
  void confirmed(RouteConnection route);

  /** The other server tells of itself again, or of another one. */
  void heard(RouteConnection route, RouteInfo info);

  /** The connection is gone, whether it had a place or not. */
  void left(RouteConnection route);
}
