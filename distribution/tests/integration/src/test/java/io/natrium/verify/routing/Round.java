package io.natrium.verify.routing;

import io.natrium.testkit.Frame;
import io.natrium.verify.routing.Topology.Client;
import io.natrium.verify.routing.Topology.Subscription;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the receivers should get of one round of messages, and what they got. Owner: the test's
 * thread.
 */
final class Round {

  private final Topology topology;

  /** Deliveries minus expected deliveries, where they differ. */
  private final Map<String, Integer> balance = new TreeMap<>();

  Round(Topology topology) {
    this.topology = topology;
  }

  /** A queue group counts as one receiver. The name serves as the ID of the subscription. */
  static String receiver(Client client, Subscription subscription) {
    return subscription.queue().isEmpty()
        ? client.name() + ":" + subscription.subject()
        : subscription.queue();
  }

  /** Expects a message at all who subscribe to its subject in an account. */
  void expectIn(int account, String subject, String payload) {
    Set<String> receivers = new HashSet<>();
    for (Client client : topology.clients) {
      for (Subscription subscription : client.subscriptions()) {
        String beforeWildcard =
            subscription.subject().substring(0, subscription.subject().length() - 1);
        if (client.account() == account && subject.startsWith(beforeWildcard)) {
          receivers.add(receiver(client, subscription));
        }
      }
    }
    receivers.forEach(receiver -> expect(receiver, subject, payload));
  }

  void expect(String receiver, String subject, String payload) {
    count(receiver, subject, payload, -1);
  }

  void received(Frame message) {
    // The rest of a service's reply subject is random.
    count(
        message.sid(),
        message.subject().startsWith("_R_.") ? "_R_" : message.subject(),
        message.text(),
        1);
  }

  private void count(String receiver, String subject, String payload, int change) {
    balance.merge(
        receiver + " " + subject + " '" + payload + "'",
        change,
        (sum, more) -> sum + more == 0 ? null : sum + more);
  }

  /** Lost messages count less than 0; duplicates and those of other accounts count more. */
  Map<String, Integer> faults() {
    return balance;
  }
}
