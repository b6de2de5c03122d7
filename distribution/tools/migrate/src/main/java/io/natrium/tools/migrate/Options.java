package io.natrium.tools.migrate;

import io.natrium.spi.config.GoDuration;
import io.natrium.tools.migrate.client.Flags;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.Setting;
import io.natrium.tools.migrate.client.Settings;
import io.natrium.tools.migrate.cutover.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command line. An error names a flag, and never repeats a value. Immutable. */
final class Options {
  static final String USAGE =
      """
      usage: natrium migrate copy|status|switch|abort|revert|follow --from URL --to URL [OPTION...]
             natrium migrate status|open --to URL [OPTION...]

        copy    copies the streams of an account while they are in use, until it has caught up
        status  shows the lag of each stream, and what a switch would repeat, miss or refuse;
                without --from or with --max-lag, it shows the age of each copy
        switch  catches up, verifies, fences the origin, and opens the streams at the target
        abort   restores the origin and removes the copies of what it still has
        revert  after a switch: fences the target, and restores the origin
        follow  keeps a standby current, with its consumers, until it is stopped
        open    opens the copies as they are, when the origin is gone for good

        --streams PATTERN    only these streams, such as 'ORDERS,KV_*'
        --and                begins the flags of another account; give exporters first
        --importers NAMES    with --and: these streams store imported subjects, and close last
        --accept-loss NAMES  goes on although these streams would miss or lose messages
        --standby            with copy: makes one pass as follow does, with the consumers
        --interval TIME      with follow: the time between the beginnings of two passes (2s)
        --max-lag TIME       with status: fails if a copy is older than this, or incomplete
        --gap N              with open: how many sequences each stream skips (an estimate)
        --verify             with copy and status: compares all messages by checksums
        --rate SIZE          reads at most so much per second from the origin, such as 20MB
        --replicas N         gives the copies this number of replicas
        --no-placement       drops the cluster and tags of the streams' placement
        --drain TIME         with switch: how long workers may finish their messages in flight (5s)
        --max-wait TIME      with switch: how long the fenced origin may keep changing (5s)
        --timeout TIME       how long to retry without progress (30s)

      Each side takes these flags of the nats CLI after --from- or --to-, as in --from-creds FILE,
      or as variables, as in NATRIUM_TO_PASSWORD: context, user, password, token, creds, nkey, jwt,
      seed, tlscert, tlskey, tlsca, tlsfirst, js-domain, js-api-prefix, inbox-prefix.
      """;

  enum Step {
    COPY,
    STATUS,
    SWITCH,
    ABORT,
    REVERT,
    FOLLOW,
    OPEN
  }

  /**
   * The flags of one account.
   *
   * @param overrides see {@link io.natrium.tools.migrate.state.StreamRecord#overrides}
   */
  record Account(
      Settings from,
      Settings to,
      Patterns streams,
      Patterns importers,
      Map<String, Object> overrides) {
    boolean selects(String stream) {
      return !streams.isGiven() || streams.matches(stream);
    }
  }

  private static final Set<String> OF_RUN =
      Set.of(
          "--verify",
          "--standby",
          "--rate",
          "--timeout",
          "--max-wait",
          "--drain",
          "--accept-loss",
          "--interval",
          "--gap",
          "--max-lag");

  private static final Set<String> SWITCHES =
      Set.of("--verify", "--standby", "--no-placement", "--from-tlsfirst", "--to-tlsfirst");
  private static final Pattern SIZE =
      Pattern.compile("(?i)(\\d{1,12}(?:\\.\\d+)?) ?(?:([KMG])(i?))?B?(?:/s)?");

  private final Map<String, String> flags = new HashMap<>();
  private final Step step;
  private final List<Account> accounts = new ArrayList<>();
  private final Patterns acceptedLoss;
  private final long rate;
  private final Waits waits;
  private final boolean showsAges;
  private final Duration interval;
  private final Optional<Duration> maxLag;

  Options(List<String> arguments, Map<String, String> environment) {
    String first = arguments.isEmpty() ? "" : arguments.getFirst();
    step =
        Arrays.stream(Step.values())
            .filter(each -> each.name().equalsIgnoreCase(first))
            .findFirst()
            .orElseThrow(
                () ->
                    new MigrationException(
                        "the first argument must be copy, status, switch, abort, revert, follow or open"));
    List<Map<String, String>> ofAccounts = new ArrayList<>();
    for (int start = 1, end = 1; end <= arguments.size(); end++) {
      if (end == arguments.size() || arguments.get(end).matches("--?and")) {
        ofAccounts.add(readAccount(arguments.subList(start, end)));
        start = end + 1;
      }
    }
    boolean namesOrigin =
        ofAccounts.stream()
            .anyMatch(own -> new Settings("from", own, environment).has(Setting.URL));
    showsAges = step == Step.STATUS && (flags.containsKey("--max-lag") || !namesOrigin);
    require(!showsAges || !verifies(), "--verify needs --from, and does not go with --max-lag");
    ofAccounts.forEach(own -> accounts.add(account(own, environment)));
    require(
        flags.getOrDefault("--gap", "0").matches("\\d{1,15}"),
        "--gap must be a number of sequences, such as 1000000");
    interval = duration("--interval", "2s");
    maxLag = Optional.of("--max-lag").filter(flags::containsKey).map(it -> duration(it, "30s"));
    require(
        accounts.size() > 1 || !accounts.get(0).importers().isGiven(),
        "--importers needs the exporting account too; add it with --and");
    acceptedLoss = new Patterns(flags, "--accept-loss");
    rate = Optional.ofNullable(flags.get("--rate")).map(Options::size).orElse(Long.MAX_VALUE);
    waits =
        new Waits(
            duration("--drain", "5s"), duration("--max-wait", "5s"), duration("--timeout", "30s"));
  }

  private Account account(Map<String, String> flags, Map<String, String> environment) {
    Map<String, Object> overrides = new HashMap<>();
    String replicas = flags.get("--replicas");
    if (replicas != null) {
      require(replicas.matches("[1-5]"), "--replicas must be 1 to 5");
      overrides.put("num_replicas", Long.valueOf(replicas));
    }
    if (flags.containsKey("--no-placement")) {
      overrides.put("placement", Map.of());
    }
    return new Account(
        step == Step.OPEN || showsAges
            ? new Settings("from", flags, environment)
            : side("from", flags, environment),
        side("to", flags, environment),
        new Patterns(flags, "--streams"),
        new Patterns(flags, "--importers"),
        Map.copyOf(overrides));
  }

  private static void require(boolean isRight, String reason) {
    if (!isRight) {
      throw new MigrationException(reason);
    }
  }

  /** Returns the flags of an account, and keeps those among them that are for the whole run. */
  private Map<String, String> readAccount(List<String> words) {
    List<String> taken = flagsOfStep();
    Map<String, String> own =
        Flags.parse(
            words,
            taken.stream().filter(SWITCHES::contains).toList(),
            taken,
            step.name().toLowerCase(Locale.ROOT) + " has no flag ");
    for (String flag : OF_RUN) {
      String value = own.remove(flag);
      require(value == null || flags.put(flag, value) == null, flag + " is given twice");
    }
    return own;
  }

  private List<String> flagsOfStep() {
    List<String> taken =
        new ArrayList<>(List.of("--streams", "--importers", "--timeout", "--accept-loss"));
    if (step != Step.ABORT && step != Step.REVERT && step != Step.OPEN) {
      taken.addAll(List.of("--rate", "--replicas", "--no-placement"));
    }
    taken.addAll(
        switch (step) {
          case COPY -> List.of("--verify", "--standby");
          case STATUS -> List.of("--verify", "--max-lag");
          case SWITCH -> List.of("--verify", "--max-wait", "--drain");
          case FOLLOW -> List.of("--interval");
          case OPEN -> List.of("--gap");
          case ABORT, REVERT -> List.of();
        });
    for (Setting each : Setting.values()) {
      taken.addAll(List.of(each.flag("from"), each.flag("to")));
    }
    return taken;
  }

  private static Settings side(
      String side, Map<String, String> flags, Map<String, String> environment) {
    Settings settings = new Settings(side, flags, environment);
    require(settings.has(Setting.URL), "--" + side + " is missing");
    return settings;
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

  List<Account> accounts() {
    return List.copyOf(accounts);
  }

  boolean acceptsLoss(String stream) {
    return acceptedLoss.matches(stream);
  }

  /** Whether the copies have to be fit for {@code open} at any moment. */
  boolean isStandby() {
    return step == Step.FOLLOW || flags.containsKey("--standby");
  }

  /** Whether {@code status} looks only at the target. */
  boolean showsAges() {
    return showsAges;
  }

  Optional<Duration> maxLag() {
    return maxLag;
  }

  OptionalLong gap() {
    return flags.containsKey("--gap")
        ? OptionalLong.of(Long.parseLong(flags.get("--gap")))
        : OptionalLong.empty();
  }

  Duration interval() {
    return interval;
  }

  boolean verifies() {
    return flags.containsKey("--verify");
  }

  /** In bytes per second. */
  long rate() {
    return rate;
  }

  Waits waits() {
    return waits;
  }
}
