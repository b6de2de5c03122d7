package io.natrium.spi.link;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import io.natrium.spi.session.WireSink;
import io.natrium.spi.transport.Outbound;
import java.util.function.Predicate;

/**
 * One link as its protocol uses it. Thread: the loop of its channel, where a method says nothing
 * else.
 */
@Stable
@DoNotImplement
public interface LinkPort extends LinkInput {

  /** The number of the connection, unique in the server. Thread: any. */
  long id();

  /**
   * Says who the other server is, as traces show it.
   *
   * @param traces whether it goes on with the traces of messages
   */
  void introduce(String server, boolean traces);

  /**
   * Offers the link to replies that return over gateways.
   *
   * @param name of a route the id of the other server; of a gateway that this server has opened the
   *     name of the other cluster
   * @param accounts the accounts that the link carries; called from any thread
   */
  void leadsTo(String name, Predicate<String> accounts);

  /**
   * Says of a gateway how many others are nearer. Queue groups prefer the nearest. Each call also
   * drops the cached answers of {@link LinkHeads#allows}.
   */
  void rank(int nearer);

  /** What has passed so far. Thread: any. */
  LinkTraffic traffic();

  /**
   * The link within an account. If the server has not loaded it, interest and messages still pass
   * between gateways and routes.
   *
   * @throws IllegalStateException if the link has interest in too many such accounts
   */
  LinkAccount account(String name);

  /** Shows everything that the other server is interested in. */
  void eachInterest(InterestListener listener);

  /** Where the protocol appends frames that are no messages. Thread: any. */
  WireSink wire();

  /** The outbound buffer that the protocol's stream handler shows to the transport. */
  Outbound outbound();

  /** Ends a batch of reads: receivers of everything published since are asked to send. */
  void endBatch();

  /** Counts the link among the stale connections in monitoring; the caller closes it. */
  void countStale();

  /** The channel is gone: its interest in all accounts goes in one step. */
  void ended();
}
