package io.natrium.mqtt.will;

import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.time.Monotonic;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The hold of this server on a session. Thread: any.
 *
 * @param number as in {@link io.natrium.mqtt.session.Presence#claim}
 */
public record Claim(SessionRecord record, String server, long number) {

  /** Less than the time after which another server takes a session without consent. */
  private static final long FRESH_MILLIS = 1000;

  /** Asks the stream; fails with a {@link SessionLostException} if another has the session. */
  public CompletionStage<SessionRecord.Standing> confirm() {
    long asked = Monotonic.millis();
    // After a pause of the process, the answer may be out of date.
    return ask()
        .thenCompose(
            standing ->
                Monotonic.millis() - asked > FRESH_MILLIS
                    ? ask()
                    : CompletableFuture.completedStage(standing));
  }

  private CompletionStage<SessionRecord.Standing> ask() {
    return record
        .standing(server, number)
        .thenApply(
            standing -> {
              if (standing == SessionRecord.Standing.LOST) {
                throw new SessionLostException();
              }
              return standing;
            });
  }
}
