package io.natrium.tools.migrate.erase;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import io.natrium.tools.migrate.api.StreamInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Follows the filters of an erasure through the transforms, mirrors, sources, republishing and dead
 * letters of an account. A renamed filter counts only if it matches no other messages. Owner: one
 * thread.
 */
final class SubjectFlow {

  /**
   * A stream that may have, or may have had, messages of the filters.
   *
   * @param filters as they are called there
   * @param isCopy whether it gets such messages from another stream
   * @param isAmbiguous whether it also has some under subjects that other messages share
   */
  record Target(String stream, List<String> filters, boolean isCopy, boolean isAmbiguous) {}

  private enum Kind {
    PUBLISH,
    REPUBLISH,
    COPY
  }

  /** A way into a stream; {@code origin} is empty unless it begins at a stream of the account. */
  private record Input(Kind kind, String origin, Transform transform) {}

  private final Map<String, JsonObject> configs;
  private final Map<String, Set<String>> deadLetters;
  private final Set<String> holding;
  private final List<String> filters;
  private final Set<String> visited = new HashSet<>();
  private final Set<String> finished = new HashSet<>();
  private final Map<String, Target> targets = new LinkedHashMap<>();
  private final List<String> republishers;

  /**
   * Takes what an account has.
   *
   * @param configs of its streams, by name
   * @param deadLetters for each stream, those whose consumers send it their dead letters
   * @param holding the streams that count whatever their configuration says
   */
  SubjectFlow(
      Map<String, JsonObject> configs,
      Map<String, Set<String>> deadLetters,
      Set<String> holding,
      List<String> filters) {
    this.configs = configs;
    this.deadLetters = deadLetters;
    this.holding = holding;
    this.filters = filters;
    republishers = configs.keySet().stream().filter(it -> config(it).has("republish")).toList();
  }

  /** The streams to erase, each after those that it copies. */
  List<Target> targets() {
    configs.keySet().forEach(this::visit);
    return List.copyOf(targets.values());
  }

  /** The filters as a stream has them before any transform. MQTT puts a prefix before a topic. */
  static List<String> given(String stream, List<String> filters) {
    String prefix =
        switch (stream) {
          case "$MQTT_msgs" -> "$MQTT.msgs.";
          case "$MQTT_rmsgs" -> "$MQTT.rmsgs.";
          default -> "";
        };
    return Stream.concat(filters.stream(), filters.stream().map(filter -> prefix + filter))
        .distinct()
        .toList();
  }

  private JsonObject config(String stream) {
    return configs.getOrDefault(stream, new JsonObject(Map.of()));
  }

  private void visit(String stream) {
    if (configs.containsKey(stream) && visited.add(stream)) {
      List<Input> inputs = inputs(stream);
      inputs.forEach(input -> visit(input.origin()));
      new Arrivals(stream, inputs).target().ifPresent(target -> targets.put(stream, target));
      finished.add(stream);
    }
  }

  private List<Input> inputs(String stream) {
    List<String> subjects = config(stream).texts("subjects");
    List<Input> inputs = new ArrayList<>();
    subjects.forEach(each -> inputs.add(new Input(Kind.PUBLISH, "", Transform.keeping(each))));
    for (JsonObject source : StreamInfo.upstreams(config(stream))) {
      String origin = StreamInfo.localName(source);
      List<JsonObject> transforms = source.objects("subject_transforms");
      (transforms.isEmpty()
              ? Stream.of(Transform.keeping(source.text("filter_subject")))
              : transforms.stream().map(Transform::of))
          .forEach(each -> inputs.add(new Input(Kind.COPY, origin, each)));
    }
    for (String origin : deadLetters.getOrDefault(stream, Set.of())) {
      inputs.add(new Input(Kind.COPY, origin, Transform.keeping("")));
    }
    for (String origin : republishers) {
      Transform transform = Transform.of(config(origin).object("republish"));
      if (overlaps(subjects, transform.range())) {
        inputs.add(new Input(Kind.REPUBLISH, origin, transform));
      }
    }
    return inputs;
  }

  /** False if the configuration of an input's origin rules some subjects out. */
  private boolean mayBring(Input input, String filter) {
    JsonObject origin = config(input.origin());
    boolean isPlain =
        configs.containsKey(input.origin())
            && !input.transform().renames()
            && !origin.has("subject_transform")
            && !deadLetters.containsKey(input.origin())
            && StreamInfo.upstreams(origin).isEmpty();
    return Subjects.overlap(input.transform().range(), filter)
        && (!isPlain || overlaps(origin.texts("subjects"), filter));
  }

  private static boolean overlaps(Collection<String> filters, String other) {
    return filters.stream().anyMatch(each -> Subjects.overlap(each, other));
  }

  private static boolean covers(Collection<String> filters, String other) {
    return filters.stream().anyMatch(each -> Subjects.covers(each, other));
  }

  /** What the inputs of one stream make of the filters. */
  private final class Arrivals {
    private final String stream;
    private final List<String> given;
    private final Map<Input, List<String>> images = new LinkedHashMap<>();
    private final Set<String> stored;
    private boolean isConcerned;
    private boolean isCopy;
    private boolean isAmbiguous;

    Arrivals(String stream, List<Input> inputs) {
      this.stream = stream;
      given = given(stream, filters);
      stored = new LinkedHashSet<>(given);
      isConcerned = holding.contains(stream);
      inputs.forEach(input -> images.put(input, follow(input)));
    }

    private List<String> follow(Input input) {
      Transform transform = input.transform();
      isConcerned |= transform.renames() && overlaps(given, transform.range());
      Target origin = targets.get(input.origin());
      // An origin that is not finished is outside the account, or part of a cycle.
      List<String> sent =
          origin != null ? origin.filters() : finished.contains(input.origin()) ? List.of() : given;
      List<String> made = new ArrayList<>();
      for (String filter : sent) {
        if (Subjects.overlap(filter, transform.src())) {
          isConcerned = true;
          isCopy |= input.kind() != Kind.PUBLISH;
          transform.image(filter).ifPresentOrElse(made::add, () -> isAmbiguous = true);
        }
      }
      return made;
    }

    Optional<Target> target() {
      JsonObject config = config(stream);
      Transform own = Transform.of(config.object("subject_transform"));
      isConcerned |= own.renames() && overlaps(given, own.range());
      images.forEach(
          (input, made) -> {
            for (String filter : made) {
              if (covers(given, filter) || isExclusive(input, filter)) {
                store(filter, own);
              } else {
                isAmbiguous = true;
              }
            }
          });
      return Optional.of(new Target(stream, List.copyOf(stored), isCopy, isAmbiguous))
          .filter(any -> isConcerned);
    }

    /** Whether the other inputs bring nothing under a filter that is not erased anyway. */
    private boolean isExclusive(Input input, String filter) {
      return images.entrySet().stream()
          .filter(other -> input.kind() != Kind.REPUBLISH || other.getKey().kind() != Kind.PUBLISH)
          .filter(other -> mayBring(other.getKey(), filter))
          .allMatch(
              other ->
                  covers(
                      other.getValue(),
                      Transform.intersection(filter, other.getKey().transform().range())));
    }

    private void store(String filter, Transform own) {
      if (!own.renames() || !Subjects.covers(own.src(), filter)) {
        add(filter);
      }
      if (own.renames() && Subjects.overlap(own.src(), filter)) {
        own.image(filter)
            .filter(image -> covers(given, image) || !passesUnchanged(image, own))
            .ifPresentOrElse(this::add, () -> isAmbiguous = true);
      }
    }

    /** Whether other messages may be stored under a filter without the stream's transform. */
    private boolean passesUnchanged(String filter, Transform own) {
      return images.keySet().stream()
          .filter(input -> mayBring(input, filter))
          .map(input -> Transform.intersection(filter, input.transform().range()))
          .anyMatch(shared -> !Subjects.covers(own.src(), shared));
    }

    private void add(String filter) {
      if (!covers(stored, filter)) {
        stored.add(filter);
      }
    }
  }
}
