package io.natrium.kernel.interest;

/** Keeps messages from a subscription that matches them. Asked once per subject. Thread: any. */
public interface DeliveryFilter {

  /** True if messages on a literal subject are not delivered; the queue group is null for none. */
  boolean denies(byte[] subject, byte[] queue);
}
