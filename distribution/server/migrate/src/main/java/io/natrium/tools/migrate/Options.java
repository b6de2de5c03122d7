package io.natrium.tools.migrate;

import io.natrium.spi.config.GoDuration;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.Setting;
import io.natrium.tools.migrate.client.Settings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command line. An error names a flag, and never repeats a value. Immutable. */
final class Options {
  static final String USAGE =
      """
      usage: natrium migrate copy|status|switch|abort --from URL --to URL [OPTION...]

        copy    copies the streams of an account while they are in use, until it has caught up
        status  shows the lag of each stream, and what cannot be carried over
        switch  catches up, verifies, fences the origin, and opens the streams at the target
        abort   restores the origin and removes the copies

        --streams PATTERN  only these streams, such as 'ORDERS,KV_*'
        --verify           with copy and status: compares all messages by checksums
        --rate SIZE        reads at most so much per second from the origin, such as 20MB
        --replicas N       gives the copies this number of replicas
        --no-placement     drops the cluster and tags of the streams' placement
        --drain TIME       with switch: how long workers may finish their messages in flight (5s)
        --max-wait TIME    with switch: how long the fenced origin may keep changing (5s)
        --timeout TIME     how long to retry without progress (30s)

      Each side takes these flags of the nats CLI after --from- or --to-, as in --from-creds FILE,
      or as variables, as in NATRIUM_TO_PASSWORD: context, user, password, token, creds, nkey, jwt,
      seed, tlscert, tlskey, tlsca, tlsfirst, js-domain, js-api-prefix, inbox-prefix.
      """;

  enum Step {
    COPY,
    STATUS,
    SWITCH,
    ABORT
  }

  private static final Set<String> SWITCHES =
      Set.of("--verify", "--no-placement", "--from-tlsfirst", "--to-tlsfirst");
  private static final Pattern SIZE =
      Pattern.compile("(?i)(\\d{1,12}(?:\\.\\d+)?) ?(?:([KMG])(i?))?B?(?:/s)?");

  private final Map<String, String> flags = new HashMap<>();
  private final Step step;
  private final Settings from;
  private final Settings to;
  private final Predicate<String> streams;
  private final long rate;
  private final Duration timeout;
  private final Duration maxWait;
  private final Duration drain;
  private final Map<String, Object> overrides = new HashMap<>();

  Options(List<String> arguments, Map<String, String> environment) {
    Deque<String> words = new ArrayDeque<>(arguments);
    String first = words.poll();
    step =
        Arrays.stream(Step.values())
            .filter(each -> each.name().equalsIgnoreCase(first))
            .findFirst()
            .orElseThrow(
                () ->
                    new MigrationException(
                        "the first argument must be copy, status, switch or abort"));
    while (!words.isEmpty()) {
      readFlag(words);
    }
    from = side("from", environment);
    to = side("to", environment);
    streams = globs(flags.getOrDefault("--streams", "*"));
    rate = Optional.ofNullable(flags.get("--rate")).map(Options::size).orElse(Long.MAX_VALUE);
    timeout = duration("--timeout", "30s");
    maxWait = duration("--max-wait", "5s");
    drain = duration("--drain", "5s");
    String replicas = flags.get("--replicas");
    if (replicas != null) {
      require(replicas.matches("[1-5]"), "--replicas must be 1 to 5");
      overrides.put("num_replicas", Long.valueOf(replicas));
    }
    if (flags.containsKey("--no-placement")) {
      overrides.put("placement", Map.of());
    }
  }

  private static void require(boolean isRight, String reason) {
    if (!isRight) {
      throw new MigrationException(reason);
    }
  }

  private void readFlag(Deque<String> words) {
    String[] parts = words.remove().split("=", 2);
    String flag = parts[0].replaceFirst("^--?", "--");
    require(flag.matches("--[a-z-]+"), "an argument is not a flag; put a pattern in quotes");
    require(takes(flag), step.name().toLowerCase(Locale.ROOT) + " has no flag " + flag);
    require(!flags.containsKey(flag), flag + " is given twice; use commas");
    if (SWITCHES.contains(flag)) {
      require(parts.length == 1, flag + " takes no value");
      flags.put(flag, "true");
    } else {
      require(parts.length == 2 || !words.isEmpty(), flag + " needs a value");
      flags.put(flag, parts.length == 2 ? parts[1] : words.remove());
    }
  }

  private boolean takes(String flag) {
    return switch (flag) {
      case "--streams", "--timeout" -> true;
      case "--rate", "--replicas", "--no-placement", "--verify" -> step != Step.ABORT;
      case "--max-wait", "--drain" -> step == Step.SWITCH;
      default ->
          Arrays.stream(Setting.values())
              .anyMatch(each -> flag.equals(each.flag("from")) || flag.equals(each.flag("to")));
    };
  }

  private Settings side(String side, Map<String, String> environment) {
    Settings settings = new Settings(side, flags, environment);
    require(settings.has(Setting.URL), "--" + side + " is missing");
    return settings;
  }

  private static Predicate<String> globs(String patterns) {
    StringJoiner regex = new StringJoiner("|");
    for (String glob : patterns.split(",", -1)) {
      require(!glob.isBlank(), "--streams has an empty pattern");
      regex.add(
          Pattern.quote(glob.strip()).replaceAll("[*>]+", "\\\\E.*\\\\Q").replace("?", "\\E.\\Q"));
    }
    return Pattern.compile(regex.toString(), Pattern.DOTALL).asMatchPredicate();
  }

  private static long size(String text) {
    Matcher size = SIZE.matcher(text);
    require(size.matches(), "--rate must be a size such as 500kB or 20MB");
    double unit =
        size.group(2) == null
            ? 1
            : Math.pow(
                size.group(3).isEmpty() ? 1000 : 1024,
                1 + "KMG".indexOf(size.group(2).toUpperCase(Locale.ROOT)));
    long bytes = (long) (Double.parseDouble(size.group(1)) * unit);
    require(bytes >= 1000, "--rate must be at least 1kB");
    return bytes;
  }

  private Duration duration(String flag, String absent) {
    String reason = flag + " must be a time such as " + absent;
    try {
      Duration time = GoDuration.parse(flags.getOrDefault(flag, absent));
      require(time.compareTo(Duration.ZERO) > 0, reason);
      return time;
    } catch (IllegalArgumentException e) {
      throw new MigrationException(reason, e);
    }
  }

  Step step() {
    return step;
  }

  Settings from() {
    return from;
  }

  Settings to() {
    return to;
  }

  boolean selects(String stream) {
    return streams.test(stream);
  }

  boolean hasPattern() {
    return flags.containsKey("--streams");
  }

  boolean verifies() {
    return flags.containsKey("--verify");
  }

  /** In bytes per second. */
  long rate() {
    return rate;
  }

  Duration timeout() {
    return timeout;
  }

  Duration drain() {
    return drain;
  }

  Duration maxWait() {
    return maxWait;
  }

  /** See {@link io.natrium.tools.migrate.state.StreamRecord#overrides}. */
  Map<String, Object> overrides() {
    return Map.copyOf(overrides);
  }
}
