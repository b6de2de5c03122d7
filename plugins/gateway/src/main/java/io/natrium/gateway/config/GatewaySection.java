package io.natrium.gateway.config;

import io.natrium.shared.link.StreamsElsewhere;
import io.natrium.shared.link.config.LinkAccess;
import io.natrium.shared.link.config.LinkAddresses;
import io.natrium.shared.link.config.LinkTiming;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Reads {@code gateway}. Thread: the reader of the configuration. */
public final class GatewaySection implements ConfigSection<GatewayOptions> {

  private static final String KEY = "gateway";

  private final Function<GatewayOptions, ReloadPlan> reload;
  private final IntSupplier boundPort;

  /**
   * Makes the section.
   *
   * @param reload plans for new options, in which only certificates and other clusters differ
   */
  public GatewaySection(Function<GatewayOptions, ReloadPlan> reload, IntSupplier boundPort) {
    this.boundPort = boundPort;
    this.reload = reload;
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
  public GatewayOptions defaults() {
    return GatewayOptions.NONE;
  }

  @Override
  public GatewayOptions read(ConfigFields fields, Problems problems) {
    boolean hasRoutes =
        LinkAddresses.foreignBlock(fields, "cluster")
            .filter(block -> LinkAddresses.listen(block).port() != 0)
            .isPresent();
    return fields
        .fields(KEY)
        .map(block -> readBlock(block, hasRoutes, !hasRoutes && !StreamsElsewhere.areHere(fields)))
        .orElse(GatewayOptions.NONE);
  }

  private static GatewayOptions readBlock(
      ConfigFields block, boolean hasRoutes, boolean borrowsStreams) {
    Optional<TlsOptions> tls = tls(block);
    Optional<ConfigFields> authorization = block.fields("authorization");
    GatewayOptions options =
        new GatewayOptions(
            block.text("name").orElse(""),
            LinkAddresses.listen(block),
            LinkAddresses.advertise(block, "advertise"),
            remotes(block),
            block.bool("reject_unknown", "reject_unknown_cluster").orElse(false),
            authorization
                .map(fields -> LinkAccess.read(fields, "Gateway", tls))
                .orElse(LinkAccess.open(tls)),
            tls,
            LinkTiming.read(block),
            hasRoutes,
            borrowsStreams);
    checkName(block, options);
    if (options.timing().pingsLessOftenThan(GatewayOptions.LONGEST_PING)) {
      block
          .problems()
          .warning(
              block.positionOf("ping_interval"),
              "Gateway 'ping_interval' will reset to 15s which is the max for gateways");
    }
    authorization.ifPresent(ConfigFields::finish);
    block.finish();
    return options;
  }

  private static void checkName(ConfigFields block, GatewayOptions options) {
    String name = options.name();
    if (name.contains(" ")) {
      block.error("name", "gateway name cannot contain spaces");
    } else if (name.equals("_")) {
      block.error("name", "cluster name is reserved");
    } else if (name.isEmpty() && options.listens()) {
      block.error("name", "gateway has no name: give it the name of the cluster");
    } else if (!name.isEmpty() && !options.listens()) {
      block.error(
          "name", "gateway \"" + name + "\" has no port specified (select -1 for random port)");
    }
  }

  private static Optional<TlsOptions> tls(ConfigFields block) {
    return block
        .entry("tls")
        .map(entry -> TlsOptions.read(entry, block.problems(), false).mutual());
  }

  private static List<RemoteGateway> remotes(ConfigFields block) {
    List<RemoteGateway> remotes = new ArrayList<>();
    for (ConfigValue entry : block.list("gateways").map(ConfigList::values).orElse(List.of())) {
      if (entry instanceof ConfigMap map) {
        remotes.add(remote(ConfigFields.of(map, block.problems()), remotes.size()));
      } else {
        block
            .problems()
            .error(
                entry.position(), "Expected gateway entry to be a map/struct, got " + entry.kind());
      }
    }
    return remotes;
  }

  private static RemoteGateway remote(ConfigFields fields, int index) {
    String name = fields.text("name").orElse("");
    List<LinkUrl> urls = new ArrayList<>(LinkAddresses.urls(fields, "url", KEY));
    urls.addAll(LinkAddresses.urls(fields, "urls", KEY));
    if (name.isEmpty()) {
      fields.error("name", "gateway in the list " + index + " has no name");
    } else if (urls.isEmpty()) {
      fields.error("name", "gateway \"" + name + "\" has no URL");
    }
    RemoteGateway remote = new RemoteGateway(name, urls, tls(fields));
    fields.finish();
    return remote;
  }

  @Override
  public ReloadPlan plan(GatewayOptions from, GatewayOptions to) {
    if (!from.fixed().equals(to.fixed())
        || !LinkAddresses.stays(from.listen(), to.listen(), boundPort.getAsInt())) {
      return ReloadPlan.reject(
          "config reload not supported for Gateway, except for tls, gateways and reject_unknown_cluster: restart the server");
    }
    // The files of certificates may have changed although their names have not.
    return from.equals(to) && to.allTls().isEmpty() ? ReloadPlan.unchanged() : reload.apply(to);
  }
}
