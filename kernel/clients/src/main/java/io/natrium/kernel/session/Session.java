package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.temporal.ChronoUnit.NANOS;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionOwner;
import io.natrium.kernel.outbound.Backlog;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.route.BatchMemory;
import io.natrium.kernel.route.FanOut;
import io.natrium.kernel.route.LoopContext;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.route.Publisher;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.kernel.trace.PeerKind;
import io.natrium.kernel.trace.TracePeer;
import io.natrium.spi.Registration;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.StreamChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A network client. Owned by the loop of its channel, except what is marked for other threads. */
public final class Session implements SubscriptionOwner, Publisher, WriteDeadline.Peer {

  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

  private static final byte[] PING = "PING\r\n".getBytes(US_ASCII);

  private final SessionEnvironment environment;
  private final StreamChannel channel;
  private final long id;
  private final OutboundBuffer outbound;
  private final LoopContext context;
  private final Keepalive keepalive = new Keepalive(this);
  private final MessageLog messageLog = new MessageLog(this);
  private final ReadPauses pauses = new ReadPauses(this);
  private final WriteDeadline writeDeadline;
  private final AtomicReference<CloseReason> closing = new AtomicReference<>();
  private final AtomicBoolean over = new AtomicBoolean();
  private final Instant started = Instant.now();

  private volatile String protocol = "";
  private volatile String label;
  private volatile boolean leaving;
  private volatile String culprit = "";
  private Runnable infoChanged = () -> {};
  private volatile long messagesIn;
  private volatile long bytesIn;
  private volatile long lastActivityNanos = Instant.EPOCH.until(started, NANOS);
  private volatile long lastLinkMillis;
  private final InputShare input;
  private final StreamWaits waits;
  private boolean echo = true;
  private boolean dropsWhenStalled;
  private final Authorization authorization = new Authorization();
  private final SessionSubscriptions subscriptions;
  private final AccountBinding binding;

  /** Opens the session of a new client. Thread: its loop. */
  public Session(SessionEnvironment environment, StreamChannel channel) {
    this.environment = environment;
    this.channel = channel;
    this.input = new InputShare(environment.input(), this);
    this.waits = new StreamWaits(this, environment.overdrafts());
    this.id = environment.connections().nextId();
    this.outbound = new OutboundBuffer(environment.blocks(), limits().maxPending());
    this.writeDeadline = new WriteDeadline(channel, outbound, this);
    this.outbound.attach(channel, writeDeadline::watch);
    this.subscriptions =
        new SessionSubscriptions(
            outbound, authorization, environment.connections().subscriptions());
    this.context = environment.loops().of(channel.loop());
    this.dropsWhenStalled = limits().dropsWhenStalled();
    this.label = address();
    this.binding = new AccountBinding(this, context, subscriptions);
  }

  /** Opens the session of a leaf node connection, which is not among the clients. */
  public static Session ofLeafNode(SessionEnvironment environment, StreamChannel channel) {
    Session session = new Session(environment, channel);
    session.protocol = LeafPort.PROTOCOL;
    session.label = session.address();
    environment.connections().enterLeafNode(session);
    return session;
  }

  public boolean isLeafNode() {
    return protocol.equals(LeafPort.PROTOCOL);
  }

  /** The kind of connection, as monitoring and events name it. */
  public String kind() {
    return isLeafNode() ? "Leafnode" : "Client";
  }

  /** Adds the session to the server's connections; false if the server is full. */
  public boolean enter() {
    channel.throttle(waits);
    return environment.connections().enter(this, limits().maxConnections());
  }

  SessionEnvironment environment() {
    return environment;
  }

  public long id() {
    return id;
  }

  public StreamChannel channel() {
    return channel;
  }

  @Override
  public SessionLimits limits() {
    return environment.limits().get();
  }

  @Override
  public OutboundBuffer outbound() {
    return outbound;
  }

  public MessageLog messageLog() {
    return messageLog;
  }

  @Override
  public void logDelivery(String line, byte[] buffer, int start, int headers, int size) {
    messageLog.line(MessageLog.OUT, line);
    messageLog.body(MessageLog.OUT, buffer, start, headers, size);
  }

  /** Address and id, with which log lines begin. Thread: any. */
  public String label() {
    return label;
  }

  private String address() {
    return SessionLabel.address(channel.peer(), protocol, isLeafNode(), id);
  }

  /** Adds to the label what CONNECT said of the client, and its user. */
  public void label(String suffix) {
    String user = account() == null ? "" : authorization.suffix(account().name());
    label = address() + suffix + user;
  }

  /** The account, null until the client has authenticated. Thread: any. */
  public Account account() {
    return binding.account();
  }

  public AccountBinding binding() {
    return binding;
  }

  public Authorization authorization() {
    return authorization;
  }

  /** Publishes the event that the client has connected. */
  public void announceConnected() {
    environment.events().connected(this);
  }

  public SessionAudit audit() {
    return new SessionAudit(this);
  }

  @Override
  public Actor actor() {
    return authorization.actor(this);
  }

  /** Bytes of headers and payload that one message may have. */
  public int maxPayload() {
    return authorization.maxPayload(limits().maxPayload());
  }

  @Override
  public String requestInfo(boolean detailed, boolean server) {
    return authorization.info(this, detailed, server);
  }

  @Override
  public byte[] introduction() {
    return authorization.introduction(this);
  }

  @Override
  public ReadLimit readLimitIn(Account other) {
    return authorization.readLimit(other);
  }

  @Override
  public ReadLimit readLimit() {
    return authorization.readLimit(account());
  }

  @Override
  public TracePeer peer() {
    return new TracePeer(PeerKind.CLIENT, id, authorization.client().name(), account().name());
  }

  /** Asks the receivers of what was sent outside a read to take it. */
  void flush() {
    context.fanOut().endBatch();
  }

  /** Memory of the loop for copies of messages. */
  public BatchMemory batchMemory() {
    return context.memory();
  }

  /** The memory for the client's unfinished input. */
  public InputShare input() {
    return input;
  }

  /** The name of the plugin's protocol, empty for the kernel's own. Thread: any. */
  public String protocol() {
    return protocol;
  }

  void protocol(String name) {
    protocol = name;
  }

  /** Pings the client. */
  public Keepalive keepalive() {
    return keepalive;
  }

  @Override
  public boolean echo() {
    return echo;
  }

  public void echo(boolean wanted) {
    echo = wanted;
  }

  @Override
  public boolean dropsWhenStalled() {
    return dropsWhenStalled;
  }

  /** Sets whether the client takes headers. */
  public void headers(boolean supported) {
    if (outbound.headers() != supported) {
      outbound.headers(supported);
      if (subscriptions.size() > 0) {
        account().index().invalidate();
      }
    }
  }

  // ---- the loop

  /** Runs a task on the connection's loop: at once if the caller is on it. */
  void inLoop(Runnable task) {
    if (channel.loop().inLoop()) {
      task.run();
    } else {
      channel.loop().execute(task);
    }
  }

  /** Asks on the connection's loop; completes with null if the loop has ended. Thread: any. */
  public <T> CompletableFuture<T> onLoop(Supplier<T> question) {
    try {
      return CompletableFuture.supplyAsync(question, channel.loop());
    } catch (RejectedExecutionException ended) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** Runs a task on the connection's loop after a delay. */
  public Registration schedule(Duration delay, Runnable task) {
    // Loops compare times by their difference, which must not overflow.
    long nanos = Math.min(TimeUnit.NANOSECONDS.convert(delay), Long.MAX_VALUE / 2);
    return channel.loop().schedule(task, Math.max(0, nanos), TimeUnit.NANOSECONDS);
  }

  // ---- messages

  /** The receivers of a subject in the client's account. */
  public MatchResult match(byte[] bytes, int offset, int length) {
    return binding.cache().match(bytes, offset, length);
  }

  /** As {@link #match}, for a result that is kept. */
  public MatchResult matchLasting(byte[] bytes, int offset, int length) {
    return binding.cache().matchLasting(bytes, offset, length);
  }

  /** True if a result is still valid for the client's account. */
  public boolean holds(MatchResult match) {
    return match.holds(binding.cache().index());
  }

  /** True if an account has receivers for a subject. */
  public boolean isHeard(Account in, byte[] subject) {
    return context.cache(in).match(subject, 0, subject.length).hasReceivers();
  }

  public boolean route(MatchResult match, Publication publication) {
    return context.fanOut().route(this, match, publication);
  }

  /** Routes the first of several messages, or all at once, see {@link FanOut#route}. */
  public int route(MatchResult match, Publication publication, int times, int stride) {
    return context.fanOut().route(this, match, publication, times, stride);
  }

  public boolean route(MessageTrace trace, Publication publication) {
    return context.fanOut().routeTraced(this, account(), publication, trace);
  }

  /** The subscription outside queue groups by which the client gets a reply, or null. */
  public SubscriptionEntry subscriptionFor(byte[] bytes, int offset, int length) {
    for (MatchResult.Target target : match(bytes, offset, length).plain()) {
      if (target.entry().outbound() == outbound && target.entry().isWire()) {
        return target.entry();
      }
    }
    return null;
  }

  /** Appends the messages that were noted so far, before anything else happens. */
  public void endRun() {
    context.fanOut().endRun();
  }

  public void send(byte[] frame) {
    context.fanOut().endRun();
    sent(outbound.append(frame, 0, frame.length));
  }

  private void sent(int bits) {
    if ((bits & OutboundBuffer.FLUSH) != 0) {
      context.fanOut().touch(outbound);
    }
    if ((bits & OutboundBuffer.OVERFLOW) != 0) {
      onOverflow(outbound);
    }
  }

  /** Appends {@code -ERR 'text'}; peers of a plugin's protocol are told nothing. */
  public void sendError(String text) {
    if (protocol.isEmpty() || isLeafNode()) {
      send(error(text));
    }
  }

  /** Appends {@code -ERR 'text'} as the last frame; the caller closes the connection next. */
  public void sendLastError(String text) {
    if (!protocol.isEmpty() && !isLeafNode()) {
      return;
    }
    byte[] frame = error(text);
    context.fanOut().endRun();
    sent(outbound.appendLast(frame, 0, frame.length));
  }

  private byte[] error(String text) {
    if (LOG.isTraceEnabled()) {
      LOG.trace("{} - ->> [-ERR {}]", label, text);
    }
    return ("-ERR '" + text + "'\r\n").getBytes(UTF_8);
  }

  /**
   * Ends the batch of a read: flushes receivers, adds to the counters, and pauses the client's
   * reads for a few milliseconds if a receiver is far behind.
   *
   * @param active true if the client sent more than answers to pings
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer, the loop
  public void endBatch(long messages, long bytes, boolean active) {
    Backlog behind = context.fanOut().endBatch();
    if (messages != 0) {
      messagesIn += messages;
      bytesIn += bytes;
      environment.traffic().received(messages, bytes);
      waits.published(bytes);
    }
    if (active) {
      keepalive.heard();
      Instant now = Instant.now(); // not kept, so compiled code allocates none
      lastActivityNanos = now.getEpochSecond() * 1_000_000_000 + now.getNano();
    }
    if (behind != null && !isClosing()) {
      pauses.waitFor(behind);
    }
    if (environment.blocks().overBudget()) {
      environment.connections().shedLargest(environment.blocks()::overBudget);
    }
  }

  /** Counts what the link of a leaf node connection has taken. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer, the loop
  public void received(long messages, long bytes) {
    messagesIn += messages;
    bytesIn += bytes;
    lastLinkMillis = System.currentTimeMillis();
  }

  /** Stops reading until {@link #resume} was called as often. */
  public void pause() {
    pauses.pause();
  }

  /** Takes one {@link #pause} back. */
  public void resume() {
    pauses.resume();
  }

  public ReadPauses pauses() {
    return pauses;
  }

  @Override
  public StreamWaits pausable() {
    return waits;
  }

  // ---- subscriptions

  /** Sets the number of subscriptions that the link of a leaf node connection holds. */
  public void subscribedBehind(int count) {
    subscriptions.size(count);
  }

  /** The subscription of a sid, or null. */
  public SubscriptionEntry subscription(byte[] bytes, int offset, int length) {
    return subscriptions.get(bytes, offset, length);
  }

  /** How many more subscriptions the limits allow; negative if there are too many. */
  public long subscriptionsLeft() {
    long most = authorization.maxSubscriptions(limits().maxSubscriptions());
    return most < 0 ? Long.MAX_VALUE : most - subscriptions.size();
  }

  /** Whether the limits and the heap allow one more subscription. */
  public boolean hasRoomFor(byte[] subject, byte[] queue) {
    return subscriptionsLeft() > 0 && subscriptions.admits(subject, queue);
  }

  /**
   * Adds a subscription; when the call returns, every publish of any loop sees it. The sink is
   * called on the publisher's thread; null sends frames to the client.
   */
  public SubscriptionEntry subscribe(byte[] subject, byte[] queue, byte[] sid, MessageSink sink) {
    SubscriptionEntry entry = new SubscriptionEntry(this, outbound, subject, queue, sid, sink);
    subscriptions.add(entry, account());
    return entry;
  }

  /** Ends a subscription at once, or after a number of messages since it began. */
  public void unsubscribe(SubscriptionEntry entry, long max) {
    subscriptions.end(entry, max);
  }

  @Override
  public void onExhausted(SubscriptionEntry entry) {
    entry.end();
    entry.leave();
    inLoop(() -> subscriptions.endPrimary(entry));
  }

  // ---- news of the server, from any thread

  /** Sets the callback that sends an updated INFO to the client. Thread: the loop. */
  public void onInfoChanged(Runnable listener) {
    infoChanged = listener;
  }

  /** Sends an updated INFO: at once on the loop, so that it comes before a close. */
  public void tellInfo() {
    inLoop(
        () -> {
          if (!isClosing()) {
            infoChanged.run();
            flush();
          }
        });
  }

  /** Tells the client to look for another server. */
  public void tellLeaving() {
    leaving = true;
    tellInfo();
  }

  /** True if the client has to look for another server. */
  public boolean isLeaving() {
    return leaving;
  }

  public void expel(String error, CloseReason reason) {
    channel
        .loop()
        .execute(
            () -> {
              if (!isClosing()) {
                LOG.error("{} - {}", label, error);
                sendLastError(error);
                flush();
                close(reason);
              }
            });
  }

  void closeForFailureOf(String plugin) {
    culprit = plugin;
    close(CloseReason.PLUGIN_FAILURE);
  }

  /** The plugin whose failure has closed the connection. */
  String culprit() {
    return culprit;
  }

  public void closeAfter(Duration delay, CloseReason reason) {
    channel.loop().execute(() -> schedule(delay, () -> close(reason)));
  }

  // ---- slow consumers

  /** Closes a connection with too much pending, or for which there is no memory. Thread: any. */
  @Override
  public void onOverflow(OutboundBuffer ignored) {
    long pending = outbound.pending();
    if (!close(CloseReason.SLOW_CONSUMER_PENDING_BYTES, false)) {
      return;
    }
    FlightEvents.slowConsumer(id, pending);
    long most = limits().maxPending();
    String cause =
        pending > most
            ? "MaxPending of " + most + " Exceeded"
            : "the server has no memory left for outbound data and "
                + pending
                + " bytes are pending here";
    reportSlow("Slow Consumer Detected: " + cause, true);
  }

  /** A leaf node connection carries the messages of clients that do not learn of its end. */
  private void reportSlow(String what, boolean isClosed) {
    if (!isClosed || !isLeafNode()) {
      LOG.info("{} - {}", label, what);
      return;
    }
    environment.traffic().over(LinkRole.LEAF).slow();
    LOG.warn("{} - {}; the pending messages are dropped", label, what);
  }

  @Override
  public boolean onLate(boolean tookSome, String what) {
    long pending = outbound.pending();
    boolean stays = tookSome && isRetried(pending) && !isClosing();
    if (stays) {
      environment.connections().slowButKept();
    } else if (!close(CloseReason.SLOW_CONSUMER_WRITE_DEADLINE, false)) {
      return false; // it is closed for another reason
    }
    FlightEvents.slowConsumer(id, pending);
    reportSlow(what, !stays);
    return stays;
  }

  /** By default one message is no backlog: a client that is closed for it would never get it. */
  private boolean isRetried(long pending) {
    SessionLimits limits = limits();
    return !limits
        .closesOnWriteTimeout()
        .orElse(pending > (long) limits.maxPayload() + limits.maxControlLine());
  }

  // ---- the end

  void stale() {
    LOG.debug("{} - Stale Client Connection - Closing", label);
    sendLastError("Stale Connection");
    flush();
    close(CloseReason.STALE_CONNECTION, true);
  }

  void ping() {
    LOG.trace("{} - ->> [PING]", label);
    send(PING);
    flush();
  }

  /** Closes the connection after sending what is pending. Thread: any. */
  public void close(CloseReason reason) {
    close(reason, true);
  }

  /** Closes the connection; true for the first call, whose reason stays. Thread: any. */
  public boolean close(CloseReason reason, boolean flushFirst) {
    if (!closing.compareAndSet(null, reason)) {
      return false;
    }
    outbound.close();
    channel.close(flushFirst);
    return true;
  }

  /** The reason of the close, or what it would be if the client closed now. Thread: any. */
  public CloseReason closeReason() {
    CloseReason reason = closing.get();
    return reason == null ? CloseReason.CLIENT_CLOSED : reason;
  }

  /** True if the connection is closed or about to be. Thread: any. */
  public boolean isClosing() {
    return closing.get() != null;
  }

  /** Frees everything of the session after the channel has closed. Thread: the loop. */
  public void ended(CloseCause cause) {
    if (over.compareAndSet(false, true)) {
      keepalive.stop();
      writeDeadline.stop();
      binding.stopClock();
      end(reasonOf(cause), outbound::release);
    }
  }

  private static CloseReason reasonOf(CloseCause cause) {
    return switch (cause) {
      case LOCAL -> CloseReason.SERVER_SHUTDOWN;
      case PEER -> CloseReason.CLIENT_CLOSED;
      case READ_ERROR -> CloseReason.READ_ERROR;
      case WRITE_ERROR -> CloseReason.WRITE_ERROR;
      case TLS_HANDSHAKE -> CloseReason.TLS_HANDSHAKE_ERROR;
    };
  }

  /** Frees the session where its transport stopped without closing the channel. Thread: any. */
  public void abandon() {
    if (over.compareAndSet(false, true)) {
      end(CloseReason.SERVER_SHUTDOWN, outbound::abandon);
    }
  }

  private void end(CloseReason otherwise, Runnable freeing) {
    closing.compareAndSet(null, otherwise);
    CloseReason reason = closing.get();
    environment.connections().closed().add(Snapshots.last(this, reason));
    input.end();
    binding.end(reason);
    freeing.run();
    environment.connections().leave(this, reason);
    LOG.debug("{} - Client connection closed: {}", label, reason.text());
  }

  // ---- snapshots for monitoring, for any thread

  public Instant started() {
    return started;
  }

  /** When the client last published or subscribed. */
  public Instant lastActivity() {
    Instant own = Instant.EPOCH.plusNanos(lastActivityNanos);
    return lastLinkMillis > own.toEpochMilli() ? Instant.ofEpochMilli(lastLinkMillis) : own;
  }

  /** Nanoseconds, 0 until a ping was answered. */
  @Override
  public long roundTrip() {
    return keepalive.roundTrip();
  }

  public long messagesIn() {
    return messagesIn;
  }

  /** Bytes of headers and payloads taken from the client. */
  public long bytesIn() {
    return bytesIn;
  }

  public int subscriptionCount() {
    return subscriptions.size();
  }

  /** Thread: the loop. */
  List<SubscriptionEntry> subscriptions() {
    return subscriptions.all();
  }
}
