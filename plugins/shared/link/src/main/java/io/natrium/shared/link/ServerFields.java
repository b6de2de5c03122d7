package io.natrium.shared.link;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.plugin.ServerProfile;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The fields with which the INFO of routes and gateways begins. Thread: any. */
public final class ServerFields {

  /** The level of the protocol from which on servers go on with traces. */
  public static final int TRACING = 3;

  /** Stands in the description of the build, so that INFO has only the fields of nats-server's. */
  private static final String READ_LIMITS = '+' + ReadLimit.APPLIED;

  private static final String ORIGINS = "+natrium_origins";

  private ServerFields() {}

  /** Whether the server with this INFO takes {@code LS+} and {@code LMSG} over gateways. */
  public static boolean takesOrigins(JsonObject info) {
    return info.members().get("go") instanceof String build && build.contains(ORIGINS);
  }

  /** Whether the server with this INFO applies the read limits of its clients. */
  public static boolean appliesReadLimits(JsonObject info) {
    return info.members().get("go") instanceof String build && build.contains(READ_LIMITS);
  }

  /** The fields in their order, in a map to which the caller adds. */
  public static Map<String, Object> of(
      ServerIdentity server,
      HostPort address,
      LinkLogin.Terms terms,
      Optional<ServerProfile> profile) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("server_id", server.id());
    fields.put("server_name", server.name());
    fields.put("version", server.version());
    fields.put("proto", TRACING);
    fields.put("go", "java" + Runtime.version().feature() + READ_LIMITS + ORIGINS);
    fields.put("host", address.host());
    fields.put("port", address.port());
    fields.put("headers", true);
    if (!terms.access().user().isEmpty()) {
      fields.put("auth_required", true);
    }
    if (terms.tls().isPresent()) {
      fields.put("tls_required", true);
      fields.put("tls_verify", true);
    }
    fields.put("max_payload", profile.map(ServerProfile::maxPayload).orElse(1 << 20));
    return fields;
  }
}
