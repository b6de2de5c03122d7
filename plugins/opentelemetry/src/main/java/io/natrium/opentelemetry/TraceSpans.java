package io.natrium.opentelemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.opentelemetry.Span.Kind;
import io.natrium.spi.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The spans of one message trace: one for the message in this server, with a child for each event.
 * Names hold no subject, because inboxes would make their number endless. Immutable.
 */
final class TraceSpans {

  /** A message to more receivers has their number in an attribute. */
  private static final int MOST_CHILDREN = 128;

  private static final String SUBJECT = "messaging.destination.name";
  private static final String ACCOUNT = "nats.account";

  private static final Map<Kind, String> OPERATION_TYPES =
      Map.of(Kind.PRODUCER, "send", Kind.CONSUMER, "receive");

  /** The kinds of other servers by their number in a trace. */
  private static final Map<Long, String> LINKS = Map.of(1L, "route", 2L, "gateway", 4L, "leafnode");

  /**
   * Both forms of the subject; the longer one has domain and account in front. The consumer's mark
   * puts any number of zeros before each number.
   */
  private static final Pattern ACKNOWLEDGEMENT =
      Pattern.compile(
          "\\$JS\\.ACK\\.(?:[^.]+\\.[^.]+\\.)?(?<stream>[^.]+)\\.(?<consumer>[^.]+)"
              + "\\.0*(?<delivery>\\d{1,18})\\.0*(?<sequence>\\d{1,18})(?:\\.[^.]+){3,}");

  private final JsonObject request;
  private final List<JsonObject> events;
  private final JsonObject ingress;

  TraceSpans(byte[] document) {
    JsonObject trace = JsonObject.read(new String(document, UTF_8));
    request = trace.object("request");
    events = trace.objects("events");
    ingress = events.get(0);
  }

  String account() {
    return ingress.text("acc");
  }

  List<Span> spans() {
    TraceParent parent =
        TraceParent.parse(header("traceparent"))
            .map(context -> context.withState(headers("tracestate")))
            .orElseGet(TraceParent::newTrace);
    JsonObject last = events.get(events.size() - 1);
    if (last.text("type").equals("co")) {
      return List.of(consumed(parent, last));
    }
    Span root =
        isLink(ingress)
            ? span("receive", Kind.CONSUMER, parent, ingress, last)
            : span("publish", Kind.PRODUCER, parent, ingress, last);
    peer(root, ingress).fail(ingress.text("error"));
    root.set("messaging.message.envelope.size", request.number("msgsize"));
    root.set("nats.receivers", events.stream().filter(TraceSpans::reachedReceiver).count());
    root.set("nats.trace.destination", header("nats-trace-dest"));
    root.set("nats.trace.only", header("nats-trace-only"));
    List<Span> spans = new ArrayList<>(List.of(root));
    for (int i = 1; i < events.size() && i <= MOST_CHILDREN; i++) {
      spans.add(step(root.context(), events.get(i - 1), events.get(i)));
    }
    return spans;
  }

  /** An event has the time at which its step ended. */
  private Span step(TraceParent parent, JsonObject before, JsonObject event) {
    String type = event.text("type");
    String name =
        switch (type) {
          case "eg" -> isLink(event) ? "forward" : "deliver";
          case "js" -> "store";
          case "sm" -> "map";
          case "se" -> "stream export";
          case "si" -> "service import";
          default -> type;
        };
    Span span =
        span(name, type.equals("eg") ? Kind.PRODUCER : Kind.INTERNAL, parent, before, event);
    peer(span, event).set(ACCOUNT, event.text("acc")).set(SUBJECT, event.text("subject"));
    span.set("nats.stream", event.text("stream")).set("nats.mapped_to", event.text("to"));
    span.set("messaging.destination.subscription.name", event.text("sub"));
    span.set("messaging.consumer.group.name", event.text("queue"));
    // A receiver that asked for no echo is no failure.
    String error = event.text("error");
    return error.contains("echo") ? span.set("nats.not_delivered", error) : span.fail(error);
  }

  private Span consumed(TraceParent parent, JsonObject event) {
    Span span = span("deliver", Kind.PRODUCER, parent, ingress, event);
    Matcher reply = ACKNOWLEDGEMENT.matcher(event.text("reply"));
    if (reply.matches()) {
      span.set("nats.stream", reply.group("stream"));
      span.set("messaging.consumer.group.name", reply.group("consumer"));
      span.set("nats.stream.sequence", Long.parseLong(reply.group("sequence")));
      span.set("nats.delivery_count", Long.parseLong(reply.group("delivery")));
    }
    return span;
  }

  private Span span(String name, Kind kind, TraceParent parent, JsonObject from, JsonObject to) {
    return new Span(
            name, kind, parent, Instant.parse(from.text("ts")), Instant.parse(to.text("ts")))
        .set("messaging.system", "nats")
        .set("messaging.operation.name", name)
        .set("messaging.operation.type", OPERATION_TYPES.getOrDefault(kind, ""))
        .set(SUBJECT, ingress.text("subj"))
        .set(ACCOUNT, account());
  }

  private static Span peer(Span span, JsonObject event) {
    return span.set(
            "messaging.client.id", event.has("cid") ? Long.toString(event.number("cid")) : "")
        .set("nats.peer.name", event.text("name"))
        .set("nats.link", LINKS.getOrDefault(event.number("kind"), ""));
  }

  private static boolean isLink(JsonObject event) {
    return LINKS.containsKey(event.number("kind"));
  }

  private static boolean reachedReceiver(JsonObject event) {
    return (event.text("type").equals("eg") || event.has("stream")) && !event.has("error");
  }

  private List<String> headers(String name) {
    return request.object("header").withNamesInLowerCase().texts(name);
  }

  private String header(String name) {
    List<String> values = headers(name);
    return values.isEmpty() ? "" : values.get(0);
  }
}
