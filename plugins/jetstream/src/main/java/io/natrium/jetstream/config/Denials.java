package io.natrium.jetstream.config;

import io.natrium.jetstream.config.Holdings.Basis;
import io.natrium.jetstream.config.Holdings.Held;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Where the rules of a {@linkplain ReadLimit#isDenyOnly deny-only limit} meet what streams can
 * hold. Whatever passes here is still checked message by message, under the subject that it has
 * then. Thread: any.
 */
@NullMarked
public record Denials(ReadLimit limit) {

  /** Subjects that only a stream which names them is taken to hold. */
  private static final List<String> RESERVED = List.of("$SYS.", "$JS", "$NRG.", "$MQTT.", "_INBOX");

  private static final long MAX_COMPARISONS = 1 << 21;

  /** Refuses a request that would take too long to check. A client can write rules of its own. */
  static void bound(long comparisons) {
    ErrorCode.READ_NOT_PERMITTED.when(comparisons > MAX_COMPARISONS, "so many subjects at once");
  }

  /** Throws if so many subjects cannot be compared with the rules in good time. */
  public void requireFew(long subjects) {
    bound(subjects * limit.denied().size());
  }

  /** Throws if filters choose subjects that are denied for certain; none choose all. */
  public void require(List<String> filters, List<Held> holdings) {
    requireFew(holdings.size());
    List<Held> suspects =
        holdings.stream()
            .filter(held -> held.basis() != Basis.STRAY && !limit.covers(held.subjects()))
            .toList();
    requireFew((long) suspects.size() * filters.size());
    for (String filter : filters.isEmpty() ? List.of(">") : filters) {
      for (Held suspect : suspects) {
        suspect.within(filter).filter(this::isDenied).ifPresent(this::refuse);
      }
    }
  }

  private boolean isDenied(Held held) {
    return held.basis() == Basis.CONFIGURED
        ? in(held).findAny().isPresent()
        : limit.denied().stream().anyMatch(rule -> Subjects.covers(rule, held.subjects()));
  }

  /** Throws for the first part of some subjects that a rule denies, if there is one. */
  public void refuse(Held held) {
    in(held)
        .findFirst()
        .ifPresent(
            denied -> {
              throw new ApiException(Reads.refusal(denied.subjects()));
            });
  }

  /** The denied parts of what a stream can hold. */
  public Stream<Held> in(Held held) {
    boolean isOpen = held.subjects().equals(">") || held.subjects().startsWith("*");
    return limit.denied().stream()
        .filter(rule -> !isOpen || RESERVED.stream().noneMatch(rule::startsWith))
        .flatMap(rule -> held.within(rule).stream());
  }

  /** The denied parts of filters; none choose all. */
  public List<String> in(List<String> filters) {
    requireFew(filters.size());
    return (filters.isEmpty() ? Stream.of(">") : filters.stream())
        .flatMap(
            filter ->
                limit.denied().stream()
                    .flatMap(rule -> Holdings.intersection(filter, rule).stream()))
        .distinct()
        .toList();
  }
}
