package io.natrium.spi.monitor;

import io.natrium.spi.Stable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Tells whether a part of the server works. Thread: as {@link MonitorEndpoint#answer}. */
@Stable
@FunctionalInterface
public interface HealthCheck {

  /** What is wrong at this moment; empty if the part works, or the request is not about it. */
  Optional<Problem> problem(MonitorRequest request);

  /**
   * What is wrong.
   *
   * @param text for people
   * @param absent empty if something does not work. If the request asks for something that is not
   *     there: its place and at last itself, by kind, such as {@code account} and {@code stream}
   * @param remedy what an operator can do, empty if there is nothing to say
   */
  record Problem(String text, Map<String, String> absent, String remedy) {

    public Problem {
      Objects.requireNonNull(text, "text");
      Objects.requireNonNull(remedy, "remedy");
      absent = Collections.unmodifiableMap(new LinkedHashMap<>(absent));
    }

    /** Something that does not work. */
    public Problem(String text) {
      this(text, Map.of(), "");
    }

    /** Something that is not there. */
    public Problem(String text, Map<String, String> absent) {
      this(text, absent, "");
    }

    /** The same with what an operator can do. */
    public Problem remedy(String wanted) {
      return new Problem(text, absent, wanted);
    }
  }
}
