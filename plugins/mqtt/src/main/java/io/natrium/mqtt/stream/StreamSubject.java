package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.time.Monotonic;
import io.natrium.spi.Registration;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A subject whose messages reach sessions through a source of {@link MqttStreams#MESSAGES}, for as
 * long as a stream listens on it. An advisory would tell that too late, so it follows the marker
 * that the stream's leader subscribes to. Thread: any.
 */
@NullMarked
public final class StreamSubject {

  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String stream;
  private final byte[] subject;
  private final boolean isOfDevices;

  /** From the loss of its marker until a leader is known again. */
  private volatile boolean isSilent;

  private volatile boolean isMarked;
  private volatile long noticedAt = Monotonic.nanos() - FRESH_NANOS;
  private @Nullable Registration watch;

  /**
   * Makes one on which the stream listens.
   *
   * @param isOfDevices true for a source that an operator has given the stream, of the messages of
   *     another account's devices
   */
  StreamSubject(String stream, String subject, boolean isOfDevices) {
    this.stream = stream;
    this.subject = subject.getBytes(UTF_8);
    this.isOfDevices = isOfDevices;
  }

  String stream() {
    return stream;
  }

  byte[] subject() {
    return subject;
  }

  boolean isOfDevices() {
    return isOfDevices;
  }

  /** Whether the stream is so new that JetStream's API may not know it yet. */
  boolean isFresh() {
    return Monotonic.nanos() - noticedAt < FRESH_NANOS;
  }

  void onNotice() {
    noticedAt = Monotonic.nanos();
  }

  void onLeader() {
    isSilent = false;
  }

  String text() {
    return new String(subject, UTF_8);
  }

  /** A subject without wildcards that the marker of a stream's subject matches. */
  static String markerOf(String subject) {
    return "$JSC.PUBACK." + subject.replaceAll("(?<![^.])[*>](?![^.])", "_");
  }

  /**
   * Whether the source brings a live message, so that sessions must not take it now. A publisher
   * with a message ID repeats what no leader takes, and relies on a single delivery.
   *
   * @param isOfDevice whether an MQTT client has published it
   */
  public boolean brings(Message message, boolean isOfDevice) {
    return isOfDevice == isOfDevices
        && Subjects.matches(
            subject, message.buffer(), message.subjectOffset(), message.subjectLength())
        && (!isSilent
            || (message.replyLength() > 0
                && HeaderBlock.value(HeaderBlock.of(message), "Nats-Msg-Id") != null));
  }

  /** Follows the marker from now on, and runs a task when it comes or goes. Idempotent. */
  synchronized void watch(InterestWatcher watcher, Runnable onChange) {
    if (watch == null) {
      watch =
          watcher.watch(
              markerOf(text()),
              isThere -> {
                if (isThere != isMarked) {
                  isMarked = isThere;
                  isSilent = !isThere;
                  onChange.run();
                }
              });
    }
  }

  synchronized void close() {
    if (watch != null) {
      watch.close();
    }
  }
}
