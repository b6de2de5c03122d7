package io.natrium.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.jetstream.MessageId;
import io.natrium.http.jetstream.StreamFeed;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Response;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A response of server-sent events. The data of each is one line of JSON, so no message can begin
 * another. A large payload is encoded in slices as the client takes them; its {@code Mailbox}
 * counts it meanwhile. Owner: the request's loop.
 */
final class EventStream implements StreamFeed.Listener {
  /** Below the idle timeouts of common proxies. */
  static final Duration KEEPALIVE = Duration.ofSeconds(15);

  private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);

  /**
   * A browser gives up for good at a proxy's 502, so it should not come back within a reload of the
   * plugin.
   */
  private static final String RETRY = "retry: 3000\n";

  /** Bytes of a payload that are encoded at a time; a multiple of three needs no padding. */
  private static final int SLICE = 24 << 10;

  private final Exchange exchange;

  /** What is to be sent before {@link #text}. */
  private final Deque<Part> parts = new ArrayDeque<>(0);

  private StringBuilder text = new StringBuilder(RETRY);
  private long lastWritten = System.nanoTime();

  /** Text, and the rest of the large payload behind it. */
  private static final class Part {
    String before;
    final ByteBuf payload;
    final boolean isText;

    Part(String before, ByteBuf payload, boolean isText) {
      this.before = before;
      this.payload = payload;
      this.isText = isText;
    }

    byte[] nextSlice() {
      int size = Math.min(SLICE, payload.readableBytes());
      while (isText
          && size < payload.readableBytes()
          && (payload.getByte(payload.readerIndex() + size) & 0xc0) == 0x80) {
        size--; // within a character
      }
      String slice = before + encode(payload.readSlice(size), isText);
      before = "";
      return slice.getBytes(UTF_8);
    }
  }

  /** By the HTML standard, a first block without the ID of a resumed stream would clear it. */
  EventStream(Exchange exchange, Optional<MessageId> resumed) {
    this.exchange = exchange;
    resumed.ifPresent(this::id);
    text.append('\n');
    exchange.response().headers().set("x-accel-buffering", "no");
    exchange.response().begin(200, "text/event-stream", -1);
  }

  /** Sends what each step adds, until one fails. */
  CompletableFuture<Void> run(Supplier<CompletableFuture<Void>> step) {
    return Stages.recover(
        Stages.repeat(
            exchange.loop(),
            () -> flush().thenCompose(sent -> step.get()).thenApply(added -> true)),
        this::end);
  }

  CompletableFuture<Void> end(Problem why) {
    LOG.debug(
        "An event stream of {} ends: {}",
        exchange.connection().peer().host(),
        Quoted.of(why.detail()));
    event("problem", why.json());
    return flush();
  }

  /** Tells the client where to resume, without an event. */
  void position(MessageId id) {
    id(id);
    text.append('\n');
  }

  private void id(MessageId id) {
    text.append("id: ").append(id.text()).append('\n');
  }

  /** It goes with a keepalive, since it tells nothing but that the stream is idle. */
  @Override
  public void passed(MessageId id) {
    text.append(":\n");
    position(id);
  }

  void reset(MessageId start) {
    id(start);
    event(
        "reset",
        new JsonOut()
            .tree(Map.of("detail", "the stream has started over, and is sent from its start")));
  }

  @Override
  public void gap(StreamFeed.Gap gap) {
    event(
        "gap",
        new JsonOut()
            .beginObject()
            .name("first_seq")
            .value(gap.first())
            .name("last_seq")
            .value(gap.last())
            .optional("uncertain", gap.isUncertain())
            .endObject());
  }

  private void event(String type, JsonOut data) {
    text.append("event: ").append(type).append('\n');
    data(data);
  }

  void add(Message live) {
    content(head(live).optional("reply", Objects.requireNonNullElse(live.reply(), "")), live);
  }

  @Override
  public void message(MessageId id, Stored stored) {
    id(id);
    content(
        head(stored.message())
            .name("seq")
            .value(stored.sequence())
            .name("time")
            .value(stored.time()),
        stored.message());
  }

  private static JsonOut head(Message message) {
    return new JsonOut().beginObject().name("subject").value(message.subject());
  }

  private void content(JsonOut json, Message message) {
    if (message.headerLength() > 0) {
      json.name("headers").tree(HeaderMapping.byName(HeaderBlock.of(message)));
    }
    ByteBuf payload = Response.payloadOf(message);
    boolean isText = ByteBufUtil.isText(payload, UTF_8);
    text.append("data: ").append(json.name(isText ? "data" : "data_base64")).append('"');
    if (payload.readableBytes() <= SLICE) {
      text.append(encode(payload, isText));
    } else {
      parts.add(new Part(takeText(), payload, isText));
    }
    text.append("\"}\n\n");
  }

  /** Bytes as the inside of a JSON string. */
  private static String encode(ByteBuf bytes, boolean isText) {
    if (!isText) {
      return Base64.getEncoder().encodeToString(ByteBufUtil.getBytes(bytes));
    }
    String quoted = new JsonOut().value(bytes.toString(UTF_8)).text();
    return quoted.substring(1, quoted.length() - 1);
  }

  private String takeText() {
    String taken = text.toString();
    text = new StringBuilder();
    return taken;
  }

  private void data(JsonOut json) {
    text.append("data: ").append(json.text()).append("\n\n");
  }

  private CompletableFuture<Void> flush() {
    long now = System.nanoTime();
    if (text.isEmpty() && now - lastWritten < KEEPALIVE.toNanos()) {
      return Stages.done();
    }
    lastWritten = now;
    byte[] last = (text.isEmpty() ? ":\n\n" : takeText()).getBytes(UTF_8);
    return parts.isEmpty()
        ? exchange.response().write(last)
        : Stages.repeat(exchange.loop(), this::writeSlice)
            .whenComplete((sent, failure) -> parts.clear())
            .thenCompose(sent -> exchange.response().write(last));
  }

  /** Gives whether more slices follow. */
  private CompletableFuture<Boolean> writeSlice() {
    Part part = parts.element();
    byte[] slice = part.nextSlice();
    if (!part.payload.isReadable()) {
      parts.remove();
    }
    return exchange.response().write(slice).thenApply(sent -> !parts.isEmpty());
  }
}
