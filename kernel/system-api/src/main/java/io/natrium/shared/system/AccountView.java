package io.natrium.shared.system;

import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A loaded account. Views of the same account are equal. Thread: any. */
public interface AccountView {

  /** Its name. */
  String name();

  /** Its definition in force. */
  AccountSpec spec();

  /** Whether a client or a leaf node is connected to it here. */
  boolean isInUse();

  /** Its numbers of connections. */
  Usage usage();

  /** The traffic of its links and of the clients that have left. */
  TrafficSnapshot pastTraffic();

  /** The counters of its subscription index. */
  IndexCounts index();

  /** Its clients and leaf nodes. */
  List<ConnectionView> connections();

  /** Visits every entry of its subscription index. */
  void forEachSubscription(Consumer<SubscriptionView> visitor);

  /** Whether a subject has a subscriber. */
  boolean hasInterest(String subject);

  /** Those imports of its definition that work. */
  List<AccountImport> validImports();

  /** The services of the system account that it imports without a definition. */
  List<AccountImport> systemImports();

  /** Up to {@code max} replies that it owes to other accounts, by their subjects here. */
  Map<String, PendingReply> pendingReplies(int max);

  /**
   * The connections of an account.
   *
   * @param serversElsewhere other servers that have clients of it
   * @param updated when its definition was applied
   */
  record Usage(int connections, int leafNodes, long serversElsewhere, Instant updated) {}

  /**
   * The counters of a subscription index.
   *
   * @param receivers found by all matches together
   */
  record IndexCounts(
      int size, long inserts, long removes, long matches, long receivers, long maxFanOut) {}

  /**
   * A reply to an imported service that has not been sent yet.
   *
   * @param requester the account that waits for it
   * @param subject where it waits
   * @param tracked whether the latency is measured
   */
  record PendingReply(String requester, String subject, boolean tracked) {}
}
