package io.natrium.jetstream.consumer.info;

import java.util.List;

/**
 * What the dashboard shows of a single consumer beside its info. Ages are in ns. Immutable.
 *
 * @param ackSubject settles the message that the consumer is stuck on; empty if there is none
 * @param pulls those that wait, and the latest ones
 * @param backlog oldest first
 */
public record Activity(String ackSubject, List<Pull> pulls, List<Sample> backlog) {

  /**
   * A pull request. Whoever knows an inbox can publish to its client, so this has only digests,
   * which identify a subscription to those who may list subscriptions.
   *
   * @param inbox digest of the reply subject
   * @param prefix digest of that subject up to and including its last dot
   * @param age 0 if it waits
   */
  public record Pull(int inbox, int prefix, boolean isWaiting, long age) {}

  /** The undelivered and the unacknowledged messages at one time. */
  public record Sample(long age, long pending, int ackPending) {}
}
