package io.natrium.cluster.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.cluster.config.ClusterSection;
import io.natrium.shared.link.ProtocolException;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a server of the cluster says of itself in INFO. Fields that mean nothing here are kept,
 * since the INFO of a new server is passed on to the others. Immutable.
 */
public record RouteInfo(JsonObject fields) {

  /** How a server that hears of another one passes that on. */
  public static final int GOSSIP_DEFAULT = 0;

  /** It does not. */
  public static final int GOSSIP_DISABLED = 1;

  /** It does, though it would not by itself. */
  public static final int GOSSIP_OVERRIDE = 2;

  /** Makes one of fields, which may be texts, numbers, booleans, lists and maps of them. */
  static RouteInfo of(Map<String, Object> fields) {
    return new RouteInfo(new JsonObject(fields));
  }

  static RouteInfo read(byte[] buffer, int start, int end) {
    return new RouteInfo(JsonObject.read(new String(buffer, start, end - start, UTF_8)));
  }

  /** The public key of the server. */
  public String id() {
    return fields.text("server_id");
  }

  public String name() {
    return fields.text("server_name");
  }

  public String cluster() {
    return fields.text("cluster");
  }

  boolean hasDynamicCluster() {
    return fields.flag("cluster_dynamic");
  }

  int protocol() {
    return (int) fields.number("proto");
  }

  /** 0 for a server without pools. */
  public int poolSize() {
    long size = fields.number("route_pool_size");
    if (size > ClusterSection.MOST_CONNECTIONS) {
      throw new ProtocolException("a pool of " + size + " connections is too large");
    }
    return (int) Math.max(0, size);
  }

  public int poolIndex() {
    return (int) fields.number("route_pool_idx");
  }

  /** The account that the connection is for, empty for those of the pool. */
  public String account() {
    return fields.text("route_account");
  }

  public int gossipMode() {
    return (int) fields.number("gossip_mode");
  }

  String compression() {
    return fields.text("compression");
  }

  /** What the server lets others subscribe to, null for everything. */
  public Object exports() {
    return fields.members().get("export");
  }

  public boolean isLeaving() {
    return fields.flag("ldm");
  }

  public List<String> connectUrls() {
    return fields.texts("connect_urls");
  }

  public List<String> websocketUrls() {
    return fields.texts("ws_connect_urls");
  }

  /** Where the server takes routes, if it says so itself. */
  public LinkUrl address() {
    return fields.has("ip")
        ? LinkUrl.parse(fields.text("ip").replaceAll("/$", ""))
        : new LinkUrl(fields.text("host"), (int) fields.number("port"), "", "");
  }

  /** The same with another value of a field, null to leave it out. */
  public RouteInfo with(String name, Object value) {
    Map<String, Object> changed = new LinkedHashMap<>(fields.members());
    if (value == null) {
      changed.remove(name);
    } else {
      changed.put(name, value);
    }
    return of(changed);
  }

  /** The same with the address that its connection shows, where the server names none. */
  RouteInfo from(String host) {
    String address = new HostPort(host, (int) fields.number("port")).toString();
    return fields.text("ip").isEmpty() ? with("ip", "nats-route://" + address + '/') : this;
  }

  /** The whole line. */
  public byte[] frame() {
    return ("INFO " + new JsonOut().tree(fields.members()).text() + "\r\n").getBytes(UTF_8);
  }
}
