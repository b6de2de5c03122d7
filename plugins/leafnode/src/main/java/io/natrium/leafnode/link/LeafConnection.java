package io.natrium.leafnode.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.link.Dialect;
import io.natrium.shared.link.InterestLine;
import io.natrium.shared.link.InterestWriter;
import io.natrium.shared.link.LinkConnection;
import io.natrium.shared.link.SubjectFilter;
import io.natrium.shared.link.Verb;
import io.natrium.shared.link.config.CompressionMode;
import io.natrium.shared.link.config.CompressionOptions;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.link.LeafTerms;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkHeads;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection between a leaf node and its hub. A subclass makes the handshake of its side; after
 * it, both sides tell their interest with {@code LS+} and {@code LS-} and send {@code LMSG}.
 *
 * <p>Owned by the loop of its channel. Any thread may read the facts.
 */
public abstract class LeafConnection extends LinkConnection {

  /** The error for a leaf node whose cluster has the name of the hub's. */
  protected static final String SAME_CLUSTER = "remote leafnode has same cluster name";

  /** The beginning of the error for a leaf node that is too old. */
  protected static final String TOO_OLD = "connection rejected since minimum version required is";

  private static final Logger LOG = LoggerFactory.getLogger(LeafConnection.class);
  private static final Duration PENALTY = Duration.ofSeconds(30);
  private static final Duration VERSION_PENALTY = Duration.ofSeconds(5);

  /**
   * The index recurses once for each token of a subject with wildcards. A client's default control
   * line has room for so many.
   */
  private static final int MOST_TOKENS = 2048;

  /**
   * Bytes of a subject with its reply subject or queue group. A longer line could close the links
   * that pass it on.
   */
  private static final int LONGEST_NAMES = 1 << 15;

  /** The queue group in which the servers of a leaf cluster ask for the API of their domain. */
  private static final byte[] API_GROUP = "_jsapi".getBytes(UTF_8);

  private static final byte[] API_ANSWER = "{\"type\":\"io.nats.jetstream.api.".getBytes(UTF_8);

  private final LocalServer server;
  private LeafPort port;
  private LinkAccount account;
  private InterestWriter writer;
  private byte[] loopProbe;
  private boolean inSystemAccount;
  private Duration penalty = Duration.ZERO;

  /** The interest that the other server may ask for. */
  private Border permitted;

  /** The interest that the other server learns. */
  private Border announced;

  /** The messages that are taken; the kernel checks the permissions of a user after it. */
  private Border taken;

  /** Null unless this server is one of a leaf cluster with a JetStream domain. */
  private byte[] sharedApi;

  private volatile Border sent;
  private volatile Grant grant;
  private volatile LeafPeer peer;

  protected LeafConnection(LocalServer server) {
    super("Leafnode", server.context().executors().memory());
    this.server = server;
  }

  /** The other server; null until the handshake is over. */
  public final LeafPeer peer() {
    return peer;
  }

  /** The account and the user of an established connection. */
  public final Grant grant() {
    return grant;
  }

  public final boolean isEstablished() {
    return peer != null;
  }

  public abstract boolean isWebsocket();

  /** True if this server has opened the connection. */
  protected abstract boolean isSolicited();

  protected final LocalServer server() {
    return server;
  }

  protected final LeafPort port() {
    return port;
  }

  // ---- the handshake

  /** Begins the connection; the first call in {@link #onOpen}. */
  protected final void open(StreamChannel channel, Duration timeout) {
    LinkSpec spec = new LinkSpec(LinkRole.LEAF, new Heads(), server.options().timing().writes());
    port = server.context().links().openLeaf(spec, channel);
    attach(channel, port.link(), timeout);
    allowGreeting(port.maxConnectLine());
    server.table().opened(this);
  }

  /**
   * The compression to offer. Over WebSocket that is none: nats-server would put the frames of
   * WebSocket into those of S2, which no proxy that reads WebSocket passes.
   */
  protected final CompressionOptions offered(CompressionOptions configured) {
    return isWebsocket() ? CompressionOptions.of(CompressionMode.OFF) : configured;
  }

  /** Takes an INFO. */
  protected abstract void info(JsonObject info);

  /** Takes a CONNECT. */
  protected abstract void connect(JsonObject connect);

  /** Ends a JSON object and sends it. Thread: any. */
  protected final void send(Verb verb, JsonOut fields) {
    send((verb + " " + fields.endObject().text() + "\r\n").getBytes(UTF_8));
  }

  /** Refuses a name of a cluster that routes could not pass on; true if the name is good. */
  protected final boolean acceptsCluster(String name) {
    if (name.chars().anyMatch(character -> character <= ' ')) {
      refuse("cluster name cannot contain spaces", CloseReason.PROTOCOL_VIOLATION.text());
    } else if (name.equals(InterestLine.NO_CLUSTER)) {
      refuse("cluster name is reserved", CloseReason.PROTOCOL_VIOLATION.text());
    }
    return reason().isEmpty();
  }

  /**
   * Ends the handshake.
   *
   * @param exports what the other server may get
   * @param imports what it may send
   */
  protected final void establish(Grant granted, LeafPeer other, Border exports, Border imports) {
    DomainRules domain = DomainRules.of(server, granted.account(), other.abilities());
    grant = granted;
    permitted = exports;
    sent = exports.denying(domain.denied()).denying(domain.ownApi());
    announced = imports.denying(domain.denied());
    taken = granted.permissions().isPresent() ? Border.OPEN.denying(domain.denied()) : announced;
    if (other.role() == LinkRole.HUB
        && !server.profile().cluster().isEmpty()
        && !domain.ownApi().isEmpty()) {
      sharedApi = domain.ownApi().get(0).getBytes(UTF_8);
    }
    inSystemAccount = granted.account().equals(server.context().accounts().system());
    loopProbe = server.loopProbe(granted.account());
    link().introduce(other.name(), other.abilities().traces());
    writer = new InterestWriter(link().wire(), SubjectFilter.ALL, Dialect.LEAF);
    writer.changed("", loopProbe, null, 1);
    String identity =
        other.role() + " " + (other.name().isEmpty() ? id() : other.name()) + " " + other.account();
    account =
        port.establish(
            new LeafTerms(
                other.role(),
                other.cluster(),
                identity,
                other.isolated(),
                isSolicited(),
                other.abilities().headers(),
                server.options().listener().checksStreamSubjects()),
            this::announce);
    establish(Dialect.LEAF, server.pings());
    peer = other;
    server.table().admitted(this);
  }

  // ---- output

  /**
   * Each server of a cluster answers the API for all of them, so they ask the hub for it as one
   * queue group. Thread: any, one call after another.
   */
  private void announce(String name, byte[] subject, byte[] queue, int weight) {
    if (announced.allowsSome(subject, queue) || isForServiceReplies(subject)) {
      boolean shared = sharedApi != null && queue == null && Subjects.covers(sharedApi, subject);
      writer.changed(name, subject, shared ? API_GROUP : queue, weight);
    }
  }

  private static boolean isForServiceReplies(byte[] subject) {
    return Border.begins(subject, 0, subject.length, Border.SERVICE_REPLY)
        && Subjects.hasWildcard(subject, 0, subject.length);
  }

  private final class Heads implements LinkHeads {
    @Override
    public void announceSenders(boolean verified) {
      LeafConnection.this.announceSenders(verified);
    }

    @Override
    public boolean verifiesSenders() {
      return LeafConnection.this.verifiesSenders();
    }

    @Override
    public byte[] head(String name, boolean headers) {
      return Dialect.LEAF.head(name, headers);
    }

    @Override
    public boolean allows(byte[] buffer, int offset, int length) {
      return sent.allows(buffer, offset, length);
    }
  }

  // ---- input

  @Override
  public void line(Verb verb, byte[] buffer, int start, int end) {
    switch (verb) {
      case INFO -> info(JsonObject.read(new String(buffer, start, end - start, UTF_8)));
      case CONNECT -> connect(JsonObject.read(new String(buffer, start, end - start, UTF_8)));
      case PING -> pinged();
      case PONG -> {
        ponged();
        port.measured(roundTrip());
      }
      case ERROR -> error(Quoted.escaped(buffer, start, Math.min(end - start, 512)));
      case OK -> noted(buffer, start, end);
      default -> require(false, verb);
    }
  }

  /** The other server closes the connection if its error is fatal. */
  private void error(String text) {
    LOG.error("{} - lid:{} - Leafnode Error {}", label(), id(), text);
    if (text.contains("Loop detected") || text.contains(SAME_CLUSTER)) {
      penalty = PENALTY;
    } else if (text.contains(TOO_OLD)) {
      penalty = VERSION_PENALTY;
    }
  }

  @Override
  public final void interest(InterestLine told) {
    byte[] subject = told.subject();
    if (!Subjects.isValid(subject, 0, subject.length)
        || isTooDeep(subject)
        || subject.length + (told.queue() == null ? 0 : told.queue().length) > LONGEST_NAMES) {
      send("-ERR 'Invalid Subscription'\r\n".getBytes(UTF_8));
    } else if (told.weight() > 0 && Arrays.equals(subject, loopProbe)) {
      penalty = PENALTY;
      refuse(
          "Loop detected for leafnode account="
              + Quoted.of(grant.account())
              + ". Delaying attempt to reconnect for 30s",
          CloseReason.PROTOCOL_VIOLATION.text());
    } else if (told.weight() == 0 || sent.allowsSome(subject, told.queue())) {
      account.interest(subject, told.queue(), told.weight());
    } else if (!Subjects.hasWildcard(subject, 0, subject.length)
        && !permitted.allowsSome(subject, null)) {
      violation("Subscription", Quoted.of(subject));
    }
  }

  private static boolean isTooDeep(byte[] subject) {
    return Subjects.tokens(subject, 0, subject.length) > MOST_TOKENS
        && Subjects.hasWildcard(subject, 0, subject.length);
  }

  @Override
  public final void message(String origin, String named, Message message, List<byte[]> queues) {
    byte[] buffer = message.buffer();
    int subject = message.subjectOffset();
    int length = message.subjectLength();
    if (length + message.replyLength() > LONGEST_NAMES) {
      send("-ERR 'Invalid Publish Subject'\r\n".getBytes(UTF_8));
      return;
    }
    if (message.payloadLength() > port.maxPayload()
        && !Border.begins(buffer, message.payloadOffset(), message.payloadLength(), API_ANSWER)) {
      refuseTooLarge();
      return;
    }
    if (!taken.allows(buffer, subject, length)
        && !Border.begins(buffer, subject, length, Border.SERVICE_REPLY)) {
      return;
    }
    if (sharedApi != null
        && queues.isEmpty()
        && Subjects.matches(sharedApi, buffer, subject, length)) {
      return; // the hub has chosen another server, and sends this copy for a wider subscription
    }
    Message bound =
        message.headerLength() == 0 || inSystemAccount
            ? message
            : RequestInfo.bind(message, grant.account());
    if (account.publish(bound, queues) == PublishResult.DENIED) {
      violation("Publish", Quoted.of(buffer, subject, length));
    }
  }

  @Override
  public final LinkAccount rowsOf(String named, Message first) {
    byte[] buffer = first.buffer();
    int subject = first.subjectOffset();
    boolean mayBeShared = sharedApi != null && buffer[subject] == sharedApi[0];
    return !mayBeShared
            && first.subjectLength() <= LONGEST_NAMES
            && first.payloadLength() <= port.maxPayload()
            && announced.allows(buffer, subject, first.subjectLength())
        ? account
        : null;
  }

  /** A leaf node was told its permissions, so it is at fault. A hub was not. */
  private void violation(String operation, String subject) {
    if (peer.role() == LinkRole.LEAF && grant.permissions().isPresent()) {
      refuse(
          "Permissions Violation for " + operation + " to " + subject,
          CloseReason.PROTOCOL_VIOLATION.text());
    }
  }

  /**
   * Servers add headers to a message of the full size, and a get answers in base64. Half as much
   * again leaves room for both. The lower limit of an account or user holds exactly.
   */
  @Override
  public final boolean takes(int size) {
    int limit = port.maxPayload();
    if (size <= limit || (limit == server.profile().maxPayload() && size - limit <= limit / 2)) {
      return true;
    }
    refuseTooLarge();
    return false;
  }

  private void refuseTooLarge() {
    refuse("Maximum Payload Violation", CloseReason.MAX_PAYLOAD_EXCEEDED.text());
  }

  // ---- the end

  @Override
  protected final void closed(String why) {
    CloseReason own =
        Stream.of(CloseReason.values())
            .filter(one -> one.text().equals(why) || one.name().equals(why))
            .findFirst()
            .orElse(CloseReason.CLIENT_CLOSED);
    CloseReason reason = port.ended(own);
    server.table().closed(this);
    LOG.info(
        "{} - lid:{} - Leafnode connection closed: {}{}",
        label(),
        id(),
        reason.text(),
        peer == null ? "" : " - Remote: " + Quoted.of(peer.name()));
    ended(penalty);
  }

  /**
   * The connection is gone. Called once.
   *
   * @param wait how much longer than usual to wait before the next one
   */
  protected abstract void ended(Duration wait);
}
