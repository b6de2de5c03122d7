package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.topic.Topics;
import io.natrium.spi.subject.Subjects;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * One subscription of a client. Immutable.
 *
 * @param filter as the client wrote it, its identity within the session
 * @param group name of the group of a shared subscription, empty for none
 * @param subject the subject that stands for the filter
 * @param parent for {@code a/#} the subject of {@code a}, which it has too; null for none
 * @param options QoS and flags as in SUBSCRIBE
 * @param identifier subscription identifier, 0 for none
 * @param since when it began, in ms since 1970, for streams that appear later and for earlier
 *     releases
 * @param after the stored messages up to this sequence are older than the subscription
 */
public record TopicSubscription(
    String filter,
    String group,
    byte[] subject,
    byte[] parent,
    int options,
    int identifier,
    long since,
    long after) {

  private static final String SHARE = "$share/";
  private static final Pattern GROUP = Pattern.compile("[^+#\\s]{1,255}");
  private static final int NO_LOCAL = 4;
  private static final int RETAIN_AS_PUBLISHED = 8;

  /** Options of another broker, which must not get back what it has sent. */
  public static final int OF_BRIDGE = NO_LOCAL | RETAIN_AS_PUBLISHED;

  /**
   * Reads a filter.
   *
   * @throws PacketException with the reason if it is not valid, or no subject can stand for it
   */
  public static TopicSubscription of(byte[] filter, int options, int identifier, long since)
      throws PacketException {
    String text = new String(filter, UTF_8);
    String group = "";
    byte[] topics = filter;
    if (text.startsWith(SHARE)) {
      int slash = text.indexOf('/', SHARE.length());
      group = slash < 0 ? "" : text.substring(SHARE.length(), slash);
      if (!GROUP.matcher(group).matches() || slash == text.length() - 1) {
        throw invalid("a shared subscription is $share/GROUP/FILTER");
      }
      if ((options & NO_LOCAL) != 0) {
        throw PacketException.violation("a shared subscription cannot have No Local");
      }
      topics = text.substring(slash + 1).getBytes(UTF_8);
    }
    byte[] subject = Topics.isFilter(topics) ? Topics.filterSubject(topics) : null;
    if (subject == null || Topics.isReserved(topics, 0, topics.length)) {
      throw invalid("the topic filter is not valid here");
    }
    return new TopicSubscription(
        text, group, subject, parent(subject), options, identifier, since, 0);
  }

  private static PacketException invalid(String why) {
    return new PacketException(ReasonCode.TOPIC_FILTER_INVALID, why);
  }

  private static byte[] parent(byte[] subject) {
    int length = subject.length;
    boolean open = length > 2 && subject[length - 1] == '>' && subject[length - 2] == '.';
    return open ? Arrays.copyOf(subject, length - 2) : null;
  }

  /** The highest QoS with which messages are delivered. */
  public int qos() {
    return options & 3;
  }

  /** The same with another QoS. */
  public TopicSubscription withQos(int qos) {
    return new TopicSubscription(
        filter, group, subject, parent, options & ~3 | qos, identifier, since, after);
  }

  /** The same with another beginning. */
  public TopicSubscription begun(long date, long sequence) {
    return new TopicSubscription(
        filter, group, subject, parent, options, identifier, date, sequence);
  }

  /** The same, behind another sequence. */
  public TopicSubscription behind(long sequence) {
    return begun(since, sequence);
  }

  /**
   * Whether the client is to get retained messages.
   *
   * @param anew whether it had no subscription with this filter before
   */
  public boolean wantsRetained(boolean anew) {
    int handling = options >> 4 & 3;
    return !isShared() && (handling == 0 || (handling == 1 && anew));
  }

  /** Whether the client does not want its own messages. */
  public boolean isNoLocal() {
    return (options & NO_LOCAL) != 0;
  }

  /** Whether messages keep the retain flag they were published with. */
  public boolean keepsRetain() {
    return (options & RETAIN_AS_PUBLISHED) != 0;
  }

  /** Whether it is part of a group whose members share the messages. */
  public boolean isShared() {
    return !group.isEmpty();
  }

  /** Whether its subject has wildcards. */
  public boolean hasWildcard() {
    return Subjects.hasWildcard(subject, 0, subject.length);
  }

  /** Whether it shares a subject with a pattern. */
  public boolean overlaps(byte[] pattern) {
    return !hides(pattern[0])
        && (Subjects.overlap(subject, pattern)
            || (parent != null && Subjects.overlap(parent, pattern)));
  }

  /** A wildcard at the beginning does not match a dollar sign (section 4.7.2). */
  public boolean hides(byte first) {
    return first == '$' && startsWithWildcard();
  }

  /** Whether its first level is a wildcard. */
  public boolean startsWithWildcard() {
    return (subject[0] == '*' || subject[0] == '>') && (subject.length == 1 || subject[1] == '.');
  }

  /** Whether a message of a subject belongs to it. */
  public boolean matches(byte[] bytes, int offset, int length) {
    if (length == 0 || hides(bytes[offset])) {
      return false;
    }
    return Subjects.matches(subject, bytes, offset, length)
        || (parent != null && Subjects.matches(parent, bytes, offset, length));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TopicSubscription it && it.filter.equals(filter);
  }

  @Override
  public int hashCode() {
    return filter.hashCode();
  }
}
