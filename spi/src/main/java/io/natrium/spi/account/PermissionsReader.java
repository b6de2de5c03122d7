package io.natrium.spi.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.ResponseRule;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.LookAlikes;
import io.natrium.spi.config.Problems;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Reads blocks of permissions. Thread: whoever reads the configuration. */
@Stable
public final class PermissionsReader {

  /** A comma behind a wildcard or before a blank, which was meant to separate subjects. */
  private static final Pattern JOINED = Pattern.compile("(^|\\.)[*>],|,\\s");

  private final Problems problems;

  /** Makes a reader that reports to {@code problems}. */
  public PermissionsReader(Problems problems) {
    this.problems = problems;
  }

  /**
   * Reads a value of {@code permissions}.
   *
   * @return empty if it is no map, which is reported
   */
  public Optional<Permissions> read(ConfigValue value) {
    if (!(value instanceof ConfigMap map)) {
      problems.error(
          value.position(), "Expected permissions to be a map/struct, got " + value.kind());
      return Optional.empty();
    }
    ConfigFields fields = ConfigFields.of(map, problems);
    Optional<ResponseRule> responses =
        fields.value("publish_allow_responses", "allow_responses").flatMap(this::responses);
    // With it an empty list of what may be published is one: nothing but answers.
    boolean open = responses.isEmpty();
    Optional<SubjectRules> publish =
        once(fields, "pub", "publish", "import").flatMap(rules -> rules(rules, false, open));
    Optional<SubjectRules> subscribe =
        once(fields, "sub", "subscribe", "export").flatMap(rules -> rules(rules, true, true));
    if (responses.isPresent()) {
      SubjectRules written = publish.orElse(new SubjectRules(Optional.empty(), List.of()));
      publish =
          Optional.of(
              new SubjectRules(Optional.of(written.allow().orElse(List.of())), written.deny()));
    }
    fields.finish(field -> "Unknown field " + field + " parsing permissions");
    return Optional.of(new Permissions(publish, subscribe, responses));
  }

  /** Reads a field that has several spellings, of which the last would replace the others. */
  private Optional<ConfigValue> once(ConfigFields fields, String... names) {
    if (fields.map().retain(List.of(names)).entries().stream()
            .filter(entry -> !entry.usedAsVariable())
            .count()
        > 1) {
      problems.error(
          fields.positionOf(names),
          "these rules would replace those under another spelling of the key; join the two");
    }
    return fields.value(names);
  }

  /** An empty list could mean everything or nothing, unless other rules allow nothing anyway. */
  private Optional<List<String>> allowed(ConfigValue value, boolean queues, boolean open) {
    Optional<List<String>> allow = subjects(value, queues);
    if (allow.filter(List::isEmpty).isPresent()) {
      if (open) {
        problems.error(
            value.position(),
            "an empty allow list would allow everything; write { deny: \">\" } to allow nothing, or \">\" to allow everything");
      }
      return Optional.empty();
    }
    return allow;
  }

  private Optional<SubjectRules> rules(ConfigValue value, boolean queues, boolean open) {
    if (!(value instanceof ConfigMap map)) {
      return Optional.of(new SubjectRules(allowed(value, queues, open), List.of()));
    }
    if (map.isEmpty()) {
      return Optional.empty();
    }
    ConfigFields fields = ConfigFields.of(map, problems);
    Optional<List<String>> deny = once(fields, "deny").flatMap(list -> subjects(list, queues));
    boolean mayAllow = open && !deny.orElse(List.of()).contains(">");
    Optional<List<String>> allow =
        once(fields, "allow").flatMap(list -> allowed(list, queues, mayAllow));
    fields.finish(
        field ->
            "Unknown field name "
                + field
                + " parsing subject permissions, only 'allow' or 'deny' are permitted");
    adviseOnShadowed(map, allow.orElse(List.of()), deny.orElse(List.of()));
    return Optional.of(new SubjectRules(allow, deny.orElse(List.of())));
  }

  private void adviseOnShadowed(ConfigMap map, List<String> allow, List<String> deny) {
    for (String allowed : allow) {
      for (String denied : deny) {
        if (covers(denied, allowed)) {
          problems.advice(
              map.position(),
              '"' + allowed + "\" is allowed to no effect, because \"" + denied + "\" is denied");
        }
      }
    }
  }

  /** Whether all of a pattern without queue group is within another. */
  private static boolean covers(String wide, String narrow) {
    if (wide.contains(" ") || narrow.contains(" ")) {
      return wide.equals(narrow);
    }
    return Subjects.covers(wide.getBytes(UTF_8), narrow.getBytes(UTF_8));
  }

  private Optional<List<String>> subjects(ConfigValue value, boolean queues) {
    List<String> subjects = new ArrayList<>();
    if (value instanceof ConfigText text) {
      LookAlikes.refuseInRule(text.value(), text.position(), problems);
      subjects.add(text.value());
    } else if (value instanceof ConfigList list) {
      for (ConfigValue element : list.values()) {
        if (!(element instanceof ConfigText text)) {
          problems.error(
              element.position(), "Subject in permissions array cannot be cast to string");
          return Optional.empty();
        }
        LookAlikes.refuseInRule(text.value(), text.position(), problems);
        subjects.add(text.value());
      }
    } else {
      problems.error(
          value.position(),
          "Expected subject permissions to be a subject, or array of subjects, got "
              + value.kind());
      return Optional.empty();
    }
    for (String subject : subjects) {
      String wrong = problemWith(subject, queues);
      if (wrong != null) {
        problems.error(value.position(), wrong);
        return Optional.empty();
      }
    }
    return Optional.of(subjects);
  }

  private static String problemWith(String subject, boolean queues) {
    if (JOINED.matcher(subject).find()) {
      return Quoted.of(subject)
          + " is read as one rule; write several as a list, like [\"a.>\", \"b.>\"]";
    }
    if (Subjects.isValid(subject)) {
      return null;
    }
    String[] parts = subject.strip().split("\\s+");
    if (!queues || parts.length != 2) {
      return "subject " + Quoted.of(subject) + " is not a valid subject";
    }
    if (!Subjects.isValid(parts[0])) {
      return "subject " + Quoted.of(parts[0]) + " is not a valid subject";
    }
    return Subjects.isValid(parts[1])
        ? null
        : "queue " + Quoted.of(parts[1]) + " is not a valid queue";
  }

  private Optional<ResponseRule> responses(ConfigValue value) {
    if (value instanceof ConfigBoolean flag) {
      return flag.value() ? Optional.of(ResponseRule.DEFAULT) : Optional.empty();
    }
    if (!(value instanceof ConfigMap map)) {
      problems.error(
          value.position(), "error parsing response permissions, expected a boolean or a map");
      return Optional.empty();
    }
    ConfigFields fields = ConfigFields.of(map, problems);
    OptionalInt max = fields.count("max", "max_msgs", "max_messages", "max_responses");
    Optional<Duration> within = fields.duration("expires", "expiration", "ttl");
    fields.finish();
    int most = max.orElse(0);
    return Optional.of(
        new ResponseRule(
            most == 0 ? ResponseRule.DEFAULT.max() : most,
            within.filter(time -> !time.isZero()).orElse(ResponseRule.DEFAULT.within())));
  }
}
