package io.natrium.system.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.system.ConnectionTable;
import io.natrium.shared.system.ConnectionView;
import io.natrium.shared.system.SystemPort;
import io.natrium.spi.account.UserDirectory;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Subscription;
import io.natrium.system.monitor.AccountsDocument;
import io.natrium.system.monitor.ServerHeader;
import io.natrium.system.monitor.ServerStatsDocument;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers requests in the system account: monitoring documents on {@code
 * $SYS.REQ.SERVER.PING.<name>} and {@code $SYS.REQ.SERVER.<id>.<name>}, commands to this server,
 * and {@code $SYS.REQ.ACCOUNT.<account>.*}. Thread: its executor; reloads have a thread of their
 * own.
 */
public final class SystemServices implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(SystemServices.class);
  private static final int BAD_REQUEST = 400;
  private static final int FAILED = 500;
  private static final int ACCOUNT_TOKEN = 3;
  private static final String PING = "PING";
  private static final String SERVER = "$SYS.REQ.SERVER.";
  private static final String ACCOUNT = "$SYS.REQ.ACCOUNT.";

  /** Characters of a document. Every user may ask for some, with any {@code limit}. */
  private final int maxDocument;

  /** Names of subjects that are no documents. */
  private static final Set<String> RESERVED = Set.of("STATSZ", "IDZ", "KICK", "LDM", "RELOAD");

  /** Answers a request by fields beside {@code server}. */
  private interface Service {

    /**
     * Writes the fields into the open object; false for no answer. The account is from the subject.
     */
    boolean answer(MonitorRequest request, String account, JsonOut out);
  }

  private final SystemPort port;
  private final InternalClient client;
  private final ServerHeader header;
  private final SystemThread executor;
  private final ExecutorService reloads;
  private final Monitoring documents;
  private final Map<String, List<Subscription>> served = new HashMap<>(); // guarded by this
  private final ConnectionTable connections;

  /** Begins to answer; {@code reloads} has one thread, and is ended with the services. */
  public SystemServices(
      SystemPort port,
      Monitoring documents,
      ServerHeader header,
      SystemThread executor,
      ExecutorService reloads,
      long heap) {
    maxDocument = Math.clamp(heap / 32, 4 << 20, 256 << 20);
    this.port = port;
    this.client = port.client();
    this.header = header;
    this.documents = documents;
    this.connections = port.connections();
    this.executor = executor;
    this.reloads = reloads;
    port.documents().onChange(this::follow);
    listen("$SYS.REQ.USER.*.INFO", this::answerUser);
  }

  // ---- the server

  /**
   * Subscribes to the subjects of a new document, and unsubscribes those of a removed one. Thread:
   * the one that registers it, so that a server that is ready has responders.
   */
  private synchronized void follow(String name) {
    boolean there = documents.byName(name).isPresent() && !RESERVED.contains(name);
    if (there && !served.containsKey(name)) {
      Service service = (request, account, out) -> document(name, request, out);
      served.put(
          name,
          List.of(
              serve(SERVER + PING + '.' + name, service),
              serve(SERVER + header.identity().id() + '.' + name, service)));
    } else if (!there) {
      Objects.requireNonNullElse(served.remove(name), List.<Subscription>of())
          .forEach(client::unsubscribe);
    }
  }

  private boolean document(String name, MonitorRequest request, JsonOut out) {
    Optional<MonitorEndpoint> document = documents.byName(name);
    return document.isPresent()
        && data(
            out,
            data -> {
              document.get().answer(request, data);
              return !data.isEmpty();
            });
  }

  /** Writes the field {@code data}, which is null for a bad request. */
  private boolean data(JsonOut out, Predicate<JsonOut> content) {
    JsonOut data = new JsonOut(maxDocument);
    try {
      if (!content.test(data)) {
        return false;
      }
    } catch (BadMonitorRequest refused) {
      out.name("data").value((String) null);
      throw refused;
    }
    String whole = data.text(); // throws before the answer has a field without a value
    out.name("data").raw(whole);
    return true;
  }

  /** Serves the subjects of the server that are no documents. */
  public void serveServer(ServerStatsDocument stats) {
    Service statistics =
        (request, account, out) -> {
          stats.write(out);
          return true;
        };
    serve(SERVER + PING, statistics);
    for (String target : List.of(PING, header.identity().id())) {
      serve(SERVER + target + ".STATSZ", statistics);
      listen(SERVER + target + ".IDZ", this::answerId);
    }
    String own = SERVER + header.identity().id();
    serve(own + ".KICK", command(ConnectionView::kick, "no such client or leafnode id"));
    serve(own + ".LDM", command(ConnectionView::tellLameDuck, "no such client id"));
    Service reloading = (request, account, out) -> reload();
    listen(own + ".RELOAD", reloads, message -> answer(message, reloading));
  }

  /** Serves {@code USER.LIST}, whose two tokens no plugin's document can have. */
  public void serveUsers(UserDirectory configured) {
    UserList users = new UserList(configured, connections);
    Service listing =
        (request, account, out) ->
            data(
                out,
                data -> {
                  users.write(request, data);
                  return true;
                });
    for (String target : List.of(PING, header.identity().id())) {
      serve(SERVER + target + ".USER.LIST", listing);
    }
  }

  /** Serves {@code $SYS.DEBUG.SUBSCRIBERS}. */
  public void serveCounts() {
    String inbox = "$SYS._INBOX." + header.identity().id() + ".NSUBS.";
    SubscriberCount count = new SubscriberCount(port.accounts(), client, inbox, executor);
    listen("$SYS.DEBUG.SUBSCRIBERS", count::answerClient);
    listen(SubscriberCount.OF_SERVER, count::answerServer);
    client.subscribe(inbox + '*', null, executor::deliver, count::add);
  }

  private void answerId(Message message) {
    JsonOut out = new JsonOut().beginObject();
    out.name("name").value(header.identity().name());
    out.name("host").value(header.host());
    out.name("id").value(header.identity().id());
    client.publish(message.reply(), out.endObject().bytes());
  }

  private void answerUser(Message message) {
    ConnectionView session = requester(message).orElse(null);
    if (session != null && session.account().isPresent()) {
      JsonOut out = new JsonOut().beginObject();
      header.write(out);
      UserDocument.write(out.name("data"), session);
      client.publish(message.reply(), out.endObject().bytes());
    }
  }

  /**
   * The connection that has sent a request, by a header that only servers set. Every server of a
   * cluster gets the request, and each may have a connection with that id, or even the same name.
   */
  private Optional<ConnectionView> requester(Message message) {
    String described = HeaderBlock.value(HeaderBlock.of(message), "Nats-Request-Info");
    try {
      JsonObject info = JsonObject.read(Objects.requireNonNullElse(described, "{}"));
      return connections
          .byId(info.number("id"))
          .filter(found -> info.text("server").equals(header.identity().name()))
          .filter(found -> info.text("start").equals(found.snapshot().started().toString()));
    } catch (JsonException malformed) {
      LOG.debug("The request {} does not describe its sender", message.subject(), malformed);
      return Optional.empty();
    }
  }

  /** Applies a command to the connection that the request names. */
  private Service command(Consumer<ConnectionView> action, String unknown) {
    return (request, account, out) -> {
      action.accept(
          connections
              .byId(request.number("cid"))
              .orElseThrow(() -> new BadMonitorRequest(unknown)));
      return true;
    };
  }

  private boolean reload() {
    Optional<String> refusal;
    try {
      refusal = port.reload();
    } catch (IllegalStateException stopping) {
      throw new BadMonitorRequest("the server is stopping");
    }
    if (refusal.isPresent()) {
      LOG.error("Failed to reload server configuration: {}", refusal.get());
      throw new BadMonitorRequest(refusal.get());
    }
    return true;
  }

  // ---- accounts

  /** Serves the subjects of single accounts. */
  public void serveAccounts(AccountsDocument accounts, AccountEvents events) {
    for (String name : List.of("CONNZ", "SUBSZ", "LEAFZ", "JSZ")) {
      serve(
          ACCOUNT + "*." + name,
          (request, account, out) -> {
            MonitorRequest about =
                request
                    .with("acc", account)
                    .with("account", account)
                    .with(MonitorRequest.ACCOUNT_ALONE, true);
            return document(
                name, name.equals("SUBSZ") ? about.with("subscriptions", true) : about, out);
          });
    }
    serve(
        ACCOUNT + "*.STATZ",
        (request, account, out) ->
            !account.equals(PING)
                && statistics(accounts, request.with("accounts", List.of(account)), out));
    serve(ACCOUNT + PING + ".STATZ", (request, account, out) -> statistics(accounts, request, out));
    serve(
        ACCOUNT + "*.INFO",
        (request, account, out) ->
            data(
                out,
                data -> {
                  accounts.info(data, account);
                  return true;
                }));
    listen(
        ACCOUNT + "*.CONNS", message -> events.tellConnections(account(message), message.reply()));
  }

  private boolean statistics(AccountsDocument accounts, MonitorRequest request, JsonOut out) {
    return data(out, data -> accounts.statistics(request, data) || request.flag("include_unused"));
  }

  private static String account(Message message) {
    String[] tokens = message.subject().split("\\.", -1);
    return tokens.length > ACCOUNT_TOKEN ? tokens[ACCOUNT_TOKEN] : "";
  }

  // ---- requests

  private Subscription listen(String subject, Consumer<Message> listener) {
    return listen(subject, executor::deliver, listener);
  }

  private Subscription listen(String subject, Executor thread, Consumer<Message> listener) {
    return client.subscribe(
        subject,
        null,
        thread,
        message -> {
          if (message.replyLength() > 0) {
            listener.accept(message);
          }
        });
  }

  private Subscription serve(String subject, Service service) {
    return listen(subject, message -> answer(message, service));
  }

  private void answer(Message message, Service service) {
    JsonOut out = new JsonOut().beginObject();
    header.write(out);
    try {
      MonitorRequest request = read(message.payload());
      if (!header.isMeantBy(request) || !service.answer(request, account(message), out)) {
        return;
      }
    } catch (JsonException malformed) {
      error(out, BAD_REQUEST, malformed.getMessage());
    } catch (BadMonitorRequest refused) {
      error(out, FAILED, refused.getMessage());
    } catch (RuntimeException | Error failure) { // of a plugin, which shall not end the thread
      LOG.error("The request {} could not be answered", message.subject(), failure);
      error(out, FAILED, "the document could not be written");
    }
    String accepted = HeaderBlock.value(HeaderBlock.of(message), "Accept-Encoding");
    ContentEncoding encoding = ContentEncoding.accepted(Objects.requireNonNullElse(accepted, ""));
    client.publish(encoding.message(message.reply(), out.endObject().bytes()));
  }

  private static MonitorRequest read(byte[] payload) {
    return payload.length == 0
        ? MonitorRequest.EMPTY
        : new MonitorRequest(
            JsonObject.read(new String(payload, UTF_8)).withNamesInLowerCase().members());
  }

  private static void error(JsonOut out, int code, @Nullable String description) {
    out.name("error").beginObject().name("code").value(code);
    out.name("description").value(description).endObject();
  }

  @Override
  public void close() {
    port.documents().onChange(name -> {});
    client.close();
    reloads.shutdownNow(); // a reload may wait for the conductor, which is about to wait for it
  }
}
