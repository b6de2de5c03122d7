package io.natrium.mqtt.session;

import java.util.Arrays;

/** What the subscriptions of a client say together of one message. Reused by its owner. */
public final class Matched {

  private TopicSubscription strongest;
  private int qos;
  private boolean keepsRetain;
  private int[] identifiers = new int[4];
  private int count;

  void clear() {
    strongest = null;
    qos = 0;
    keepsRetain = false;
    count = 0;
  }

  /** Makes it what one subscription says alone. */
  public void only(TopicSubscription subscription) {
    clear();
    add(subscription);
  }

  void add(TopicSubscription subscription) {
    if (strongest == null || subscription.qos() > qos) {
      strongest = subscription;
    }
    qos = Math.max(qos, subscription.qos());
    keepsRetain |= subscription.keepsRetain();
    if (subscription.identifier() > 0) {
      if (count + 1 == identifiers.length) {
        identifiers = Arrays.copyOf(identifiers, count * 2 + 2);
      }
      identifiers[count++] = subscription.identifier();
    }
  }

  /** The first subscription with the highest QoS, null if none matches. */
  public TopicSubscription strongest() {
    return strongest;
  }

  /** The highest QoS. */
  public int qos() {
    return qos;
  }

  /** Whether the retain flag stays. */
  public boolean keepsRetain() {
    return keepsRetain;
  }

  /** The subscription identifiers, up to the first 0. */
  public int[] identifiers() {
    identifiers[count] = 0;
    return identifiers;
  }
}
