package io.natrium.http.login;

import io.natrium.spi.session.Message;
import java.util.concurrent.CompletableFuture;

/** The one receiver of a message whose reply counts. Thread: the request's loop. */
public interface Addressee {
  /** What a reply means. */
  enum Verdict {
    ANSWER,
    /** Somebody else has sent it. */
    OTHER,
    /** Somebody else has sent it, and it suggests that no answer will come. */
    DOUBT
  }

  Verdict judge(Message reply);

  /** Fails if no answer will come. Asked at the first doubt, and when the answer is late. */
  CompletableFuture<Void> check(boolean isLate);
}
