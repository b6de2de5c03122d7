package io.natrium.jetstream.config;

import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The subjects that streams can hold, as their configurations and those of their origins tell.
 * Belongs to one request.
 */
@NullMarked
public final class Holdings {

  /** Why a stream can hold some subjects. */
  public enum Basis {
    /** A configuration names them. */
    CONFIGURED,
    /** They come from an origin that is not known here, or from MQTT's topics. */
    UNKNOWN,
    /** A stream may have them beside its own: former subjects, dead letters, deliveries. */
    STRAY
  }

  /**
   * Some subjects that a stream can hold.
   *
   * @param subjects with wildcards
   * @param stream where stray ones would be stored first, else empty
   */
  public record Held(String subjects, Basis basis, String stream) {

    /** The part that a filter matches. */
    public Optional<Held> within(String filter) {
      return intersection(subjects, filter).map(part -> new Held(part, basis, stream));
    }
  }

  private static final String ALL = ">";
  private static final Held ANYTHING = new Held(ALL, Basis.UNKNOWN, "");
  private static final int MAX_DEPTH = 16;
  private static final int MAX_PATTERNS = 4096;

  private static final Pattern WILDCARD =
      Pattern.compile("\\$(\\d{1,4})|\\{\\{\\s*[wW]ildcard\\s*\\(\\s*(\\d{1,4})\\s*\\)\\s*}}");

  private final Function<String, Optional<StreamConfig>> streams;
  private final Map<String, List<Held>> known = new HashMap<>();
  private int depth;
  private long comparisons;

  /** Begins with the configurations of an account's streams, by name. */
  public Holdings(Function<String, Optional<StreamConfig>> streams) {
    this.streams = streams;
  }

  /** What a stream can hold. */
  public List<Held> of(StreamConfig stream) {
    List<Held> held = known.get(stream.name());
    if (held == null) {
      known.put(stream.name(), stored(stream, published(stream))); // ends a cycle of sources
      depth++;
      held = depth > MAX_DEPTH ? List.of(ANYTHING) : stored(stream, intake(stream));
      depth--;
      known.put(stream.name(), held);
    }
    return held;
  }

  /** What a stream takes from its origins, under the subjects that it has there. */
  public List<Held> copiedBy(StreamConfig stream) {
    return bounded(
        origins(stream)
            .flatMap(
                origin -> selections(origin).flatMap(each -> within(offer(origin), each.src()))));
  }

  /** What a stream stores or republishes under another subject than it came with. */
  public List<Held> renamedBy(StreamConfig stream) {
    List<Held> renamed = new ArrayList<>();
    origins(stream)
        .forEach(
            origin ->
                selections(origin)
                    .filter(Holdings::renames)
                    .forEach(each -> within(offer(origin), each.src()).forEach(renamed::add)));
    stream
        .subjectTransform()
        .filter(Holdings::renames)
        .ifPresent(
            transform -> within(bounded(intake(stream)), transform.src()).forEach(renamed::add));
    stream.republish().ifPresent(out -> within(of(stream), out.src()).forEach(renamed::add));
    return bounded(renamed.stream());
  }

  /** The mirror's origin, or the sources. */
  public static Stream<StreamSource> origins(StreamConfig stream) {
    return Stream.concat(stream.mirror().stream(), stream.sources().stream());
  }

  /** The subjects that a stream listens to. */
  public static List<String> subjects(StreamConfig stream) {
    return stream.subjects().isEmpty() && origins(stream).findAny().isEmpty()
        ? List.of(stream.name())
        : stream.subjects();
  }

  private static Stream<Held> published(StreamConfig stream) {
    Basis basis =
        stream.name().startsWith(MqttQueues.STREAM_PREFIX) ? Basis.UNKNOWN : Basis.CONFIGURED;
    return Stream.concat(
        subjects(stream).stream().filter(Subjects::isValid).map(one -> new Held(one, basis, "")),
        Stream.of(new Held(ALL, Basis.STRAY, stream.name())));
  }

  private Stream<Held> intake(StreamConfig stream) {
    return Stream.concat(published(stream), origins(stream).flatMap(this::taken));
  }

  private Stream<Held> taken(StreamSource origin) {
    List<Held> offer = offer(origin);
    return selections(origin)
        .flatMap(each -> within(offer, each.src()).flatMap(held -> image(held, each)));
  }

  private List<Held> offer(StreamSource origin) {
    // The deliver subject of a named consumer may be that of any stream's.
    return origin.external().isPresent() || !origin.consumerName().isEmpty()
        ? List.of(ANYTHING)
        : streams.apply(origin.name()).map(this::of).orElse(List.of(ANYTHING));
  }

  private static Stream<SubjectTransform> selections(StreamSource origin) {
    return origin.subjectTransforms().isEmpty()
        ? Stream.of(new SubjectTransform(origin.filterSubject(), ""))
        : origin.subjectTransforms().stream();
  }

  private static List<Held> stored(StreamConfig stream, Stream<Held> intake) {
    return bounded(
        stream
            .subjectTransform()
            .map(transform -> intake.flatMap(held -> transformed(held, transform)))
            .orElse(intake));
  }

  private static Stream<Held> transformed(Held held, SubjectTransform transform) {
    boolean isWhole =
        held.basis() != Basis.STRAY && Subjects.covers(orAll(transform.src()), held.subjects());
    return Stream.concat(
        isWhole ? Stream.empty() : Stream.of(held),
        held.within(transform.src()).stream().flatMap(part -> image(part, transform)));
  }

  private static boolean renames(SubjectTransform transform) {
    return !transform.dest().isEmpty() && !transform.dest().equals(orAll(transform.src()));
  }

  /** What a transform makes of subjects that its source covers. */
  private static Stream<Held> image(Held held, SubjectTransform transform) {
    if (!renames(transform)) {
      return Stream.of(held);
    }
    if (held.basis() == Basis.STRAY) {
      return Stream.empty(); // the stream's own strays stand for them
    }
    List<String> source = tokens(orAll(transform.src()));
    List<String> given = tokens(held.subjects());
    List<String> wildcards = new ArrayList<>();
    for (int at = 0; at < source.size(); at++) {
      if (source.get(at).equals("*")) {
        wildcards.add(given.get(at));
      }
    }
    List<String> result = new ArrayList<>();
    for (String token : tokens(transform.dest())) {
      Matcher wildcard = WILDCARD.matcher(token);
      int number =
          wildcard.matches() ? Integer.parseInt(wildcard.group(token.startsWith("$") ? 1 : 2)) : 0;
      if (number > 0 && number <= wildcards.size()) {
        result.add(wildcards.get(number - 1));
      } else if (token.contains("{{")) { // another function, of any number of tokens
        result.add(ALL);
        return Stream.of(new Held(orAll(String.join(".", result)), Basis.UNKNOWN, ""));
      } else if (token.equals(ALL)) {
        result.addAll(given.subList(source.size() - 1, given.size()));
      } else {
        result.add(token);
      }
    }
    return Stream.of(new Held(orAll(String.join(".", result)), held.basis(), ""));
  }

  private Stream<Held> within(List<Held> all, String filter) {
    comparisons += all.size();
    Denials.bound(comparisons);
    return all.stream().flatMap(held -> held.within(filter).stream());
  }

  private static List<Held> bounded(Stream<Held> all) {
    Set<Held> distinct = new LinkedHashSet<>();
    all.takeWhile(held -> distinct.size() <= MAX_PATTERNS).forEach(distinct::add);
    if (distinct.size() > MAX_PATTERNS) {
      distinct.add(ANYTHING);
    }
    return List.copyOf(distinct);
  }

  /** A filter that is empty, or not valid, may match anything. */
  private static String orAll(String filter) {
    return Subjects.isValid(filter) ? filter : ALL;
  }

  private static List<String> tokens(String subject) {
    return List.of(subject.split("\\.", -1));
  }

  /** The filter that matches what two filters both match; empty if they do not overlap. */
  public static Optional<String> intersection(String one, String other) {
    if (!Subjects.overlap(orAll(one), orAll(other))) {
      return Optional.empty();
    }
    List<String> left = tokens(orAll(one));
    List<String> right = tokens(orAll(other));
    List<String> both = new ArrayList<>();
    for (int at = 0; at < left.size(); at++) {
      if (left.get(at).equals(ALL) || right.get(at).equals(ALL)) {
        List<String> rest = left.get(at).equals(ALL) ? right : left;
        both.addAll(rest.subList(at, rest.size()));
        break;
      }
      both.add(left.get(at).equals("*") ? right.get(at) : left.get(at));
    }
    return Optional.of(String.join(".", both));
  }
}
