package io.natrium.jetstream.consumer;

/** Whether the subjects of acknowledgements and flow control name the domain and the account. */
public enum AckForm {
  /** Consumers send the short form and accept both. */
  SHORT,
  /** Consumers send the long form and accept both. */
  LONG,
  /** Consumers ignore the short form, which may be meant for another domain. */
  LONG_ONLY
}
