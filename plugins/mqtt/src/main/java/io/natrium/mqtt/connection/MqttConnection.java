package io.natrium.mqtt.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.mqtt.client.ClientConnection;
import io.natrium.mqtt.codec.ConnectPacket;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.PacketFramer;
import io.natrium.mqtt.codec.PacketReader;
import io.natrium.mqtt.codec.PacketType;
import io.natrium.mqtt.codec.PacketWriter;
import io.natrium.mqtt.codec.Property;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.mqtt.will.SessionLostException;
import io.natrium.spi.Registration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.SessionSpec;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.CloseNotice;
import io.natrium.spi.transport.Endpoint;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.wire.Quoted;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The protocol's side of one connection: cuts the bytes into packets, and decides when the client
 * is read and how its connection ends. Owned by the loop of the channel.
 */
public final class MqttConnection implements StreamHandler, PacketFramer.Packets, ClientConnection {
  /** What a packet may have beside the payload. */
  public static final int MOST_BESIDE_PAYLOAD = 65_544;

  private static final Logger LOG = LoggerFactory.getLogger(MqttConnection.class);

  /** The first byte of a TLS handshake, with which no MQTT packet begins. */
  private static final byte HANDSHAKE = 0x16;

  /** What a CONNACK or a DISCONNECT has at most beside its reason string. */
  private static final int BESIDE_REASON = 10;

  private static final int MAX_SHOWN_ID = 128;

  /** A will that takes no more is never refused, since the number of connections bounds them. */
  private static final int SMALL_WILL_BYTES = 1024;

  private final MqttAccounts accounts;
  private final Endpoint endpoint;
  private final PacketFramer framer = new PacketFramer(this);
  private final PacketReader reader = new PacketReader();

  /** Empty once the handshake has begun, or the peer may go on without one. */
  private Optional<TlsOptions> tls;

  private StreamChannel channel;
  private ClientSession session;
  private Login login;

  /** Null before CONNECT. Read by any thread, for the log. */
  private volatile String clientId;

  private ConnectedClient client;
  private Registration keepAlive = () -> {};
  private int version;
  private long maxPacket = Long.MAX_VALUE;
  private long heardAt;
  private long willBytes;
  private int holds;
  private boolean startedTls;
  private boolean paused;
  private boolean ended;
  private PacketException fault;

  /** Why the protocol closes the connection, null while it does not. */
  private String closedFor;

  /**
   * Makes the handler of a new peer.
   *
   * @param endpoint who may connect
   * @param tls how its connection is encrypted, empty for not at all or by the transport
   */
  public MqttConnection(MqttAccounts accounts, Endpoint endpoint, Optional<TlsOptions> tls) {
    this.accounts = accounts;
    this.endpoint = endpoint;
    this.tls = tls;
  }

  @Override
  public void onOpen(StreamChannel opened) {
    boolean tlsFirst = tls.isPresent() && !accounts.allowsNonTls();
    channel = MqttChannel.of(opened, endpoint, tlsFirst);
    session = accounts.sessions().open(new SessionSpec("mqtt", channel));
    if (tlsFirst) {
      startTls(new byte[0]);
    }
  }

  private void startTls(byte[] received) {
    startedTls = true;
    TlsOptions options = tls.orElseThrow();
    tls = Optional.empty();
    channel
        .startTls(options, false, received)
        .whenComplete(
            (info, failure) -> {
              if (failure != null) {
                LOG.error("{} - TLS handshake error: {}", name(), failure.getMessage());
              }
            });
  }

  @Override
  public String name() {
    String name = peer().host() + ':' + peer().port() + " - mid:" + session.rights().connectionId();
    String id = clientId;
    return id == null
        ? name
        : name + " - " + Quoted.of(id.substring(0, Math.min(id.length(), MAX_SHOWN_ID)));
  }

  /** The WebSocket listener has pinned keys of its own. */
  void requirePinned(Set<String> keys) {
    if (startedTls && channel.tls().filter(agreed -> agreed.isPinned(keys)).isEmpty()) {
      String why = "the certificate is not among the pinned ones any more";
      LOG.info("{} - {}", name(), why);
      end(ReasonCode.NOT_AUTHORIZED, why, CloseReason.TLS_HANDSHAKE_ERROR);
    }
  }

  PeerInfo peer() {
    return channel.peer();
  }

  @Override
  public IoLoop loop() {
    return channel.loop();
  }

  @Override
  public ClientSession session() {
    return session;
  }

  // ---- reading

  @Override
  public void onBytes(byte[] buffer, int offset, int length) {
    if (ended || length == 0) {
      return;
    }
    if (tls.isPresent() && buffer[offset] == HANDSHAKE) {
      startTls(Arrays.copyOfRange(buffer, offset, offset + length));
      return;
    }
    tls = Optional.empty();
    heardAt = Monotonic.nanos();
    try {
      framer.take(buffer, offset, length);
      session.input().hold(framer.held(), framer.expected());
    } catch (PacketException wrong) {
      refuse(wrong);
    }
    endBatch();
  }

  /** More of a compressed WebSocket message has come. */
  @Override
  public void onHeldBack(long bytes) {
    heardAt = Monotonic.nanos();
  }

  /** Sends what came of a read or a task, and decides whether to read on. */
  private void endBatch() {
    reader.clear();
    if (ended) {
      return;
    }
    if (client != null) {
      client.endBatch();
    }
    session.flushTouched();
    session.wire().flush();
    boolean wait = framer.isWaiting() || (client != null && client.isBehind());
    if (wait != paused) {
      paused = wait;
      session.input().pause(wait);
    }
  }

  @Override
  public int longest(int first) throws PacketException {
    if (login == null && first != PacketType.CONNECT) {
      throw PacketException.violation(
          first == 'G'
              ? "MQTT clients over websocket must connect to the Websocket port, not the MQTT port"
              : "the first packet has to be CONNECT");
    }
    if (!PacketType.hasItsFlags(first)) {
      throw PacketException.malformed("invalid flags in a packet of type " + (first >> 4));
    }
    return session.rights().maxPayload() + MOST_BESIDE_PAYLOAD;
  }

  @Override
  public boolean isReady() {
    return !ended && holds == 0 && (login == null || client != null);
  }

  @Override
  public void packet(int first, byte[] bytes, int offset, int length) throws PacketException {
    if (client != null) {
      client.take(first, reader.on(bytes, offset, length));
      return;
    }
    version = ConnectPacket.version(reader.on(bytes, offset, length));
    ConnectPacket connect = ConnectPacket.read(reader.on(bytes, offset, length));
    maxPacket = connect.properties().maximumPacket();
    if (connect.will().isPresent()) {
      count(connect.will().get());
    }
    login = new Login(this, accounts, connect);
    clientId = login.id();
    login.begin();
  }

  /** A will is kept twice: as it came, and as the message that its session would publish. */
  private void count(ConnectPacket.Will will) throws PacketException {
    long bytes = 2L * (will.topic().length + will.properties().length + will.payload().length);
    if (bytes > SMALL_WILL_BYTES && bytes > accounts.clientHeap().free()) {
      throw new PacketException(
          ReasonCode.QUOTA_EXCEEDED, "the server's memory budget has no room for the will");
    }
    accounts.clientHeap().add(bytes);
    willBytes = bytes;
  }

  /** The client has its CONNACK; packets go to it from now on. */
  void connected(ConnectedClient connected, int keepAliveSeconds) {
    client = connected;
    heardAt = Monotonic.nanos();
    if (keepAliveSeconds > 0) {
      watch(TimeUnit.SECONDS.toNanos(keepAliveSeconds) * 3 / 2);
    }
  }

  /** Closes the connection when nothing has come for one and a half times the keep alive. */
  private void watch(long patience) {
    long silence = Math.min(Monotonic.nanos() - heardAt, session.input().sincePause().toNanos());
    long left = patience - silence;
    if (left <= 0) {
      end(
          ReasonCode.KEEP_ALIVE_TIMEOUT,
          "no packet came within the keep alive",
          CloseReason.STALE_CONNECTION);
    } else {
      keepAlive = loop().schedule(() -> watch(patience), left, TimeUnit.NANOSECONDS);
    }
  }

  // ---- tasks

  @Override
  public void later(Runnable task) {
    try {
      loop().execute(() -> run(task));
    } catch (RejectedExecutionException stopped) {
      LOG.debug("The loop of {} has ended", name(), stopped);
    }
  }

  private void run(Runnable task) {
    if (ended) {
      return;
    }
    try {
      task.run();
      if (framer.isWaiting() && isReady()) {
        framer.resume();
        session.input().hold(framer.held(), framer.expected());
      }
    } catch (PacketException wrong) {
      refuse(wrong);
    } catch (RuntimeException failure) {
      if (!accounts.isDraining()) {
        LOG.error("{} - a task of the connection failed", name(), failure);
      }
      fail(failure.toString());
    }
    endBatch();
  }

  @Override
  public <T> void after(CompletionStage<T> step, Consumer<? super T> next) {
    step.whenComplete(
        (result, failure) ->
            later(
                failure == null
                    ? () -> next.accept(result)
                    : () -> onFailure(StreamException.causeOf(failure))));
  }

  @Override
  public <T> void holdUntil(CompletionStage<T> step, Consumer<? super T> next) {
    CompletableFuture<T> future = step.toCompletableFuture();
    if (future.isDone() && !future.isCompletedExceptionally()) {
      next.accept(future.join());
      return;
    }
    holds++;
    after(
        future,
        result -> {
          holds--;
          next.accept(result);
        });
  }

  // ---- the end

  void onFailure(Throwable cause) {
    if (cause instanceof SecurityException) {
      LOG.error("{} - {}", name(), cause.getMessage());
      tell(ReasonCode.NOT_AUTHORIZED, cause.getMessage());
      close(CloseReason.AUTHENTICATION_VIOLATION);
    } else if (cause instanceof SessionLostException) {
      login.evict(ReasonCode.SERVER_BUSY);
    } else if (cause instanceof PacketException refused) {
      refuse(refused);
    } else {
      fail("unable to keep the MQTT session in JetStream: " + StreamException.reasonOf(cause));
    }
  }

  @Override
  public void fail(String why) {
    if (ended) {
      return;
    }
    if (accounts.isDraining() && login != null) { // the stop has cut it short, not the store
      LOG.debug("{} - {}", name(), why);
      login.evict(ReasonCode.SERVER_SHUTTING_DOWN);
      // At once: no later packet may be acknowledged before the eviction runs.
      end(
          ReasonCode.SERVER_SHUTTING_DOWN,
          "connect again, or to another server",
          CloseReason.SERVER_SHUTDOWN);
    } else {
      LOG.error("{} - {}", name(), why);
      closedFor = "Store Failure";
      end(
          ReasonCode.UNSPECIFIED_ERROR,
          "the store has failed; see the log of the server",
          CloseReason.SERVER_SHUTDOWN);
    }
  }

  @Override
  public void refuse(PacketException wrong) {
    if (!ended) {
      fault = wrong;
      LOG.error("{} - {}", name(), wrong.getMessage());
      tell(wrong.reason(), wrong.getMessage());
      close(
          wrong.reason() == ReasonCode.PACKET_TOO_LARGE
              ? CloseReason.MAX_PAYLOAD_EXCEEDED
              : CloseReason.PROTOCOL_VIOLATION);
    }
  }

  /** Ends the connection. A client without CONNACK gets none: some never return after a refusal. */
  void end(int reason, String text, CloseReason close) {
    if (client != null && !ended) {
      tell(reason, text);
    }
    close(close);
  }

  /** Tells the client why its connection ends, in a CONNACK or a DISCONNECT, if its version can. */
  void tell(int reason, String text) {
    if (login != null) {
      login.onClosing();
    }
    PacketWriter packet = new PacketWriter(64);
    if (client == null) {
      packet.writeByte(0);
    }
    if (version == 5) {
      PacketWriter properties = new PacketWriter(64);
      if (text.getBytes(UTF_8).length + BESIDE_REASON <= maxPacket) {
        properties.writeByte(Property.REASON_STRING).writeText(text);
      }
      packet.writeByte(reason).writeProperties(properties);
      send(packet.end(client == null ? PacketType.CONNACK : PacketType.DISCONNECT));
    } else if (client == null && ReasonCode.ofConnack3(reason) > 0) {
      send(packet.writeByte(ReasonCode.ofConnack3(reason)).end(PacketType.CONNACK));
    }
  }

  void send(PacketWriter packet) {
    session.wire().write(packet.bytes(), packet.offset(), packet.length());
  }

  void close(CloseReason reason) {
    if (!ended) {
      closedFor = closedFor == null ? reason.text() : closedFor;
      session.close(reason);
      leave(closedFor);
    }
  }

  /** Takes no more packets, and gives up the session. */
  void leave(String reason) {
    if (!ended) {
      ended = true;
      keepAlive.close();
      session.flushTouched(); // the last publishes come before the will
      if (login != null) {
        login.ended(reason);
      }
    }
  }

  @Override
  public Outbound outbound() {
    return session.outbound();
  }

  @Override
  public Optional<CloseNotice> closeNotice() {
    return Optional.ofNullable(fault)
        .map(wrong -> new CloseNotice(CloseNotice.Kind.PROTOCOL_ERROR, wrong.getMessage()));
  }

  @Override
  public void onLeaving() {
    end(ReasonCode.SERVER_SHUTTING_DOWN, "the listener closes", CloseReason.SERVER_SHUTDOWN);
  }

  @Override
  public void onClosed(CloseCause cause) {
    try {
      leave(
          closedFor != null
              ? closedFor
              : cause == CloseCause.LOCAL ? "Closed by the Server" : "Connection Lost");
    } finally {
      framer.clear();
      accounts.clientHeap().add(-willBytes);
      willBytes = 0;
      session.ended(cause);
    }
  }
}
