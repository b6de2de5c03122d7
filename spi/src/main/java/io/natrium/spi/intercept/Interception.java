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
   * @param reason for the log; see {@link Refuse} for one that the publisher is told
   */
  record Reject(String reason) implements Interception {

    public Reject {
      Objects.requireNonNull(reason, "reason");
    }
  }

  /**
   * The message goes nowhere, and the publisher is told why at once: a request gets a JetStream
   * error as its reply, another publish a permissions violation, an MQTT 5 client a reason string,
   * and an HTTP client status 422. Since SPI 1.3.
   *
   * @param reason for the publisher, so without secrets. It may quote the message: it is cut to
   *     {@link #LONGEST_REASON} characters, and those that are not printable become spaces. A blank
   *     one becomes "refused".
   */
  record Refuse(String reason) implements Interception {

    /** The most code points of a reason. */
    public static final int LONGEST_REASON = 256;

    public Refuse {
      int[] kept =
          Objects.requireNonNull(reason, "reason").codePoints().limit(LONGEST_REASON).toArray();
      String line = new String(kept, 0, kept.length).replaceAll("[\\p{C}\\p{Z}]", " ").strip();
      reason = line.isEmpty() ? "refused" : line;
    }
  }
}
