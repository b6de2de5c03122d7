package io.natrium.cluster.mesh;

import io.natrium.cluster.config.ClusterOptions;
import io.natrium.cluster.route.ClusterName;
import io.natrium.cluster.route.RouteInfo;
import io.natrium.shared.link.ServerFields;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.plugin.ServerProfile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** What this server says of itself to the others of the cluster. Thread: any. */
public final class OwnInfo implements Supplier<RouteInfo> {

  private final ServerIdentity server;
  private final Supplier<ClusterOptions> options;
  private final Supplier<Optional<ServerProfile>> profile;
  private final ClusterName clusterName;
  private final Map<String, Object> added = new ConcurrentHashMap<>();
  private volatile int port;
  private volatile boolean leaving;

  public OwnInfo(
      ServerIdentity server,
      Supplier<ClusterOptions> options,
      Supplier<Optional<ServerProfile>> profile,
      ClusterName clusterName) {
    this.server = server;
    this.options = options;
    this.profile = profile;
    this.clusterName = clusterName;
  }

  /** Sets the port that is really bound. */
  public void port(int bound) {
    port = bound;
  }

  /** Adds a field of another plugin. */
  Registration add(String field, Object value) {
    added.put(field, value);
    return () -> added.remove(field, value);
  }

  /** From now on clients are kept away. */
  public void leaves() {
    leaving = true;
  }

  @Override
  public RouteInfo get() {
    ClusterOptions now = options.get();
    Optional<HostPort> advertised = now.advertise();
    String host = advertised.map(HostPort::host).orElse(now.listen().host());
    int told = advertised.map(HostPort::port).filter(number -> number > 0).orElse(port);
    Map<String, Object> fields =
        ServerFields.of(server, new HostPort(host, told), now.terms(), profile.get());
    advertised.ifPresent(
        address -> fields.put("ip", "nats-route://" + new HostPort(host, told) + '/'));
    fields.put("cluster", clusterName.current());
    if (clusterName.isDynamic()) {
      fields.put("cluster_dynamic", true);
    }
    fields.putAll(added);
    if (!now.noAdvertise() && !leaving) {
      putUnlessEmpty(fields, "connect_urls", profile.get().map(ServerProfile::connectUrls));
    } else {
      fields.remove("ws_connect_urls");
    }
    if (leaving) {
      fields.put("ldm", true);
    }
    now.permissions().flatMap(Permissions::publish).ifPresent(it -> put(fields, "import", it));
    now.permissions().flatMap(Permissions::subscribe).ifPresent(it -> put(fields, "export", it));
    fields.put("lnoc", true);
    fields.put("lnocu", true);
    fields.put("ln", true);
    if (now.poolSize() > 0) {
      fields.put("route_pool_size", now.poolSize());
    }
    return new RouteInfo(new JsonObject(fields));
  }

  private static void put(Map<String, Object> fields, String name, SubjectRules rules) {
    Map<String, Object> value = new LinkedHashMap<>();
    rules.allow().ifPresent(allow -> value.put("allow", allow));
    putUnlessEmpty(value, "deny", Optional.of(rules.deny()));
    fields.put(name, value);
  }

  private static void putUnlessEmpty(
      Map<String, Object> fields, String name, Optional<List<String>> values) {
    values.filter(list -> !list.isEmpty()).ifPresent(list -> fields.put(name, list));
  }
}
