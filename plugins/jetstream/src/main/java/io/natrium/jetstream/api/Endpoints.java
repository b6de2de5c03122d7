package io.natrium.jetstream.api;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the endpoint of a subject. Immutable; any thread. */
final class Endpoints {

  private static final int LONGEST_PATH = 3;

  private final Map<String, Endpoint> byPath = new HashMap<>();

  /** An endpoint with what the subject names. */
  record Match(Endpoint endpoint, List<String> names) {}

  Endpoints(List<Endpoint> endpoints) {
    endpoints.forEach(endpoint -> byPath.put(endpoint.path(), endpoint));
  }

  /** These endpoints and others, which replace those of the same path. */
  Endpoints with(List<Endpoint> others) {
    return new Endpoints(Stream.concat(byPath.values().stream(), others.stream()).toList());
  }

  /** The endpoint of a subject without its prefix; empty if there is none. */
  Optional<Match> find(String subject) {
    int end = -1;
    for (int i = 0; i < LONGEST_PATH && end < subject.length(); i++) {
      int dot = subject.indexOf('.', end + 1);
      end = dot < 0 ? subject.length() : dot;
    }
    for (; end > 0; end = subject.lastIndexOf('.', end - 1)) {
      Endpoint endpoint = byPath.get(subject.substring(0, end));
      if (endpoint != null) {
        List<String> names =
            end == subject.length()
                ? List.of()
                : Arrays.asList(subject.substring(end + 1).split("\\.", -1));
        return names.size() >= endpoint.names() && names.size() <= endpoint.mostNames()
            ? Optional.of(new Match(endpoint, names))
            : Optional.empty();
      }
    }
    return Optional.empty();
  }
}
