package io.natrium.kernel.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonOut;

/**
 * Writes INFO, its fields in the reference's order. What all clients get is written once.
 * Immutable.
 */
final class InfoDocument {

  private static final int API_LEVEL = 5;

  private final ServerInfo server;
  private final String head;
  private final String tail;

  InfoDocument(ServerInfo server) {
    this.server = server;
    JsonOut info = new JsonOut().beginObject();
    info.name("server_id").value(server.id());
    info.name("server_name").value(server.name());
    info.name("version").value(server.version());
    info.name("proto").value(1);
    info.optional("git_commit", server.commit());
    info.name("go").value(server.runtime());
    info.name("host").value(server.host());
    info.name("port").value(server.port());
    info.name("headers").value(server.headers());
    head = "INFO {" + fields(info) + ',';
    info = new JsonOut().beginObject();
    info.name("api_lvl").value(API_LEVEL);
    info.name("xkey").value(server.curveKey());
    info.name("natrium").value(server.build());
    tail = ',' + fields(info) + "} \r\n";
  }

  ServerInfo server() {
    return server;
  }

  byte[] write(ConnectionFacts about) {
    JsonOut info = new JsonOut().beginObject();
    info.optional("auth_required", about.authRequired());
    info.optional("tls_required", about.tlsRequired());
    info.optional("tls_verify", about.tlsVerify());
    info.optional("tls_available", about.tlsAvailable());
    info.name("max_payload").value(about.maxPayload());
    info.optional("jetstream", server.others().jetStream());
    info.name("client_id").value(about.id());
    info.optional("client_ip", about.host());
    info.optional("nonce", about.nonce());
    info.optional("cluster", server.others().cluster());
    info.optional("domain", server.others().domain());
    info.optional("connect_urls", server.connectUrls());
    info.optional("ldm", server.lameDuck());
    info.optional("connect_info", about.connectInfo());
    info.optional("remote_account", about.account());
    info.optional("acc_is_sys", about.systemAccount());
    return (head + fields(info) + tail).getBytes(UTF_8);
  }

  private static String fields(JsonOut openObject) {
    return openObject.toString().substring(1);
  }

  /** The fields of INFO that differ by connection; empty text is left out. */
  record ConnectionFacts(
      long id,
      String host,
      String nonce,
      boolean authRequired,
      boolean tlsRequired,
      boolean tlsVerify,
      boolean tlsAvailable,
      int maxPayload,
      boolean connectInfo,
      String account,
      boolean systemAccount) {}
}
