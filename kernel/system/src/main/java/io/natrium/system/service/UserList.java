package io.natrium.system.service;

import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionTable;
import io.natrium.shared.system.ConnectionView;
import io.natrium.spi.account.UserDirectory;
import io.natrium.spi.account.UserSpec;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists users with their permissions and without their secrets: those of the configuration, and the
 * connected ones, since the server knows a user of a JWT or callout only then. It is no monitoring
 * document, because the HTTP port would serve that to everybody. Thread: any but a loop.
 */
record UserList(UserDirectory configured, ConnectionTable connections) {

  private static final int MAX_USERS = 1024;

  /** Two JWTs of one user may have different permissions. */
  private record Identity(String account, String user, Optional<Permissions> permissions) {}

  private static final class Row {
    final Identity identity;
    @Nullable UserSpec spec;
    String accountName;
    String userName = "";
    int connections;

    Row(Identity identity) {
      this.identity = identity;
      accountName = identity.account();
    }

    boolean has(String text) {
      return Stream.of(identity.account(), identity.user(), accountName, userName)
          .anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(text));
    }
  }

  void write(MonitorRequest request, JsonOut out) {
    String search = request.text("search").toLowerCase(Locale.ROOT);
    int limit = Math.min(MAX_USERS, request.limit(MAX_USERS));
    List<Row> found =
        rows()
            .filter(row -> row.has(search))
            .sorted(
                Comparator.comparing((Row row) -> row.identity.account())
                    .thenComparing(row -> row.identity.user()))
            .toList();
    out.beginObject().name("total").value(found.size());
    out.name("offset").value(request.offset()).name("limit").value(limit);
    out.name("users").beginArray();
    found.stream().skip(request.offset()).limit(limit).forEach(row -> writeRow(row, out));
    out.endArray().endObject();
  }

  private Stream<Row> rows() {
    Map<Identity, Row> rows = new LinkedHashMap<>();
    for (UserSpec spec : configured.users()) {
      Identity identity = new Identity(spec.account(), spec.id(), spec.permissions());
      rows.computeIfAbsent(identity, Row::new).spec = spec;
    }
    for (ConnectionView connection : connections.open()) {
      if (connection.account().isPresent()) {
        ConnectionSnapshot shown = connection.snapshot();
        Identity identity =
            new Identity(shown.account(), shown.user(), connection.grant().permissions());
        Row row = rows.computeIfAbsent(identity, Row::new);
        row.accountName = shown.accountLabel();
        row.userName = connection.grant().token().name();
        row.connections++;
      }
    }
    return rows.values().stream();
  }

  private static void writeRow(Row row, JsonOut out) {
    out.beginObject().name("user").value(row.identity.user()).optional("user_name", row.userName);
    out.name("account").value(row.identity.account()).name("account_name").value(row.accountName);
    out.name("configured").value(row.spec != null).name("connections").value(row.connections);
    if (row.spec != null) {
      out.optional(
          "allowed_connection_types",
          row.spec.connectionTypes().stream().map(Enum::name).sorted().toList());
    }
    row.identity.permissions().ifPresent(rules -> UserDocument.permissions(out, rules, true));
    out.endObject();
  }
}
