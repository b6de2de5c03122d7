package io.natrium.gateway.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.link.ServerFields;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * An INFO between gateways: what a server says of itself or of a cluster, or a command. Immutable.
 */
record GatewayInfo(JsonObject fields) {

  /** Names a cluster and its addresses. */
  static final int GOSSIP = 1;

  /** The list of an account's interest begins. */
  static final int INTEREST_BEGINS = 2;

  /** The list is complete. */
  static final int INTEREST_COMPLETE = 3;

  /**
   * In the description of the build, says that {@link #DOMAINS} is absent only without JetStream.
   */
  static final String NAMES_DOMAINS = "+natrium_domains";

  /** The field with the JetStream domains of the server's cluster. */
  static final String DOMAINS = "natrium_domains";

  private static final int MOST_URLS = 1024;

  static GatewayInfo read(byte[] buffer, int start, int end) {
    return new GatewayInfo(JsonObject.read(new String(buffer, start, end - start, UTF_8)));
  }

  static GatewayInfo gossip(String serverId, String cluster, List<LinkUrl> urls) {
    return new GatewayInfo(
        new JsonObject(
            Map.of(
                "server_id",
                serverId,
                "gateway",
                cluster,
                "gateway_urls",
                urls.stream().map(LinkUrl::toString).toList(),
                "gateway_cmd",
                GOSSIP)));
  }

  static GatewayInfo aboutAccount(int command, String cluster, String account) {
    String payload = Base64.getEncoder().encodeToString(account.getBytes(UTF_8));
    return new GatewayInfo(
        new JsonObject(
            Map.of("gateway", cluster, "gateway_cmd", command, "gateway_cmd_payload", payload)));
  }

  String serverId() {
    return fields.text("server_id");
  }

  String serverName() {
    return fields.text("server_name");
  }

  String cluster() {
    return fields.text("gateway");
  }

  List<String> domains() {
    return fields.texts(DOMAINS);
  }

  boolean namesDomains() {
    return fields.members().get("go") instanceof String build && build.contains(NAMES_DOMAINS);
  }

  boolean traces() {
    return fields.number("proto") >= ServerFields.TRACING;
  }

  /** True if the server tells all interest without being asked, as nats-server does since 2.9. */
  boolean isInterestOnly() {
    return fields.flag("gateway_iom");
  }

  /** 0 where the server describes itself. */
  int command() {
    return (int) fields.number("gateway_cmd");
  }

  /** The account of a command. */
  String account() {
    return new String(Base64.getDecoder().decode(fields.text("gateway_cmd_payload")), UTF_8);
  }

  /** Where the servers of the cluster take gateways. */
  List<LinkUrl> urls() {
    return fields.texts("gateway_urls").stream().limit(MOST_URLS).map(LinkUrl::parse).toList();
  }

  byte[] frame() {
    return ("INFO " + new JsonOut().tree(fields.members()).text() + "\r\n").getBytes(UTF_8);
  }
}
