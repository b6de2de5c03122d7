package io.natrium.kernel.interest;

import static io.natrium.kernel.subject.WellKnownSubjects.JS_PUB_ACK;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.interest.MatchResult.Target;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the subjects on which a plain subscriber could answer before a stream's PubAck.
 *
 * <p>A stream that acknowledges has a <em>marker</em> beside each subscription: one to the same
 * subject behind {@code $JSC.PUBACK.}, on which nothing is sent. Markers cross links as any
 * interest does, so each server learns in which direction such a stream lies. Thread: any.
 */
@NullMarked
public final class PubAckMarkers {

  private PubAckMarkers() {}

  /** Whether a stream on any server acknowledges the publishes on a subject. Allocates. */
  public static boolean hasStream(SubscriptionIndex index, String subject) {
    MatchCollector found = new MatchCollector();
    match(index, subject.getBytes(UTF_8), found);
    for (int i = 0; i < found.count(); i++) {
      if (isMarker(found.get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Whether a receiver of a subject is such a stream, or the link towards one. Allocates. */
  public static boolean leadsToStream(SubscriptionEntry receiver, String subject) {
    if (receiver.isShadow() || (receiver.link() == null && !receiver.feedsStream())) {
      return false;
    }
    MatchCollector markers = new MatchCollector();
    match(receiver.home(), subject.getBytes(UTF_8), markers);
    return markerOf(receiver, markers) != null;
  }

  private static void match(SubscriptionIndex index, byte[] subject, MatchCollector into) {
    byte[] marked = Arrays.copyOf(JS_PUB_ACK, JS_PUB_ACK.length + subject.length);
    System.arraycopy(subject, 0, marked, JS_PUB_ACK.length, subject.length);
    index.match(marked, 0, marked.length, SubjectHash.of(marked, 0, marked.length), into);
  }

  /** The subject that a subscription marks, or null if it is no marker. */
  static byte @Nullable [] marked(SubscriptionEntry entry) {
    byte[] subject = entry.subjectBytes();
    return isMarker(entry) ? Arrays.copyOfRange(subject, JS_PUB_ACK.length, subject.length) : null;
  }

  private static boolean isMarker(SubscriptionEntry entry) {
    return Arrays.mismatch(entry.subjectBytes(), JS_PUB_ACK) == JS_PUB_ACK.length
        && !entry.isShadow()
        && (entry.link() != null || !entry.outbound().hasChannel());
  }

  /**
   * The marker of a stream among the receivers of a subject, if there is also a receiver in another
   * direction. A subscriber behind the same link as the stream is left to the next server, except
   * behind a gateway, from where each server sends its replies by itself.
   *
   * @param markers an empty collector, which is empty again afterwards
   */
  static @Nullable SubscriptionEntry findContested(
      SubscriptionIndex index,
      byte[] subject,
      Target[] plain,
      QueueGroup[] groups,
      MatchCollector markers) {
    boolean isAlone = plain.length + groups.length == 1;
    if (!mayHaveStream(plain) || (isAlone && !plain[0].entry().isGateway())) {
      return null;
    }
    match(index, subject, markers);
    SubscriptionEntry source = null;
    boolean hasSubscriber = false;
    for (Target target : plain) {
      SubscriptionEntry marker = markerOf(target.entry(), markers);
      if (marker == null) {
        hasSubscriber |= !target.entry().feedsStream() && !target.entry().isObserver();
      } else if (source == null || marker.link() == null) {
        source = marker;
      }
    }
    for (QueueGroup nearest : groups) {
      for (QueueGroup group = nearest; group != null; group = group.fallback()) {
        for (Target member : group.members()) {
          hasSubscriber |= markerOf(member.entry(), markers) == null;
        }
      }
    }
    markers.clear();
    return hasSubscriber || (source != null && source.isGateway()) ? source : null;
  }

  static boolean mayHaveStream(Target[] plain) {
    for (Target target : plain) {
      if (target.isLink() || target.entry().feedsStream()) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable SubscriptionEntry markerOf(
      SubscriptionEntry receiver, MatchCollector markers) {
    for (int i = 0; i < markers.count(); i++) {
      SubscriptionEntry marker = markers.get(i);
      if (isMarker(marker)
          && (marker.link() == null
              ? receiver.feedsStream() && !receiver.isShadow()
              : receiver.outbound() == marker.outbound())) {
        return marker;
      }
    }
    return null;
  }
}
