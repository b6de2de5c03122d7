package io.natrium.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.jetstream.MessageId;
import io.natrium.http.jetstream.StreamFeed;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A response of server-sent events. The data of each is one line of JSON, so no message can begin
 * another. Owner: the request's loop.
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

  private final Exchange exchange;
  private StringBuilder text = new StringBuilder(RETRY);
  private long lastWritten = System.nanoTime();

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
    data(content(head(live).optional("reply", Objects.requireNonNullElse(live.reply(), "")), live));
  }

  @Override
  public void message(MessageId id, Stored stored) {
    id(id);
    data(
        content(
            head(stored.message())
                .name("seq")
                .value(stored.sequence())
                .name("time")
                .value(stored.time()),
            stored.message()));
  }

  private static JsonOut head(Message message) {
    return new JsonOut().beginObject().name("subject").value(message.subject());
  }

  private static JsonOut content(JsonOut json, Message message) {
    if (message.headerLength() > 0) {
      json.name("headers").tree(HeaderMapping.byName(HeaderBlock.of(message)));
    }
    if (ByteBufUtil.isText(
        Unpooled.wrappedBuffer(message.buffer(), message.payloadOffset(), message.payloadLength()),
        UTF_8)) {
      json.name("data")
          .value(
              new String(
                  message.buffer(), message.payloadOffset(), message.payloadLength(), UTF_8));
    } else {
      json.name("data_base64").value(Base64.getEncoder().encodeToString(message.payload()));
    }
    return json.endObject();
  }

  private void data(JsonOut json) {
    text.append("data: ").append(json.text()).append("\n\n");
  }

  private CompletableFuture<Void> flush() {
    long now = System.nanoTime();
    if (text.isEmpty() && now - lastWritten < KEEPALIVE.toNanos()) {
      return Stages.done();
    }
    byte[] bytes = (text.isEmpty() ? ":\n\n" : text.toString()).getBytes(UTF_8);
    text = new StringBuilder();
    lastWritten = now;
    return exchange.response().write(bytes);
  }
}
