package io.natrium.spi.account;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.Problems;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The stored subjects that a requester may read: those that no deny rule names, and in an account
 * that checks subscribe permissions only the allowed ones. The requester's server writes it into
 * the headers of a request, and the server that has the stream applies it. Each further limit in
 * the header can only take subjects away, so a client gains nothing by writing one. Immutable.
 *
 * <p>A plugin that serves stored messages takes the limit from {@link #in}, or from {@link #of} if
 * it knows the user, and asks {@link #covers} or {@link #allows}. The constants keep their values,
 * because servers of different releases exchange them. The text in the header is opaque. Stable
 * since SPI 1.3.
 */
@Stable
public final class ReadLimit {

  /** The key in the {@code jetstream} block of an account that applies allow lists too. */
  public static final String OPTION = "check_subscribe_permissions";

  /** The field by which a server tells another that it has limited the request if it had to. */
  public static final String APPLIED = "natrium_read_limits";

  /**
   * What {@code Nats-Expected-Stream} begins with in a publish that would have read a subject
   * beyond the limit. The subject follows. No stream has such a name, so none stores the message.
   */
  public static final String REFUSED = "not readable: ";

  /**
   * What stands before the number in {@code Nats-Required-Api-Level} of a limited request. A server
   * that does not know limits refuses such a level.
   */
  public static final String LEVEL = "read-limit ";

  /** The limit of a requester whose permissions are unknown. */
  public static final ReadLimit NOTHING = new ReadLimit("|", false, Optional.empty());

  private static final String HEADER = "Natrium-Read-Limit";
  private static final String DENY_HEADER = "Natrium-Read-Deny";
  private static final String LEVEL_HEADER = "Nats-Required-Api-Level";
  private static final String TAG = "natrium." + OPTION;
  private static final int MAX_LENGTH = 64 << 10;

  /** MQTT stores the messages of all topics under other subjects. */
  private static final String MQTT = "$MQTT.>";

  private static final List<String> MQTT_COPIES = List.of("$MQTT.msgs.", "$MQTT.rmsgs.");

  private record Rules(byte[][] allow, byte[][] deny) {}

  /** Words: {@code +allowed}, {@code -denied}, and {@code |} after the rules of one user. */
  private final String text;

  private final List<Rules> all = new ArrayList<>();

  private final List<String> denied = new ArrayList<>();
  private final boolean isDenyOnly;
  private final Optional<ReadLimit> denyOnlyPart;

  private ReadLimit(String text, boolean isDenyOnly, Optional<ReadLimit> beside) {
    denyOnlyPart = isDenyOnly ? Optional.of(this) : beside;
    this.text = text;
    this.isDenyOnly = isDenyOnly;
    List<byte[]> allow = new ArrayList<>();
    List<byte[]> deny = new ArrayList<>();
    for (String word : text.split(" ")) {
      if (word.equals("|")) {
        all.add(new Rules(allow.toArray(byte[][]::new), deny.toArray(byte[][]::new)));
        allow.clear();
        deny.clear();
      } else if (word.length() > 1 && Subjects.isValid(word.substring(1))) {
        if (word.charAt(0) == '+') {
          allow.add(word.substring(1).getBytes(UTF_8));
        } else {
          deny(word.substring(1), deny);
        }
      }
    }
  }

  private void deny(String rule, List<byte[]> rules) {
    int first = denied.size();
    denied.add(rule);
    if (denyOnlyPart.isPresent()) {
      MQTT_COPIES.forEach(prefix -> denied.add(prefix + rule));
    }
    denied.subList(first, denied.size()).forEach(each -> rules.add(each.getBytes(UTF_8)));
  }

  /** Whether an account has the option, or its JWT the tag {@code natrium.} and the option. */
  public static boolean appliesIn(AccountSpec account) {
    return account.token().tags().contains(TAG)
        || (account.jetStream().orElse(null) instanceof ConfigMap block
            && ConfigFields.of(block, new Problems()).bool(OPTION).orElse(false));
  }

  /**
   * The limit of a user with these subscribe permissions; empty if it may subscribe to everything.
   * Rules for queue groups do not count, because a read is made outside of any group.
   */
  public static Optional<ReadLimit> of(SubjectRules subscribe) {
    List<String> allow = withoutQueues(subscribe.allow().orElse(List.of(">")));
    List<String> deny = withoutQueues(subscribe.deny());
    if (allow.contains(">") && deny.isEmpty()) {
      return Optional.empty();
    }
    StringBuilder words = new StringBuilder();
    allow.forEach(subject -> words.append('+').append(subject).append(' '));
    deny.forEach(subject -> words.append('-').append(subject).append(' '));
    return Optional.of(new ReadLimit(words + "-" + MQTT + " |", false, Optional.empty()));
  }

  /**
   * The limit that the deny rules among these subscribe permissions set in every account; empty if
   * there are none. Since SPI 1.5.
   */
  public static Optional<ReadLimit> ofDenied(SubjectRules subscribe) {
    List<String> deny = withoutQueues(subscribe.deny());
    return deny.isEmpty()
        ? Optional.empty()
        : Optional.of(denying("+> -" + String.join(" -", deny) + " |"));
  }

  private static List<String> withoutQueues(List<String> rules) {
    return rules.stream().map(String::strip).filter(rule -> rule.split("\\s").length == 1).toList();
  }

  /**
   * The limit in the header block of a request; empty if it has none, and {@link #NOTHING} if it is
   * cut off or too long.
   */
  public static Optional<ReadLimit> in(String headers) {
    String full = HeaderBlock.value(headers, HEADER);
    String denies = HeaderBlock.value(headers, DENY_HEADER);
    if (full == null && denies == null) {
      return Optional.empty();
    }
    if ((full != null && !isWhole(full)) || (denies != null && !isWhole(denies))) {
      return Optional.of(NOTHING);
    }
    Optional<ReadLimit> rules = Optional.ofNullable(denies).map(ReadLimit::denying);
    return full == null
        ? rules
        : Optional.of(new ReadLimit(denies == null ? full : full + ' ' + denies, false, rules));
  }

  private static ReadLimit denying(String text) {
    return new ReadLimit(text, true, Optional.empty());
  }

  private static boolean isWhole(String text) {
    return text.length() <= MAX_LENGTH && (text.equals("|") || text.endsWith(" |"));
  }

  /**
   * Whether it has only deny rules. It then holds only against streams that can hold a denied
   * subject, and a server that does not know such a limit ignores it. Since SPI 1.5.
   */
  public boolean isDenyOnly() {
    return isDenyOnly;
  }

  /** The deny-only limit that it is, or that came with it in one request. Since SPI 1.5. */
  public Optional<ReadLimit> denyOnlyPart() {
    return denyOnlyPart;
  }

  /** The denied subjects, with wildcards. Since SPI 1.5. */
  public List<String> denied() {
    return Collections.unmodifiableList(denied);
  }

  /** A header block with this limit in addition to any that it has. */
  public String addTo(String headers) {
    if (isDenyOnly) {
      String former = HeaderBlock.value(headers, DENY_HEADER);
      return text.equals(former)
          ? headers
          : with(headers, DENY_HEADER, former == null ? text : text + ' ' + former);
    }
    String former = HeaderBlock.value(headers, HEADER);
    String level = HeaderBlock.value(headers, LEVEL_HEADER);
    String limited = with(headers, HEADER, former == null ? text : text + ' ' + former);
    return with(limited, LEVEL_HEADER, LEVEL + (level == null ? "0" : level));
  }

  private static String with(String headers, String name, String value) {
    return new String(HeaderBlock.with(headers, name, value), ISO_8859_1);
  }

  /** Whether every subject that a filter matches may be read. False if it is not valid. */
  public boolean covers(String filter) {
    if (!Subjects.isValid(filter)) {
      return false;
    }
    byte[] bytes = filter.getBytes(UTF_8);
    return all.stream().allMatch(rules -> covers(rules, bytes));
  }

  private static boolean covers(Rules rules, byte[] filter) {
    for (byte[] denied : rules.deny()) {
      if (Subjects.overlap(denied, filter)) {
        return false;
      }
    }
    for (byte[] allowed : rules.allow()) {
      if (Subjects.covers(allowed, filter)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a message with this subject may be read. Allocates nothing. */
  public boolean allows(byte[] bytes, int offset, int length) {
    for (int i = 0; i < all.size(); i++) {
      Rules rules = all.get(i);
      if (!Subjects.matchesAny(rules.allow(), bytes, offset, length)
          || Subjects.matchesAny(rules.deny(), bytes, offset, length)) {
        return false;
      }
    }
    return true;
  }

  /** The characters that it takes in a header. */
  public int length() {
    return text.length();
  }
}
