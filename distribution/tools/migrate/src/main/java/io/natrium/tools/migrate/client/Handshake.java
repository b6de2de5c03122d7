package io.natrium.tools.migrate.client;

import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * A socket whose server has greeted, with TLS if either side wants that.
 *
 * @param plain the socket below TLS, whose close never blocks
 */
record Handshake(Socket plain, Socket socket, JsonObject info) {
  static final int TIMEOUT_MILLIS = 3_000;
  private static final int GREETING_MILLIS = 15_000;

  /** Connects a new socket. */
  static Handshake of(Socket plain, ServerUrl server, Tls tls) throws IOException {
    plain.connect(new InetSocketAddress(server.host(), server.port()), TIMEOUT_MILLIS);
    plain.setSoTimeout(GREETING_MILLIS);
    plain.setTcpNoDelay(true);
    Socket socket = tls.isFirst() ? tls.secure(plain, server) : plain;
    String line =
        new ProtocolInput(
                socket.getInputStream(),
                timeouts -> {
                  throw new IOException("no INFO arrives; it may expect TLS first");
                })
            .line();
    if (!line.startsWith("INFO {")) {
      throw new IOException("it is not a NATS server");
    }
    JsonObject info = JsonObject.read(line.substring("INFO ".length()));
    if (!tls.isFirst() && (server.isTls() || tls.isRequired() || info.flag("tls_required"))) {
      if (!info.flag("tls_required") && !info.flag("tls_available")) {
        throw new IOException("it does not offer TLS");
      }
      if (info.flag("tls_verify") && !tls.hasIdentity()) {
        throw new IOException(
            "it wants a client certificate; name one with " + tls.flag(Setting.TLSCERT));
      }
      socket = tls.secure(plain, server);
    }
    plain.setSoTimeout(TIMEOUT_MILLIS);
    return new Handshake(plain, socket, info);
  }
}
