package io.natrium.leafnode.config;

import io.natrium.shared.link.config.CompressionMode;
import io.natrium.shared.link.config.CompressionOptions;
import io.natrium.shared.link.config.LinkAddresses;
import io.natrium.shared.link.config.LinkTiming;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Reads {@code leafnodes} and {@code default_js_domain}. Thread: the reader of the configuration.
 */
public final class LeafSection implements ConfigSection<Optional<LeafOptions>> {

  private static final String DEFAULT_DOMAINS = "default_js_domain";
  private static final Set<String> RESERVED_DOMAINS =
      Set.of("API", "ACK", "FC", "SNAPSHOT", "EVENT");
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Function<LeafOptions, ReloadPlan> change;
  private final IntSupplier boundPort;

  /**
   * Makes the section.
   *
   * @param change plans how the running plugin takes options that a reload may bring
   */
  public LeafSection(Function<LeafOptions, ReloadPlan> change, IntSupplier boundPort) {
    this.boundPort = boundPort;
    this.change = change;
  }

  @Override
  public String name() {
    return "leafnodes";
  }

  @Override
  public Set<String> keys() {
    return Set.of("leafnodes", "leaf", DEFAULT_DOMAINS);
  }

  /** Empty, so that a server without leaf nodes loads no class of their options. */
  @Override
  public Optional<LeafOptions> defaults() {
    return Optional.empty();
  }

  /** The options of an empty block. */
  public static LeafOptions none() {
    return options(ConfigFields.of(ConfigMap.empty(), new Problems()));
  }

  @Override
  public Optional<LeafOptions> read(ConfigFields fields, Problems problems) {
    return Optional.of(options(fields));
  }

  private static LeafOptions options(ConfigFields fields) {
    LocalAccounts accounts = LocalAccounts.of(fields.root());
    ConfigFields block = block(fields, "leafnodes", "leaf");
    Optional<Duration> pingInterval = Optional.ofNullable(time(block, null, "ping_interval"));
    LeafOptions options =
        new LeafOptions(
            ListenerOptions.read(block, accounts),
            remotes(block, accounts),
            time(block, SECOND, "reconnect", "reconnect_delay", "reconnect_interval"),
            new LinkTiming(
                0,
                false,
                pingInterval,
                block.count("ping_max").orElse(0),
                LinkTiming.writes(block)),
            block.bool("isolate_leafnode_interest", "isolate").orElse(false),
            block.bool("share_object_stores").orElse(false),
            defaultDomains(fields, accounts));
    block.finish();
    return options;
  }

  private static List<RemoteOptions> remotes(ConfigFields block, LocalAccounts accounts) {
    Duration dialTimeout = time(block, SECOND, "dial_timeout");
    Map<RemoteOptions.Name, RemoteOptions> remotes = new LinkedHashMap<>();
    for (ConfigFields fields : blocks(block, "remotes")) {
      RemoteOptions remote = new RemoteReader(fields, accounts).read(dialTimeout);
      if (remotes.put(remote.name(), remote) != null) {
        block.problems().error(fields.map().position(), "duplicate remote " + remote.name());
      }
    }
    return List.copyOf(remotes.values());
  }

  private static Map<String, String> defaultDomains(ConfigFields fields, LocalAccounts accounts) {
    Map<String, String> domains = fields.textMap(DEFAULT_DOMAINS).orElse(Map.of());
    ConfigFields root = ConfigFields.of(fields.root(), new Problems()); // others report its errors
    String system = root.text("system_account", "system").orElse("$SYS");
    ConfigMap configured = root.block("accounts").orElse(ConfigMap.empty());
    domains.forEach(
        (account, domain) -> {
          boolean exists =
              accounts.byKey()
                  ? PublicNkey.isValid(account, PublicNkey.Kind.ACCOUNT)
                  : account.equals(Grant.GLOBAL_ACCOUNT) || configured.exact(account).isPresent();
          if (account.equals(system)) {
            fields.error(
                DEFAULT_DOMAINS,
                "system account " + Quoted.of(account) + " can not be in default_js_domain");
          } else if (!exists && PublicNkey.isPostQuantum(account)) {
            fields.error(DEFAULT_DOMAINS, PublicNkey.postQuantumProblem(account).orElseThrow());
          } else if (!exists) {
            fields.error(
                DEFAULT_DOMAINS,
                "`default_js_domain` references non existing account " + Quoted.of(account));
          } else if (!domain.isEmpty()
              && (!Subjects.isValidLiteral(domain) || RESERVED_DOMAINS.contains(domain))) {
            fields.error(
                DEFAULT_DOMAINS,
                "default_js_domain contains account "
                    + Quoted.of(account)
                    + " with invalid domain name "
                    + Quoted.of(domain));
          }
        });
    return domains;
  }

  /** The fields of a block, which are none if it is absent. */
  static ConfigFields block(ConfigFields outer, String... names) {
    return outer
        .fields(names)
        .orElseGet(() -> ConfigFields.of(ConfigMap.empty(), outer.problems()));
  }

  /** The fields of each block in a list. */
  static List<ConfigFields> blocks(ConfigFields outer, String name) {
    List<ConfigFields> blocks = new ArrayList<>();
    for (ConfigValue value : outer.list(name).map(ConfigList::values).orElse(List.of())) {
      if (value instanceof ConfigMap map) {
        blocks.add(ConfigFields.of(map, outer.problems()));
      } else {
        outer
            .problems()
            .error(
                value.position(),
                "Expected each entry of " + name + " to be a map/struct, got " + value.kind());
      }
    }
    return blocks;
  }

  static Duration time(ConfigFields fields, Duration absent, String... names) {
    return fields
        .durationOrSeconds(names)
        .filter(time -> time.compareTo(Duration.ZERO) > 0)
        .orElse(absent);
  }

  static Optional<TlsOptions> tls(ConfigFields fields) {
    return fields.entry("tls").map(entry -> TlsOptions.read(entry, fields.problems(), true));
  }

  static CompressionOptions compression(ConfigFields fields) {
    return CompressionOptions.read(fields, CompressionMode.S2_AUTO, CompressionMode.S2_AUTO);
  }

  @Override
  public void test(Optional<LeafOptions> own, ConfigView all, Problems problems) {
    Position at =
        all.root()
            .findLast("leafnodes", "leaf")
            .map(ConfigMap.Entry::keyPosition)
            .orElse(Position.none());
    own.flatMap(LeafSection::unreadableFile).ifPresent(text -> problems.error(at, text));
  }

  /** Describes the first file for TLS that cannot be read. Blocks on files. */
  public static Optional<String> unreadableFile(LeafOptions options) {
    List<TlsOptions> blocks = new ArrayList<>();
    options.listener().tls().ifPresent(blocks::add);
    for (RemoteOptions remote : options.remotes()) {
      remote.tls().ifPresent(blocks::add);
      remote.proxyTls().ifPresent(blocks::add);
    }
    List<String> files = new ArrayList<>();
    for (TlsOptions tls : blocks) {
      files.add(tls.caFile());
      tls.certificates().forEach(pair -> files.addAll(List.of(pair.certFile(), pair.keyFile())));
    }
    return files.stream()
        .filter(file -> !file.isEmpty() && !Files.isReadable(Path.of(file)))
        .findFirst()
        .map(file -> "leafnodes: the file " + Quoted.of(file) + " cannot be read");
  }

  /** Remotes, compression and TLS may change; everything else needs a restart (RLD-07). */
  @Override
  public ReloadPlan plan(Optional<LeafOptions> from, Optional<LeafOptions> to) {
    return from.isEmpty() && to.isEmpty()
        ? ReloadPlan.unchanged()
        : plan(from.orElseGet(LeafSection::none), to.orElseGet(LeafSection::none));
  }

  private ReloadPlan plan(LeafOptions from, LeafOptions to) {
    Map<String, Object> wanted = fixed(to);
    if (LinkAddresses.stays(
        from.listener().listen(), to.listener().listen(), boundPort.getAsInt())) {
      wanted.put("listen", from.listener().listen());
    }
    for (Map.Entry<String, Object> now : fixed(from).entrySet()) {
      if (!now.getValue().equals(wanted.get(now.getKey()))) {
        return ReloadPlan.reject(
            "config reload not supported for LeafNode: a change of "
                + now.getKey()
                + " needs a restart");
      }
    }
    return unreadableFile(to).map(ReloadPlan::reject).orElseGet(() -> change.apply(to));
  }

  private static Map<String, Object> fixed(LeafOptions options) {
    ListenerOptions listener = options.listener();
    Map<String, Object> fixed = new LinkedHashMap<>();
    fixed.put("listen", listener.listen());
    fixed.put("advertise", List.of(listener.advertise(), listener.noAdvertise()));
    fixed.put(
        "authorization",
        List.of(Set.copyOf(listener.access().users()), listener.access().account()));
    fixed.put("min_version", listener.minVersion());
    fixed.put("check_stream_subjects", listener.checksStreamSubjects());
    fixed.put("pings or write limits", options.timing());
    fixed.put("isolate_leafnode_interest", options.isolates());
    fixed.put("share_object_stores", options.sharesObjectStores());
    fixed.put(DEFAULT_DOMAINS, options.defaultDomains());
    return fixed;
  }
}
