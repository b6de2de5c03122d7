package io.natrium.kernel.trace;

/** Why a receiver did not get a message, in the words that tools look for. Thread: any. */
public enum NotDelivered {
  NO_ECHO("Not delivered because of no echo"),
  SUBSCRIPTION_DENIES("Not delivered because subscription denies this subject"),
  SUBSCRIPTION_CLOSED("Not delivered because subscription is closed"),
  AUTO_UNSUBSCRIBED("Not delivered because auto-unsubscribe exceeded"),
  CLIENT_CLOSED("Not delivered because client is closed"),
  BEHIND("Not delivered because fast producer not stalled and consumer is slow"),
  NO_SUPPORT("Not delivered because remote does not support message tracing"),
  UNTRACED(
      "Message delivered but remote does not support message tracing so no trace event generated"
          + " from there");

  private final String text;

  NotDelivered(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }
}
