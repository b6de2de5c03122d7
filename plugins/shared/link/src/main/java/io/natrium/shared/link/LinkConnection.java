package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.link.config.CompressionMode;
import io.natrium.shared.link.config.CompressionOptions;
import io.natrium.shared.link.config.PingRule;
import io.natrium.shared.s2.FrameDecoder;
import io.natrium.shared.s2.S2Exception;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.LoginThrottle.Result;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.link.LinkTraffic;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.WireSink;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TlsInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to another server: frames, compression, TLS, pings and the end. A subclass adds the
 * handshake of its kind and says where messages and interest go. An exception while input is
 * handled closes the connection.
 *
 * <p>Owned by the loop of its channel. Any thread may read the facts, {@link #send} and {@link
 * #close}.
 */
public abstract class LinkConnection implements StreamHandler, FrameParser.Frames {

  private static final Logger LOG = LoggerFactory.getLogger(LinkConnection.class);
  private static final byte[] PONG = "PONG\r\n".getBytes(UTF_8);
  private static final byte[] NOTHING = {};

  /** After {@code +OK}, where nats-server ignores any text. */
  private static final String RELOAD = "reload";

  private static final String SENDERS_ON = "verified_sender on";
  private static final String SENDERS_OFF = "verified_sender off";

  private static final int MOST_HELD = 4 << 20;
  private static final int MOST_OF_STRANGER = 128 << 10;

  private final String kind;
  private final Instant started = Instant.now();
  private final MemoryBudget memory;
  private final FrameParser parser;
  private final HandshakeShare share;
  private final FrameDecoder.Sink decoded = this::parseDecoded;
  private StreamChannel channel;
  private LinkPort link;
  private LinkOutbound outbound;
  private FrameDecoder decoder;
  private CompressionOptions levels;
  private Registration handshake = () -> {};
  private int mostHeld = MOST_HELD;
  private boolean holding;
  private boolean ended;

  /** Input behind {@link #hold}; decompressed, if the connection was compressed by then. */
  private byte[] held = NOTHING;

  private volatile TlsInfo encryption;
  private volatile LinkPings pings;
  private volatile long lastActivity = started.toEpochMilli();
  private volatile CompressionMode compression = CompressionMode.OFF;
  private volatile String reason = "";
  private volatile boolean peerReloads;
  private volatile boolean verifies;
  private volatile boolean peerVerifies;

  /**
   * Makes the handler of a connection.
   *
   * @param kind its name in the log, such as {@code Route}
   */
  protected LinkConnection(String kind, MemoryBudget memory) {
    share =
        new HandshakeShare(
            memory.meter("handshakes", HeapMeter.Kind.TRANSIENT, memory.total() / 8));
    this.kind = kind;
    this.memory = memory;
    parser = new FrameParser(this, memory.spares());
  }

  // ---- facts

  public final long id() {
    return link.id();
  }

  public final LinkTraffic traffic() {
    return link.traffic();
  }

  public final StreamChannel channel() {
    return channel;
  }

  public final Instant started() {
    return started;
  }

  public final Instant lastActivity() {
    return Instant.ofEpochMilli(lastActivity);
  }

  /** How the bytes of the connection are compressed. */
  public final CompressionMode compression() {
    return compression;
  }

  /** What {@link #secure} has agreed on, empty for a connection in clear. */
  public final Optional<TlsInfo> encryption() {
    return Optional.ofNullable(encryption);
  }

  /** Nanoseconds, 0 while unknown. */
  public final long roundTrip() {
    return pings == null ? 0 : pings.roundTrip();
  }

  /** Why the connection was closed, empty where the other side closed it. */
  public final String reason() {
    return reason;
  }

  /** Lists what the other server is interested in. Blocks for 2 s at most; not for a loop. */
  public final List<InterestLine> interests() {
    try {
      return CompletableFuture.supplyAsync(this::collect, channel.loop()).get(2, TimeUnit.SECONDS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } catch (RejectedExecutionException | ExecutionException | TimeoutException busy) {
      LOG.debug("{} - The subscriptions cannot be listed", label(), busy);
    }
    return List.of();
  }

  private List<InterestLine> collect() {
    List<InterestLine> all = new ArrayList<>();
    link.eachInterest(
        (account, subject, queue, weight) ->
            all.add(new InterestLine("", account, subject, queue, weight)));
    return all;
  }

  protected final LinkPort link() {
    return link;
  }

  /** The address of the other server, for the log. */
  protected final String label() {
    return channel.peer().host() + ':' + channel.peer().port();
  }

  // ---- the beginning

  /**
   * Begins the connection; the first call in {@link #onOpen}.
   *
   * @param timeout the connection is closed unless {@link #establish} comes within this time
   */
  protected final void attach(StreamChannel opened, LinkPort port, Duration timeout) {
    channel = opened;
    link = port;
    outbound = new LinkOutbound(port.outbound(), memory);
    expireAfter(timeout, () -> fail("Authentication Timeout"));
    boundMemory();
  }

  /** Raises the limit of the lines of the handshake. */
  protected final void allowGreeting(int bytes) {
    parser.allowGreeting(bytes);
  }

  /** Sets what happens unless {@link #establish} comes in time, in place of the former limit. */
  protected final void expireAfter(Duration timeout, Runnable step) {
    handshake.close();
    handshake = channel.loop().schedule(step, timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Gives a server that has signed in as long as a ping may take. */
  protected final void bePatient(PingRule rule) {
    expireAfter(rule.interval().multipliedBy(rule.most()), () -> fail("Stale Connection"));
  }

  /** Makes the TLS handshake, if there are options for one, and goes on with {@code then}. */
  protected final void secure(Optional<TlsOptions> tls, boolean asClient, Runnable then) {
    secure(tls, asClient, NOTHING, then);
  }

  /** The same where the first bytes of the handshake have been read. */
  protected final void secure(
      Optional<TlsOptions> tls, boolean asClient, byte[] received, Runnable then) {
    if (ended) {
      return;
    }
    if (tls.isEmpty()) {
      then.run();
      return;
    }
    channel
        .startTls(tls.get(), asClient, received)
        .whenComplete(
            (agreed, failure) -> {
              if (failure == null) {
                encryption = agreed;
                guard(then);
              } else {
                reason = "TLS Handshake Failure";
                LOG.error(
                    "{} - TLS {} handshake error: {}",
                    label(),
                    kind.toLowerCase(Locale.ROOT),
                    failure.getMessage());
              }
            });
  }

  /**
   * Agrees on the compression with the other server.
   *
   * @param theirs the mode in its INFO
   * @return true if {@link #compress} has to follow
   */
  protected final boolean agree(CompressionOptions own, String theirs) {
    CompressionMode agreed = own.mode().agree(theirs);
    levels = agreed == CompressionMode.S2_AUTO ? own : null;
    compression = levels == null ? agreed : own.levelFor(Duration.between(started, Instant.now()));
    return agreed.isS2();
  }

  /** The agreed mode as INFO names it. */
  protected final String agreedMode() {
    return (levels == null ? compression : CompressionMode.S2_AUTO).text();
  }

  /** Compresses what is sent from now on, and decompresses what follows the current frame. */
  protected final void compress() {
    compress(Integer.MAX_VALUE);
  }

  private void compress(int maxBlock) {
    outbound.compress(compression != CompressionMode.S2_UNCOMPRESSED);
    decoder = new FrameDecoder(maxBlock, new BorrowedArrays(memory.spares()));
    parser.pause();
  }

  /**
   * Like {@link #compress}, for a peer that has not signed in. A few compressed bytes may stand for
   * megabytes, so the peer gets little memory until {@link #establish}.
   */
  protected final void compressForStranger() {
    compress(MOST_OF_STRANGER);
    mostHeld = MOST_OF_STRANGER;
  }

  /** Ends the handshake: messages and interest may come, and pings begin. */
  protected final void establish(Dialect dialect, PingRule rule) {
    handshake.close();
    share.release();
    parser.accept(dialect);
    if (decoder != null) {
      decoder.liftLimit();
    }
    pings =
        new LinkPings(
            channel.loop(),
            link,
            outbound,
            rule.interval(),
            rule.most(),
            () -> {
              link.countStale();
              fail("Stale Connection");
            });
    pings.begin();
  }

  // ---- input

  /** Handles no input behind the current frame until {@link #resume}. */
  protected final void hold() {
    holding = true;
    parser.pause();
    channel.pauseReads();
  }

  /**
   * Runs a step on the loop, unless the connection has ended, and ends {@link #hold}. Thread: any.
   */
  protected final void resume(Runnable step) {
    channel.loop().execute(() -> guard(() -> release(step)));
  }

  private void release(Runnable step) {
    byte[] rest = held;
    boolean decompressed = decoder != null;
    held = NOTHING;
    holding = false;
    channel.resumeReads();
    step.run();
    if (decompressed) {
      parseDecoded(rest, 0, rest.length);
    } else {
      take(rest, 0, rest.length);
    }
  }

  private void guard(Runnable step) {
    if (ended) {
      return;
    }
    try {
      step.run();
    } catch (RuntimeException wrong) {
      violated(wrong);
    }
    link.endBatch();
  }

  @Override
  public void onBytes(byte[] buffer, int offset, int length) {
    lastActivity = System.currentTimeMillis();
    if (pings != null) {
      pings.heard(length, System.nanoTime());
    }
    share.add(length);
    try {
      take(buffer, offset, offset + length);
    } catch (RuntimeException wrong) { // of any kind: what comes from outside is to blame
      violated(wrong);
    }
    boundMemory();
    link.endBatch();
  }

  private void boundMemory() {
    if (pings == null && !ended && !share.fits()) {
      fail("Too Many Handshakes");
    }
    if (ended) { // the channel stays a moment longer
      share.release();
      parser.discard();
      decoder = null;
      held = NOTHING;
    }
    if (pings != null) {
      int compressed = decoder == null ? 0 : decoder.held();
      link.hold(parser.held() + compressed, parser.awaited());
    }
  }

  @Override
  public final void completed() {
    link.hold(0, 0); // the next large frame waits its turn, even if this read has begun it
  }

  private void violated(RuntimeException wrong) {
    LOG.error("{} - {} error: {}", label(), kind, wrong.getMessage());
    LOG.debug("{} - The error in detail", label(), wrong);
    fail("Protocol Violation");
  }

  private void take(byte[] buffer, int from, int to) {
    int at = from;
    while (at < to && decoder == null) {
      at = parse(buffer, at, to);
    }
    if (at < to && !ended) {
      try {
        decoder.decode(buffer, at, to, decoded);
      } catch (S2Exception damaged) {
        throw new ProtocolException(damaged.getMessage());
      }
    }
  }

  private void parseDecoded(byte[] buffer, int from, int to) {
    share.add(to - from);
    int at = from;
    while (at < to) {
      at = parse(buffer, at, to);
    }
  }

  private int parse(byte[] buffer, int from, int to) {
    if (ended) {
      return to;
    } else if (!holding) {
      return parser.parse(buffer, from, to);
    }
    int length = held.length;
    if (length + to - from > mostHeld) {
      throw new ProtocolException("too much came before the handshake was over");
    }
    held = Arrays.copyOf(held, length + to - from);
    System.arraycopy(buffer, from, held, length, to - from);
    return to;
  }

  /** Closes the connection unless an operation may come now. */
  protected static void require(boolean inOrder, Verb verb) {
    if (!inOrder) {
      throw new ProtocolException(verb + " came out of order");
    }
  }

  /** Answers a PING. */
  protected final void pinged() {
    send(PONG);
  }

  /** Takes a PONG; true if it is the first. */
  protected final boolean ponged() {
    require(pings != null, Verb.PONG);
    boolean first = pings.roundTrip() == 0;
    pings.answered();
    if (first) { // an announcement of the other server would have come before it
      warnOfUnverifiedSenders();
    }
    if (levels != null) {
      compression = levels.levelFor(Duration.ofNanos(roundTrip()));
      outbound.compress(compression != CompressionMode.S2_UNCOMPRESSED);
    }
    return first;
  }

  /** Takes the text of a {@code +OK}. */
  protected final void noted(byte[] buffer, int start, int end) {
    String text = pings == null ? "" : new String(buffer, start, end - start, UTF_8);
    if (text.equals(RELOAD)) {
      peerReloads = true;
    } else if (text.equals(SENDERS_ON)) {
      if (verifies && !peerVerifies && roundTrip() > 0) { // there has been a warning
        LOG.info("{} - {} peer now enforces verified_sender", label(), kind);
      }
      peerVerifies = true;
    } else if (text.equals(SENDERS_OFF) && peerVerifies) {
      peerVerifies = false;
      warnOfUnverifiedSenders();
    }
  }

  /** See {@link io.natrium.spi.link.LinkHeads#announceSenders}. */
  public final void announceSenders(boolean verified) {
    verifies = verified;
    send((Verb.OK + " " + (verified ? SENDERS_ON : SENDERS_OFF) + "\r\n").getBytes(UTF_8));
    if (roundTrip() > 0) {
      warnOfUnverifiedSenders();
    }
  }

  /** Whether the other server removes false senders. */
  public final boolean verifiesSenders() {
    return peerVerifies;
  }

  private void warnOfUnverifiedSenders() {
    if (verifies && !peerVerifies) {
      LOG.warn(
          "{} - {} peer does not enforce verified_sender: its messages have no sender here, and its own clients and streams can get false ones",
          label(),
          kind);
    }
  }

  /** Whether the other server has said that it closes the connection, and will be right back. */
  final boolean peerReloads() {
    return peerReloads;
  }

  /** Takes the text of a {@code -ERR}, and closes the connection. */
  protected final void refused(byte[] buffer, int start, int end) {
    String told = new String(buffer, start, end - start, UTF_8);
    LOG.error("{} - {} Error {}", label(), kind, told);
    fail(told.replace("'", ""));
  }

  // ---- output

  /** Sends a frame. */
  public final void send(byte[] frame) {
    WireSink wire = link.wire();
    wire.write(frame, 0, frame.length);
    wire.flush();
  }

  @Override
  public final Outbound outbound() {
    return outbound;
  }

  // ---- the end

  /** Tells the other server that a reload is about to close the connection. Thread: any. */
  public final void announceReload() {
    if (pings != null) {
      send((Verb.OK + " " + RELOAD + "\r\n").getBytes(UTF_8));
    }
  }

  /** Closes the connection once what is pending was sent. */
  public final void close(String why) {
    if (reason.isEmpty()) {
      reason = why;
    }
    channel.close(true);
  }

  /** Closes the connection if a block pins keys, and not that of the other server. Thread: any. */
  public final void requirePinned(Optional<TlsOptions> block) {
    Set<String> pinned = block.map(TlsOptions::pinnedCerts).orElse(Set.of());
    if (!encryption().map(agreed -> agreed.isPinned(pinned)).orElse(pinned.isEmpty())) {
      LOG.error("{} - The certificate is not among the pinned ones", label());
      close("TLS Handshake Failure");
    }
  }

  /** Tells the other server an error, and closes the connection. */
  protected final void refuse(String error, String why) {
    LOG.error("{} - {}", label(), error);
    send(("-ERR '" + error + "'\r\n").getBytes(UTF_8));
    fail(why);
  }

  /** Closes the connection of a server whose login is wrong, or could not be checked. */
  protected final void refuseLogin(Result result) {
    if (result == Result.WRONG) {
      refuse("Authorization Violation", CloseReason.AUTHENTICATION_VIOLATION.text());
    } else {
      fail(CloseReason.AUTHENTICATION_UNAVAILABLE.text());
    }
  }

  /** Closes the connection, and handles no more input. */
  protected final void fail(String why) {
    ended = true;
    parser.pause();
    close(why);
  }

  @Override
  public final void onClosed(CloseCause cause) {
    ended = true;
    share.release();
    handshake.close();
    if (pings != null) {
      pings.stop();
    }
    if (link != null) { // else the plugin stopped before the connection was attached
      outbound.release();
      link.ended();
      closed(reason.isEmpty() ? cause.toString() : reason);
    }
  }

  /** The connection is gone. Called once. */
  protected abstract void closed(String why);
}
