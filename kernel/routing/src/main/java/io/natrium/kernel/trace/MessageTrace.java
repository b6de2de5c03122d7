package io.natrium.kernel.trace;

import io.natrium.spi.intercept.TraceObserver;
import io.natrium.spi.json.JsonOut;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The trace of one message through this server. Owned by the publisher's loop until it is handed
 * over, and by the thread that publishes it from then on.
 */
public final class MessageTrace {

  /** A message to more receivers than that would make a document nobody can take. */
  private static final int MOST_EVENTS = 1 << 14;

  private record Event(String type, Instant time, Consumer<JsonOut> fields) {

    void write(JsonOut out) {
      out.beginObject().name("type").value(type);
      out.name("ts").value(DateTimeFormatter.ISO_INSTANT.format(time));
      fields.accept(out);
      out.endObject();
    }
  }

  private final TraceRequest request;
  private final String account;
  private final int size;
  private final boolean peerIsClient;
  private final List<Event> events = new ArrayList<>();
  private List<TraceObserver> samplers = List.of();
  private String destination;
  private String error = "";
  private int hops;

  /**
   * Begins a trace whose document is published to {@code destination} in the publisher's account.
   */
  public MessageTrace(
      TraceRequest request, String destination, TracePeer publisher, String subject, int size) {
    this.request = request;
    this.account = publisher.account();
    this.destination = destination;
    this.size = size;
    this.peerIsClient = publisher.kind() == PeerKind.CLIENT;
    add(
        "in",
        out -> {
          writePeer(out, publisher);
          out.name("acc").value(account).name("subj").value(subject);
          out.optional("error", error);
        });
  }

  private static void writePeer(JsonOut out, TracePeer peer) {
    out.name("kind").value(peer.kind().code()).name("cid").value(peer.id());
    out.optional("name", peer.name());
  }

  private void add(String type, Consumer<JsonOut> fields) {
    if (events.size() < MOST_EVENTS) {
      events.add(new Event(type, Instant.now(), fields));
    }
  }

  public String account() {
    return account;
  }

  public String destination() {
    return destination;
  }

  public MessageTrace sampledBy(List<TraceObserver> observers) {
    samplers = observers;
    return this;
  }

  public List<TraceObserver> samplers() {
    return samplers;
  }

  /** False for a trace without a destination: only observers get it, and no header tells of it. */
  public boolean isPublished() {
    return !destination.isEmpty();
  }

  /** Changes the destination while the message is in another account. */
  public void destination(String subject) {
    destination = subject;
  }

  /** True if the message is traced only, and not delivered. */
  public boolean only() {
    return request.only();
  }

  public String acceptEncoding() {
    return request.acceptEncoding();
  }

  /** Adds an error to the first event: the message is not routed. */
  public void refused(String why) {
    error = why;
  }

  public void mapped(String to) {
    add("sm", out -> out.name("to").value(to));
  }

  /** The message matches a subscription of an account that imports the stream. */
  public void streamExport(String to, String subject) {
    add("se", out -> out.name("acc").value(to).name("to").value(subject));
  }

  /** The message continues in the account of an imported service. */
  public void serviceImport(String to, String from, String subject) {
    add("si", out -> out.name("acc").value(to).name("from").value(from).name("to").value(subject));
  }

  /** The way by which the message goes on to the next server. */
  public String nextHop() {
    hops++;
    String before = request.hop();
    return before.isEmpty() || peerIsClient ? Integer.toString(hops) : before + '.' + hops;
  }

  /** How many other servers have got the message. */
  public int hops() {
    return hops;
  }

  /**
   * The message went on to another server, or not; {@code why} is null if there is nothing to say.
   */
  public void passed(TracePeer server, String hop, NotDelivered why) {
    add(
        "eg",
        out -> {
          writePeer(out, server);
          out.optional("hop", hop).optional("error", why == null ? "" : why.text());
        });
  }

  /** The message reached a subscription, or not: {@code why} is null if it was delivered. */
  public void egress(TracePeer peer, String subscription, String queue, NotDelivered why) {
    add(
        "eg",
        out -> {
          writePeer(out, peer);
          out.optional("acc", peer.account().equals(account) ? "" : peer.account());
          out.optional("sub", subscription).optional("queue", queue);
          out.optional("error", why == null ? "" : why.text());
        });
  }

  /** The message is kept by a stream, or would be if it were not only traced. */
  public void stored(String stream, String subject, NotDelivered why) {
    add(
        "js",
        out -> {
          out.name("stream").value(stream).name("subject").value(subject);
          out.optional("error", why == null ? "" : why.text());
        });
  }

  /** A consumer sent the stored message; the subject for its acknowledgement names the consumer. */
  public void consumed(String reply) {
    add("co", out -> out.name("reply").value(reply));
  }

  public void write(JsonOut out, Consumer<JsonOut> server) {
    out.beginObject();
    server.accept(out);
    out.name("request").beginObject();
    out.name("header").beginObject();
    request.headers().forEach((name, values) -> out.name(name).values(values));
    out.endObject();
    out.optional("msgsize", size).endObject();
    out.optional("hops", hops);
    out.name("events").beginArray();
    events.forEach(event -> event.write(out));
    out.endArray().endObject();
  }
}
