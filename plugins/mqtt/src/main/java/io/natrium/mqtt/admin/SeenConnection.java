package io.natrium.mqtt.admin;

import io.natrium.mqtt.session.Presence;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.AccountHash;
import java.time.Instant;
import java.util.List;

/** An open or closed connection, as {@link ClusterConnections} writes it. Immutable. */
record SeenConnection(JsonObject fields) {
  String account() {
    return fields.text("account");
  }

  String user() {
    return fields.text("user");
  }

  boolean isOpen() {
    return !fields.has("stop");
  }

  /** What operators are shown of it. */
  JsonObject details() {
    return fields.object("details");
  }

  /** When it was closed, or else opened. */
  Instant time() {
    return Instant.parse(fields.text("stop", details().text("start")));
  }

  Presence.Disconnect end() {
    return new Presence.Disconnect(time().toEpochMilli(), fields.text("reason"));
  }

  /** Whether it is at the server that holds a session. */
  boolean isAtHolderOf(StoredSession session) {
    return session.server().endsWith(AccountHash.of(details().text("server")));
  }

  /** Its topic filters, or the first of very many. */
  List<String> filters() {
    return fields.texts("filters");
  }

  long filterCount() {
    return fields.number("num_filters");
  }
}
