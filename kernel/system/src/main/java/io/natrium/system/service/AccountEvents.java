package io.natrium.system.service;

import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.AccountView;
import io.natrium.shared.system.CompletedTrace;
import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionView;
import io.natrium.shared.system.LoginFailure;
import io.natrium.shared.system.SystemPort;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.TokenInfo;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.InternalClient;
import io.natrium.system.monitor.AccountsDocument;
import io.natrium.system.monitor.ServerHeader;
import io.natrium.system.monitor.ServerStatsDocument;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Publishes events about connections in the system account. Thread: any; works on its executor. */
public final class AccountEvents {

  private static final String CONNECTIONS = "io.nats.server.advisory.v1.account_connections";
  private static final String DISCONNECT = "io.nats.server.advisory.v1.client_disconnect";
  private static final String REFUSED = "$SYS.ACCOUNT.CLIENT.AUTH.ERR";
  private static final int ID_BYTES = 16;
  private static final int ID_LENGTH = 22;
  private static final int RADIX = 36;

  private final InternalClient client;
  private final Function<String, InternalClient> clients;
  private final ServerHeader header;
  private final AccountTable accounts;
  private final AccountsDocument documents;
  private final Executor executor;
  private final TraceDocuments traces;
  private final SecureRandom random = new SecureRandom();
  private final Set<AccountView> moved = ConcurrentHashMap.newKeySet();

  public AccountEvents(
      SystemPort port, ServerHeader header, AccountsDocument documents, Executor executor) {
    this.client = port.client();
    this.clients = port::client;
    this.header = header;
    this.accounts = port.accounts();
    this.documents = documents;
    this.executor = executor;
    this.traces = new TraceDocuments(clients, header);
  }

  public void connected(ConnectionView session) {
    AccountView account = shownIn(session);
    String subject = "$SYS.ACCOUNT." + account.name() + ".CONNECT";
    if (isHeard(session, subject)) {
      Instant now = Instant.now();
      executor.execute(() -> tell(subject, out -> connect(out, session.snapshot(), account, now)));
    }
  }

  public void disconnected(ConnectionView session, CloseReason reason) {
    AccountView account = shownIn(session);
    String subject = "$SYS.ACCOUNT." + account.name() + ".DISCONNECT";
    if (isHeard(session, subject)) {
      Instant now = Instant.now();
      executor.execute(
          () -> tell(subject, out -> disconnect(out, session.snapshot(), account, reason, now)));
    }
  }

  /** Looked up on the loop, since waking a thread costs a tenth of a connection. */
  private boolean isHeard(ConnectionView session, String subject) {
    return accounts.hasSystem() && session.systemHasInterest(subject);
  }

  /** A client that never authenticated is shown in the default account, as in nats-server. */
  private AccountView shownIn(ConnectionView session) {
    return session.account().orElseGet(accounts::global);
  }

  public void refused(ConnectionView session, LoginFailure error) {
    AccountView account = shownIn(session);
    AuthDecision.Deny verdict = error.verdict();
    Instant now = Instant.now();
    executor.execute(
        () -> {
          String reason = error.reason().text();
          String told = verdict.explanation().isEmpty() ? reason : verdict.explanation();
          Ending ending = new Ending(session.snapshot(), account, now);
          tellAccount(
              verdict.account(), out -> refusal(out, ending, error, verdict.account(), told));
          tell(
              "$SYS.SERVER." + header.identity().id() + ".CLIENT.AUTH.ERR",
              out -> refusal(out, ending, error, account.name(), reason));
        });
  }

  public void traced(CompletedTrace trace) {
    if (accounts.hasSystem()) {
      executor.execute(() -> traces.publish(trace));
    }
  }

  /** Publishes in another account, if anybody subscribes. Thread: the executor. */
  private void tellAccount(String name, Consumer<JsonOut> content) {
    AccountView account = accounts.byName(name).orElse(null);
    if (account == null || !accounts.hasSystem() || !account.hasInterest(REFUSED)) {
      return;
    }
    try (InternalClient inAccount = clients.apply(name)) {
      inAccount.publish(REFUSED, bytes(content));
    }
  }

  private record Ending(ConnectionSnapshot session, AccountView account, Instant now) {}

  private void refusal(
      JsonOut out, Ending ending, LoginFailure error, String account, String reason) {
    ConnectionSnapshot session = ending.session();
    begin(out, DISCONNECT, ending.now());
    out.name("client").beginObject();
    client(out, session, account, error.user(), error.client());
    out.optional("rtt", session.roundTrip());
    out.name("stop").value(ServerHeader.time(ending.now()));
    kind(out, session, ending.account());
    end(out, session, reason);
  }

  public void tell(String about, String type, Consumer<JsonOut> fields) {
    Instant now = Instant.now();
    executor.execute(
        () ->
            tell(
                "$SYS.SERVER." + header.identity().id() + '.' + about,
                out -> {
                  begin(out, type, now);
                  fields.accept(out);
                  out.endObject();
                }));
  }

  /** Publishes several changes as one event. */
  public void moved(AccountView account) {
    if (!account.equals(accounts.global()) && moved.add(account)) {
      executor.execute(
          () -> {
            moved.remove(account);
            tellConnections(account);
          });
    }
  }

  /** Publishes at once that the server stops: {@code LAMEDUCK} or {@code SHUTDOWN}. */
  public void tellEnd(String what) {
    client.publish(
        "$SYS.SERVER." + header.identity().id() + '.' + what, bytes(header::writeServer));
  }

  public void tell(ServerStatsDocument stats) {
    executor.execute(
        () ->
            tell(
                "$SYS.SERVER." + header.identity().id() + ".STATSZ",
                out -> {
                  header.write(out.beginObject());
                  stats.write(out);
                  out.endObject();
                }));
  }

  /** Publishes the number of connections of each account again. */
  public void repeat() {
    for (AccountView account : accounts.all()) {
      if (!account.equals(accounts.global()) && account.isInUse()) {
        moved(account);
      }
    }
  }

  private void tellConnections(AccountView account) {
    tell("$SYS.ACCOUNT." + account.name() + ".SERVER.CONNS", out -> connections(out, account));
    tell("$SYS.SERVER.ACCOUNT." + account.name() + ".CONNS", out -> connections(out, account));
  }

  /** Answers with the number of connections of an account, if that exists. */
  void tellConnections(String name, String reply) {
    accounts
        .byName(name)
        .ifPresent(account -> client.publish(reply, bytes(out -> connections(out, account))));
  }

  /** Publishes if anybody subscribes. Thread: the executor. */
  void tell(String subject, Consumer<JsonOut> content) {
    if (accounts.hasSystem() && client.hasInterest(subject)) {
      client.publish(subject, bytes(content));
    }
  }

  private static byte[] bytes(Consumer<JsonOut> content) {
    JsonOut out = new JsonOut();
    content.accept(out);
    return out.bytes();
  }

  private void begin(JsonOut out, String type, Instant time) {
    out.beginObject();
    out.name("type").value(type);
    out.name("id").value(id());
    out.name("timestamp").value(ServerHeader.time(time));
    header.write(out);
  }

  private String id() {
    byte[] bytes = new byte[ID_BYTES];
    random.nextBytes(bytes);
    String digits = "0".repeat(ID_LENGTH) + new BigInteger(1, bytes).toString(RADIX);
    return digits.substring(digits.length() - ID_LENGTH);
  }

  private void connections(JsonOut out, AccountView account) {
    begin(out, CONNECTIONS, Instant.now());
    documents.statistics(out, account);
    out.endObject();
  }

  private void connect(JsonOut out, ConnectionSnapshot session, AccountView account, Instant now) {
    begin(out, "io.nats.server.advisory.v1.client_connect", now);
    out.name("client").beginObject();
    client(out, session, account); // the session may have left it meanwhile
    out.endObject().endObject();
  }

  private void disconnect(
      JsonOut out,
      ConnectionSnapshot session,
      AccountView account,
      CloseReason reason,
      Instant now) {
    begin(out, DISCONNECT, now);
    out.name("client").beginObject();
    client(out, session, account);
    out.optional("rtt", session.roundTrip());
    out.name("stop").value(ServerHeader.time(now));
    end(out, session, reason.text());
  }

  private static void client(JsonOut out, ConnectionSnapshot connection, AccountView account) {
    client(out, connection, account.name(), connection.user(), connection.client());
    kind(out, connection, account);
  }

  private static void client(
      JsonOut out,
      ConnectionSnapshot connection,
      String account,
      String user,
      ClientDescription client) {
    out.name("start").value(ServerHeader.time(connection.started()));
    out.optional("host", connection.host());
    out.name("id").value(connection.id());
    out.name("acc").value(account);
    out.optional("user", user);
    out.optional("name", client.name());
    out.optional("lang", client.language());
    out.optional("ver", client.version());
    out.optional("client_id", connection.type().equals("mqtt") ? client.name() : "");
  }

  private static void kind(JsonOut out, ConnectionSnapshot connection, AccountView account) {
    TokenInfo token = connection.token();
    boolean leafNode = connection.type().equals(LeafPort.PROTOCOL);
    out.optional("jwt", token.token());
    out.optional("issuer_key", token.issuer());
    out.name("name_tag").value(account.spec().label());
    out.optional("tags", token.tags());
    out.name("kind").value(leafNode ? "Leafnode" : "Client");
    out.optional("client_type", leafNode ? "" : connection.type());
  }

  /** Closes the client's object and writes its traffic and the reason. */
  private static void end(JsonOut out, ConnectionSnapshot connection, String reason) {
    ConnectionSnapshot.Counts counts = connection.counts();
    out.endObject();
    ServerStatsDocument.amounts(out, "sent", counts.messagesIn(), counts.bytesIn());
    ServerStatsDocument.amounts(out, "received", counts.messagesOut(), counts.bytesOut());
    out.name("reason").value(reason);
    out.endObject();
  }
}
