package io.natrium.kernel.permission;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.interest.DeliveryFilter;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.ResponseRule;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compiled permissions; denied subjects win. Immutable. */
public final class Rights {

  public static final Rights ALL =
      of(new Permissions(Optional.empty(), Optional.empty(), Optional.empty()));

  private final SubjectTree publishAllow;
  private final SubjectTree publishDeny;
  private final SubjectTree subscribeAllow;
  private final SubjectTree subscribeDeny;
  private final List<byte[]> denied;
  private final ResponseRule responses;
  private final Optional<SubjectRules> subscribe;

  /** Made at its first use, because most accounts need none. Threads may each make their own. */
  private volatile Optional<ReadLimit> readLimit;

  private volatile Optional<ReadLimit> denyLimit;

  private Rights(Permissions source) {
    this.publishAllow =
        source.publish().flatMap(SubjectRules::allow).map(SubjectTree::of).orElse(null);
    this.publishDeny = deny(source.publish());
    this.subscribeAllow =
        source.subscribe().flatMap(SubjectRules::allow).map(SubjectTree::of).orElse(null);
    this.subscribeDeny = deny(source.subscribe());
    this.denied = new ArrayList<>();
    for (String pattern : source.subscribe().map(SubjectRules::deny).orElse(List.of())) {
      denied.add(pattern.strip().split("\\s+")[0].getBytes(UTF_8));
    }
    this.responses = source.responses().orElse(null);
    this.subscribe = source.subscribe();
  }

  private static SubjectTree deny(Optional<SubjectRules> rules) {
    return rules
        .map(SubjectRules::deny)
        .filter(patterns -> !patterns.isEmpty())
        .map(SubjectTree::of)
        .orElse(null);
  }

  public static Rights of(Permissions permissions) {
    return new Rights(permissions);
  }

  /** Bytes of heap that a connection with these rights takes for them, roughly. */
  public long weight() {
    return SubjectTree.weight(publishAllow)
        + SubjectTree.weight(publishDeny)
        + SubjectTree.weight(subscribeAllow)
        + 2 * SubjectTree.weight(subscribeDeny) // also as a read limit
        + (restrictsPublish() ? PublishGuard.BYTES : 0);
  }

  /** True if some publish is denied. */
  boolean restrictsPublish() {
    return publishAllow != null || publishDeny != null;
  }

  /** The stored subjects that these permissions allow to read, null for all. */
  public ReadLimit readLimit() {
    if (readLimit == null) {
      readLimit = subscribe.flatMap(ReadLimit::of);
    }
    return readLimit.orElse(null);
  }

  /** The stored subjects that the deny rules alone leave, null for all. */
  public ReadLimit denyLimit() {
    if (subscribeDeny == null) {
      return null;
    }
    if (denyLimit == null) {
      denyLimit = subscribe.flatMap(ReadLimit::ofDenied);
    }
    return denyLimit.orElse(null);
  }

  ResponseRule responses() {
    return responses;
  }

  /** True if publishes on the subject are allowed other than as a reply. */
  boolean mayPublish(byte[] bytes, int offset, int length, ByteKey probe) {
    return (publishAllow == null || publishAllow.matches(bytes, offset, length, probe))
        && (publishDeny == null || !publishDeny.matches(bytes, offset, length, probe));
  }

  /**
   * True if the client may subscribe. A wildcard that covers denied subjects among others is
   * allowed and filtered. The queue group is null for none.
   */
  public boolean maySubscribe(byte[] subject, byte[] queue) {
    ByteKey probe = ByteKey.probe();
    if (subscribeAllow != null) {
      SubjectTree.Queues allowed = subscribeAllow.covering(subject, queue, probe);
      if (queue != null && allowed.named() ? !allowed.matches() : !allowed.plain()) {
        return false;
      }
    }
    if (subscribeDeny == null) {
      return true;
    }
    SubjectTree.Queues refused = subscribeDeny.covering(subject, queue, probe);
    return !refused.plain() && !(queue != null && refused.matches());
  }

  /** Filters denied messages from an allowed subscription; null if it cannot get any. */
  public DeliveryFilter filter(byte[] subject, byte[] queue) {
    if (subscribeDeny == null
        || (queue == null && !Subjects.hasWildcard(subject, 0, subject.length))) {
      return null;
    }
    for (byte[] pattern : denied) {
      if (Subjects.overlap(pattern, subject)) {
        return (literal, group) -> denies(literal, group);
      }
    }
    return null;
  }

  private boolean denies(byte[] literal, byte[] queue) {
    SubjectTree.Queues refused = subscribeDeny.matching(literal, queue, ByteKey.probe());
    return refused.plain() || (queue != null && refused.matches());
  }
}
