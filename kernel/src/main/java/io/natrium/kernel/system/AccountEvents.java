package io.natrium.kernel.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.monitor.AccountsDocument;
import io.natrium.kernel.monitor.ServerHeader;
import io.natrium.kernel.monitor.ServerStatsDocument;
import io.natrium.kernel.session.AuthError;
import io.natrium.kernel.session.Authorization;
import io.natrium.kernel.session.ConnectionSnapshot;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.session.SessionEvents;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.TokenInfo;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.SystemEvents;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.InternalClient;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Publishes events about connections in the system account. Thread: any; works on its executor. */
public final class AccountEvents implements SessionEvents, SystemEvents {

  private static final String CONNECTIONS = "io.nats.server.advisory.v1.account_connections";
  private static final String DISCONNECT = "io.nats.server.advisory.v1.client_disconnect";
  private static final byte[] REFUSED = "$SYS.ACCOUNT.CLIENT.AUTH.ERR".getBytes(UTF_8);
  private static final int ID_BYTES = 16;
  private static final int ID_LENGTH = 22;
  private static final int RADIX = 36;

  private final InternalClient client;
  private final Function<String, InternalClient> clients;
  private final ServerHeader header;
  private final Accounts accounts;
  private final AccountsDocument documents;
  private final Executor executor;
  private final TraceDocuments traces;
  private final SecureRandom random = new SecureRandom();
  private final Set<Account> moved = ConcurrentHashMap.newKeySet();
  private MatchCache interest; // executor

  /** Makes the events; {@code clients} opens a client of the server in another account. */
  public AccountEvents(
      InternalClient client,
      Function<String, InternalClient> clients,
      ServerHeader header,
      Accounts accounts,
      AccountsDocument documents,
      Executor executor) {
    this.client = client;
    this.clients = clients;
    this.header = header;
    this.accounts = accounts;
    this.documents = documents;
    this.executor = executor;
    this.traces = new TraceDocuments(clients, header, accounts);
  }

  @Override
  public void connected(Session session) {
    Account account = session.account();
    String subject = "$SYS.ACCOUNT." + account.name() + ".CONNECT";
    if (isHeard(session, subject)) {
      Instant now = Instant.now();
      executor.execute(() -> tell(subject, out -> connect(out, session, account, now)));
    }
  }

  @Override
  public void disconnected(Session session, CloseReason reason) {
    Account account = shownIn(session);
    String subject = "$SYS.ACCOUNT." + account.name() + ".DISCONNECT";
    if (isHeard(session, subject)) {
      Instant now = Instant.now();
      executor.execute(() -> tell(subject, out -> disconnect(out, session, account, reason, now)));
    }
  }

  /** Looked up on the loop, since waking a thread costs a tenth of a connection. */
  private boolean isHeard(Session session, String subject) {
    return accounts.hasSystem() && session.isHeard(accounts.system(), subject.getBytes(UTF_8));
  }

  /** A client that never authenticated is shown in the default account, as in nats-server. */
  private Account shownIn(Session session) {
    return session.account() == null ? accounts.global() : session.account();
  }

  @Override
  public void refused(Session session, AuthError error) {
    Account account = shownIn(session);
    AuthDecision.Deny verdict = error.verdict();
    Instant now = Instant.now();
    executor.execute(
        () -> {
          String reason = error.reason().text();
          String told = verdict.explanation().isEmpty() ? reason : verdict.explanation();
          Ending ending = new Ending(session, account, now);
          tellAccount(
              verdict.account(), out -> refusal(out, ending, error, verdict.account(), told));
          tell(
              "$SYS.SERVER." + header.identity().id() + ".CLIENT.AUTH.ERR",
              out -> refusal(out, ending, error, account.name(), reason));
        });
  }

  @Override
  public void traced(MessageTrace trace) {
    accounts.hooks().traced(trace);
    if (trace.isPublished() && accounts.hasSystem()) {
      executor.execute(() -> traces.publish(trace));
    }
  }

  /** Publishes in another account, if anybody subscribes. Thread: the executor. */
  private void tellAccount(String name, Consumer<JsonOut> content) {
    Account account = accounts.byName(name).orElse(null);
    if (account == null || !accounts.hasSystem()) {
      return;
    }
    MatchCache heard = new MatchCache(account.index());
    if (heard.match(REFUSED, 0, REFUSED.length).isEmpty()) {
      return;
    }
    try (InternalClient inAccount = clients.apply(name)) {
      inAccount.publish(new String(REFUSED, UTF_8), bytes(content));
    }
  }

  private record Ending(Session session, Account account, Instant now) {}

  private void refusal(JsonOut out, Ending ending, AuthError error, String account, String reason) {
    Session session = ending.session();
    begin(out, DISCONNECT, ending.now());
    out.name("client").beginObject();
    client(out, session, account, error.user(), error.client());
    out.optional("rtt", session.roundTrip());
    out.name("stop").value(ServerHeader.time(ending.now()));
    kind(out, session, ending.account());
    end(out, session, reason);
  }

  @Override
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
  @Override
  public void moved(Account account) {
    if (account != accounts.global() && moved.add(account)) {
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
    for (Account account : accounts.all()) {
      if (account != accounts.global() && account.isInUse()) {
        moved(account);
      }
    }
  }

  private void tellConnections(Account account) {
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
    if (accounts.hasSystem() && isHeard(subject.getBytes(UTF_8))) {
      client.publish(subject, bytes(content));
    }
  }

  private static byte[] bytes(Consumer<JsonOut> content) {
    JsonOut out = new JsonOut();
    content.accept(out);
    return out.bytes();
  }

  private boolean isHeard(byte[] subject) {
    if (interest == null || interest.index() != accounts.system().index()) {
      interest = new MatchCache(accounts.system().index());
    }
    return !interest.match(subject, 0, subject.length).isEmpty();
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

  private void connections(JsonOut out, Account account) {
    begin(out, CONNECTIONS, Instant.now());
    documents.statistics(out, account);
    out.endObject();
  }

  private void connect(JsonOut out, Session session, Account account, Instant now) {
    begin(out, "io.nats.server.advisory.v1.client_connect", now);
    out.name("client").beginObject();
    client(out, session, account); // the session may have left it meanwhile
    out.endObject().endObject();
  }

  private void disconnect(
      JsonOut out, Session session, Account account, CloseReason reason, Instant now) {
    begin(out, DISCONNECT, now);
    out.name("client").beginObject();
    client(out, session, account);
    out.optional("rtt", session.roundTrip());
    out.name("stop").value(ServerHeader.time(now));
    end(out, session, reason.text());
  }

  private static void client(JsonOut out, Session session, Account account) {
    Authorization who = session.authorization();
    client(out, session, account.name(), who.user(), who.client());
    kind(out, session, account);
  }

  private static void client(
      JsonOut out, Session session, String account, String user, ClientDescription client) {
    out.name("start").value(ServerHeader.time(session.started()));
    out.optional("host", session.channel().peer().host());
    out.name("id").value(session.id());
    out.name("acc").value(account);
    out.optional("user", user);
    out.optional("name", client.name());
    out.optional("lang", client.language());
    out.optional("ver", client.version());
    out.optional("client_id", session.protocol().equals("mqtt") ? client.name() : "");
  }

  private static void kind(JsonOut out, Session session, Account account) {
    TokenInfo token = session.authorization().grant().token();
    out.optional("jwt", token.token());
    out.optional("issuer_key", token.issuer());
    out.name("name_tag").value(account.spec().label());
    out.optional("tags", token.tags());
    out.name("kind").value(session.kind());
    out.optional("client_type", session.isLeafNode() ? "" : ConnectionSnapshot.typeOf(session));
  }

  /** Closes the client's object and writes its traffic and the reason. */
  private static void end(JsonOut out, Session session, String reason) {
    out.endObject();
    ServerStatsDocument.amounts(out, "sent", session.messagesIn(), session.bytesIn());
    ServerStatsDocument.amounts(
        out, "received", session.outbound().messages(), session.outbound().bytes());
    out.name("reason").value(reason);
    out.endObject();
  }
}
