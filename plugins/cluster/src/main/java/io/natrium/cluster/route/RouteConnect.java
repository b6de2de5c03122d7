package io.natrium.cluster.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;

/**
 * What a server shows that opens a route. Immutable. Its text form hides the password.
 *
 * @param cluster the cluster that it is in
 * @param dynamic whether it would take another name for it
 */
record RouteConnect(
    String id, String user, String password, String cluster, boolean dynamic, String wrongPort) {

  private static final String CLIENT = "attempted to connect to route port";

  static RouteConnect read(byte[] buffer, int start, int end) {
    JsonObject fields = JsonObject.read(new String(buffer, start, end - start, UTF_8));
    String gateway = fields.text("gateway");
    String wrongPort = fields.has("lang") ? CLIENT : "";
    if (!gateway.isEmpty()) {
      wrongPort = "Rejecting connection from gateway \"" + gateway + "\" on the Route port";
    }
    return new RouteConnect(
        fields.text("name"),
        fields.text("user"),
        fields.text("pass"),
        fields.text("cluster"),
        fields.flag("cluster_dynamic"),
        wrongPort);
  }

  byte[] frame(boolean encrypted) {
    JsonOut out = new JsonOut().beginObject();
    out.name("echo").value(true).name("verbose").value(false).name("pedantic").value(false);
    out.optional("user", user).optional("pass", password);
    out.name("tls_required").value(encrypted).name("headers").value(true);
    out.name("name").value(id).name("cluster").value(cluster);
    out.optional("cluster_dynamic", dynamic).name("lnoc").value(true);
    out.name("lnocu").value(true).name("ln").value(true);
    return ("CONNECT " + out.endObject().text() + "\r\n").getBytes(UTF_8);
  }

  @Override
  public String toString() {
    return "RouteConnect[" + id + ", " + user + ", password hidden]";
  }
}
