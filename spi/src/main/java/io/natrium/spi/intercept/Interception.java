package io.natrium.spi.intercept;

import io.natrium.spi.Stable;
import io.natrium.spi.session.Message;
import java.util.Objects;

/** The verdict of an interceptor. */
@Stable
public sealed interface Interception {

  /** The message goes on as it is. */
  record Pass() implements Interception {}

  /**
   * The message goes nowhere, and the publisher is not told. A request gets no answer, not even "no
   * responders".
   */
  record Drop() implements Interception {}

  /**
   * Another message goes on in its place, through the interceptors that follow. The server rejects
   * the publish if the last replacement exceeds {@code max_payload}.
   */
  record Replace(Message message) implements Interception {

    /** Throws an IllegalArgumentException unless {@link Message#hasSendableSubjects}. */
    public Replace {
      Objects.requireNonNull(message, "message");
      if (!message.hasSendableSubjects()) {
        throw new IllegalArgumentException(
            "the subject is empty, or it or the reply subject has white space");
      }
    }
  }

  /**
   * The message goes nowhere; the publisher gets a permissions violation for the subject.
   *
   * @param reason for the log
   */
  record Reject(String reason) implements Interception {

    public Reject {
      Objects.requireNonNull(reason, "reason");
    }
  }
}
