package io.natrium.mqtt.will;

import io.natrium.mqtt.retained.Fence;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.session.AllowedWill;
import io.natrium.spi.session.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What a client retains on the topic of its retained will. A server that resumes may read such a
 * publish long after the device has moved on, so each one is fenced. Thread: the client's loop, and
 * the plugin's after the end of the connection.
 */
public final class DeviceStatus {

  private final RetainedMessages retained;
  private final Claim claim;
  private final String subject;
  private final String user;

  /** Null once the stream has the last publish. */
  private final AtomicReference<@Nullable Write> unstored = new AtomicReference<>();

  private record Write(Message message, int qos, CompletionStage<?> stored) {}

  /** Makes the status of a client with a retained will. */
  public DeviceStatus(RetainedMessages retained, Claim claim, AllowedWill will) {
    this.retained = retained;
    this.claim = claim;
    subject = will.mapped();
    user = will.user();
  }

  /** Whether a publish is on its topic. */
  public boolean isSetBy(Message routed) {
    return subject.equals(routed.subject());
  }

  /** Retains a publish, which is borrowed for the call. */
  public CompletionStage<?> put(Message routed, int qos) {
    Fence fence = new Fence("", retained.sequenceOf(subject), claim.confirm(), claim::confirm);
    Write write = new Write(routed.copy(), qos, retained.put(routed, qos, user, fence));
    unstored.set(write);
    return write.stored().thenRun(() -> unstored.compareAndSet(write, null));
  }

  /** Stores the last publish, which a client that has left cannot repeat. */
  CompletionStage<?> finish() {
    Write last = unstored.get();
    if (last == null) {
      return CompletableFuture.completedStage(true);
    }
    return last.stored()
        .thenApply(stored -> true)
        .exceptionallyCompose(failure -> put(last.message(), last.qos()).thenApply(stored -> true));
  }

  int size() {
    Write last = unstored.get();
    return last == null ? 0 : last.message().buffer().length;
  }
}
