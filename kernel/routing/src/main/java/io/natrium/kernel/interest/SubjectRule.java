package io.natrium.kernel.interest;

/**
 * A rule for every publish on a subject, cached in its match result, so that a subject without
 * rules pays nothing for those of others.
 */
public abstract class SubjectRule {

  private final byte[] pattern;
  private final int order;

  protected SubjectRule(byte[] pattern, int order) {
    this.pattern = pattern;
    this.order = order;
  }

  final byte[] pattern() {
    return pattern;
  }

  final int order() {
    return order;
  }
}
