package io.natrium.jetstream.consumer.protocol;

/** Whether the subjects of acknowledgements and flow control name the domain and the account. */
public enum AckForm {
  /** Consumers send the short form and accept both. */
  SHORT,
  /** Consumers send the short form with their {@link DomainMark}, and ignore it without. */
  MARKED,
  /** Consumers send the long form and accept both. */
  LONG,
  /** Consumers ignore the short form, which may be meant for another domain. */
  LONG_ONLY;

  /** Whether a short subject with a mark, or none, is for a consumer whose mark is {@code own}. */
  public boolean acceptsShort(int mark, int own) {
    return this != LONG_ONLY && (mark == own || (mark == DomainMark.NONE && this != MARKED));
  }

  public boolean isShort() {
    return this == SHORT || this == MARKED;
  }
}
