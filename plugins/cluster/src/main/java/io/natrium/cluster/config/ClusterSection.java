package io.natrium.cluster.config;

import io.natrium.shared.link.StreamsElsewhere;
import io.natrium.shared.link.config.CompressionMode;
import io.natrium.shared.link.config.CompressionOptions;
import io.natrium.shared.link.config.LinkAccess;
import io.natrium.shared.link.config.LinkAddresses;
import io.natrium.shared.link.config.LinkTiming;
import io.natrium.spi.account.PermissionsReader;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** Reads {@code cluster}. Thread: the reader of the configuration. */
public final class ClusterSection implements ConfigSection<ClusterOptions> {

  /** How many connections there are between two servers at most. */
  public static final int MOST_CONNECTIONS = 1024;

  /** The longest time between two pings on a route. */
  public static final Duration LONGEST_PING = Duration.ofSeconds(30);

  static final int STANDARD_POOL = 3;

  private static final String KEY = "cluster";

  private final BiFunction<ClusterOptions, ClusterOptions, ReloadPlan> changes;
  private final IntSupplier boundPort;

  /**
   * Makes the section.
   *
   * @param changes plans a reload from the former to the new options
   */
  public ClusterSection(
      BiFunction<ClusterOptions, ClusterOptions, ReloadPlan> changes, IntSupplier boundPort) {
    this.boundPort = boundPort;
    this.changes = changes;
  }

  @Override
  public String name() {
    return KEY;
  }

  @Override
  public Set<String> keys() {
    return Set.of(KEY);
  }

  @Override
  public ClusterOptions defaults() {
    return ClusterOptions.NONE;
  }

  @Override
  public ClusterOptions read(ConfigFields fields, Problems problems) {
    String gateway =
        LinkAddresses.foreignBlock(fields, "gateway")
            .flatMap(block -> block.text("name"))
            .orElse("");
    return fields
        .fields(KEY)
        .map(block -> readBlock(block, gateway, StreamsElsewhere.areHere(fields)))
        .orElse(ClusterOptions.NONE);
  }

  private static ClusterOptions readBlock(
      ConfigFields block, String gateway, boolean hasJetStream) {
    Optional<TlsOptions> tls =
        block.entry("tls").map(entry -> TlsOptions.read(entry, block.problems(), false).mutual());
    Access access = access(block, tls);
    Optional<Permissions> permissions =
        block.value("permissions").flatMap(new PermissionsReader(block.problems())::read);
    if (permissions.flatMap(Permissions::responses).isPresent()) {
      block.error("permissions", "Cluster permissions do not support dynamic responses");
    }
    if (permissions.isPresent()
        && access.permissions().filter(older -> !older.equals(permissions.get())).isPresent()) {
      block.error(
          "permissions", "these permissions would replace those in authorization; join the two");
    }
    permissions.or(access::permissions).ifPresent(rules -> checkExports(block, rules));
    ClusterOptions options =
        new ClusterOptions(
            name(block, gateway),
            LinkAddresses.listen(block),
            LinkAddresses.advertise(block, "advertise", "cluster_advertise"),
            block.bool("no_advertise").orElse(false),
            LinkAddresses.urls(block, "routes", "route"),
            poolSize(block),
            pinnedAccounts(block),
            CompressionOptions.read(block, CompressionMode.S2_FAST, CompressionMode.ACCEPT),
            access.rule(),
            permissions.or(access::permissions),
            tls,
            LinkTiming.read(block),
            hasJetStream);
    if (options.timing().pingsLessOftenThan(LONGEST_PING)) {
      block
          .problems()
          .warning(
              block.positionOf("ping_interval"),
              "Cluster 'ping_interval' will reset to 30s which is the max for routes");
    }
    block.finish();
    return options;
  }

  /** The name of the gateway, if there is one, is that of the cluster. */
  private static String name(ConfigFields block, String gateway) {
    String name = block.text("name").filter(text -> !text.isEmpty()).orElse(gateway);
    if (name.indexOf(' ') >= 0) {
      block.error("name", "cluster name cannot contain spaces or new lines");
    } else if (name.equals("_")) {
      block.error("name", "cluster name is reserved");
    } else if (!gateway.isEmpty() && !gateway.equals(name)) {
      block.error("name", "cluster name conflicts between cluster and gateway definitions");
    }
    return name;
  }

  private static List<String> pinnedAccounts(ConfigFields block) {
    Set<String> accounts = new LinkedHashSet<>();
    for (String account : block.texts("accounts").orElse(List.of())) {
      if (!accounts.add(account)) {
        String text = "found duplicate account name %s in pinned accounts list";
        block.problems().warning(block.positionOf("accounts"), text.formatted(Quoted.of(account)));
      }
    }
    return List.copyOf(accounts);
  }

  /** A user's rule may name a queue group. A route's is only matched against subjects. */
  private static void checkExports(ConfigFields block, Permissions permissions) {
    Position position = block.positionOf("permissions", "authorization");
    Consumer<String> warn = text -> block.problems().warning(position, text);
    permissions
        .subscribe()
        .ifPresent(
            rules -> {
              invalid("allow", rules.allow().orElse(List.of())).forEach(warn);
              invalid("deny", rules.deny()).forEach(text -> block.problems().error(position, text));
            });
  }

  private static Stream<String> invalid(String list, List<String> subjects) {
    String text = "cluster export %s: subject %s is not a valid subject";
    return subjects.stream()
        .filter(subject -> !Subjects.isValid(subject))
        .map(subject -> text.formatted(list, Quoted.of(subject)));
  }

  private static int poolSize(ConfigFields block) {
    int size = block.smallInteger("pool_size").orElse(0);
    if (size > MOST_CONNECTIONS) {
      block.error("pool_size", "more than " + MOST_CONNECTIONS + " connections to each server");
    }
    return size == 0 ? STANDARD_POOL : Math.max(0, size);
  }

  private record Access(LinkAccess rule, Optional<Permissions> permissions) {}

  private static Access access(ConfigFields block, Optional<TlsOptions> tls) {

    Optional<ConfigFields> inner = block.fields("authorization", "authentication");
    if (inner.isEmpty()) {
      return new Access(LinkAccess.open(tls), Optional.empty());
    }
    ConfigFields fields = inner.get();
    LinkAccess rule = LinkAccess.read(fields, "Cluster", tls);
    Optional<Permissions> permissions =
        fields
            .value("default_permissions", "permissions")
            .flatMap(new PermissionsReader(block.problems())::read);
    if (permissions.isPresent()) {
      block
          .problems()
          .warning(
              fields.positionOf("default_permissions", "permissions"),
              "setting \"permissions\" within cluster authorization block is deprecated");
    }
    fields.finish();
    return new Access(rule, permissions);
  }

  @Override
  public void check(ClusterOptions own, ConfigView all, Problems problems) {
    Optional<ConfigMap.Entry> entry = all.root().findLast(KEY);
    if (entry.isEmpty()) {
      return;
    }
    Position position = entry.get().keyPosition();
    if (!own.listens() && !own.routes().isEmpty()) {
      problems.warning(
          position, "routes have no effect without a port for other servers, e.g. port: 6222");
    }
  }

  @Override
  public ReloadPlan plan(ClusterOptions from, ClusterOptions to) {
    if (from.equals(to) && to.tls().isEmpty()) { // files of certificates may have changed
      return ReloadPlan.unchanged();
    }
    if (!LinkAddresses.stays(from.listen(), to.listen(), boundPort.getAsInt())) {
      return ReloadPlan.reject("config reload not supported for Cluster: restart the server");
    }
    return changes.apply(from, to);
  }
}
