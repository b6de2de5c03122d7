package io.natrium.kernel.interest;

/** Maps subjects of an imported stream to those of the subscriber, once each. Thread: any. */
public interface SubjectMapper {

  /** The subject for the subscriber, or null if it does not get the message. */
  byte[] map(byte[] literal);

  /** True if traces of the messages come along. */
  boolean allowsTrace();
}
