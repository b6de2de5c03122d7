package com.example.bridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Registration;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkHeads;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.link.WriteRule;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.wire.Quoted;
import java.security.MessageDigest;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to another server. Besides {@linkplain MessageLine messages}, it carries:
 *
 * <pre>
 * HELLO server token                                 first, from the side that has dialed
 * WANT account subject weight [queue]                interest of clients
 * LWANT origin account subject weight [queue]        interest of leaf nodes
 * PING                                               a sign of life
 * </pre>
 *
 * <p>Owner: the channel's loop; interest is written on the threads of subscribers.
 */
final class Link implements StreamHandler, InterestListener {
  private static final Logger LOG = LoggerFactory.getLogger(Link.class);
  private static final long PING_SECONDS = 5;
  private static final int MAX_SILENT_PINGS = 3;

  private enum State {
    GREETING,
    LINKED,
    CLOSED
  }

  private record Ends(StreamChannel channel, LinkPort port) {}

  final boolean isDialed;
  private final Mesh mesh;
  private final Input input = new Input();
  private final CompletableFuture<String> ended = new CompletableFuture<>();
  private @Nullable Ends ends;
  private @Nullable MessageLine pending;
  private State state = State.GREETING;
  private String server = "";
  private Registration interest = () -> {};
  private Registration timer = () -> {};
  private int silentPings;

  Link(Mesh mesh, boolean isDialed) {
    this.mesh = mesh;
    this.isDialed = isDialed;
  }

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private StreamChannel channel() {
    return Objects.requireNonNull(ends).channel();
  }

  private LinkPort port() {
    return Objects.requireNonNull(ends).port();
  }

  /** Completes with the id of the other server, empty if it has not said that. */
  CompletionStage<String> ended() {
    return ended;
  }

  void close() {
    channel().close(true);
  }

  @Override
  public void onOpen(StreamChannel channel) {
    LinkHeads heads = (account, headers) -> bytes((headers ? "HMSG " : "MSG ") + account + " ");
    ends =
        new Ends(
            channel,
            mesh.links.open(new LinkSpec(LinkRole.ROUTE, heads, WriteRule.SERVER), channel));
    timer = channel.loop().schedule(this::ping, PING_SECONDS, TimeUnit.SECONDS);
    if (isDialed) {
      greet();
    }
  }

  private void greet() {
    send("HELLO " + mesh.self + " " + mesh.options.token());
  }

  private void ping() {
    if (state != State.LINKED || ++silentPings > MAX_SILENT_PINGS) {
      port().countStale();
      refuse("it does not answer");
    } else {
      send("PING");
      timer = channel().loop().schedule(this::ping, PING_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void send(String line) {
    byte[] frame = bytes(line + "\r\n");
    port().wire().write(frame, 0, frame.length);
    port().wire().flush();
  }

  private void refuse(String why) {
    LOG.warn("The bridge to {} is closed: {}", channel().peer().host(), Quoted.of(why));
    state = State.CLOSED;
    channel().close(false);
  }

  @Override
  public Outbound outbound() {
    return port().outbound();
  }

  @Override
  public void changed(String account, byte[] subject, byte @Nullable [] queue, int weight) {
    want("WANT " + account, subject, queue, weight);
  }

  @Override
  public void changedAtLeaf(
      String origin, String account, byte[] subject, byte @Nullable [] queue, int weight) {
    want("LWANT " + text(origin.getBytes(UTF_8)) + " " + account, subject, queue, weight);
  }

  private void want(String head, byte[] subject, byte @Nullable [] queue, int weight) {
    send(head + " " + text(subject) + " " + weight + (queue == null ? "" : " " + text(queue)));
  }

  @Override
  public void onBytes(byte[] buffer, int offset, int length) {
    silentPings = 0;
    input.add(buffer, offset, length);
    try {
      for (boolean hasMore = true; hasMore && state != State.CLOSED; ) {
        hasMore = pending == null ? readLine() : readBody(pending);
      }
    } catch (RuntimeException malformed) {
      refuse(malformed.toString());
    } finally {
      port().endBatch();
    }
  }

  private boolean readLine() {
    Deque<String> words = input.line();
    if (words == null) {
      return false;
    }
    String verb = words.pop();
    if (state == State.GREETING) {
      admit(verb, words);
      return true;
    }
    switch (verb) {
      case "MSG", "HMSG", "LMSG" ->
          pending = MessageLine.parse(verb, words, mesh.options.maxPayload());
      case "WANT", "LWANT" ->
          account(verb.equals("LWANT") ? words.pop() : null, words.pop())
              .ifPresent(account -> takeInterest(account, words));
      case "PING" -> {}
      default -> refuse("it has sent an unknown line");
    }
    return true;
  }

  /** The kernel trusts a link, so nothing reaches it before the token. */
  private void admit(String verb, Deque<String> words) {
    if (!verb.equals("HELLO")
        || words.size() != 2
        || !MessageDigest.isEqual(bytes(words.getLast()), bytes(mesh.options.token()))) {
      refuse("its token is missing or wrong");
      return;
    }
    server = words.pop();
    if (!isDialed) {
      greet();
    }
    if (mesh.join(server, this)) {
      state = State.LINKED;
      port().introduce(server, false);
      interest = mesh.links.observe(LinkRole.ROUTE, mesh.options.accounts()::contains, this);
    } else {
      state = State.CLOSED;
      close();
    }
  }

  private static void takeInterest(LinkAccount account, Deque<String> words) {
    byte[] subject = bytes(words.pop());
    int weight = Integer.parseInt(words.pop());
    account.interest(subject, words.isEmpty() ? null : bytes(words.pop()), weight);
  }

  private boolean readBody(MessageLine line) {
    byte[] body = input.body(line.size());
    if (body == null) {
      return false;
    }
    pending = null;
    account(line.origin(), line.account())
        .ifPresent(account -> account.publish(line.with(body), line.queues()));
    return true;
  }

  /** Empty for an account that this server does not share. */
  private Optional<LinkAccount> account(@Nullable String origin, String name) {
    return Optional.of(name)
        .filter(mesh.options.accounts()::contains)
        .map(port()::account)
        .map(
            account ->
                origin == null ? account : account.ofLeaves(new String(bytes(origin), UTF_8)));
  }

  @Override
  public void onClosed(CloseCause cause) {
    state = State.CLOSED;
    timer.close();
    interest.close();
    if (ends != null) { // else the plugin had stopped before the channel opened
      port().ended();
    }
    mesh.leave(server, this);
    ended.complete(server);
  }
}
