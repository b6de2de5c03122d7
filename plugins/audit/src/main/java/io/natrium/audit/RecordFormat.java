package io.natrium.audit;

import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.ServerIdentity;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Makes the records of one server. Their subjects are {@code KIND.ACCOUNT.STREAM.ACTION.SERVER},
 * with {@code _} for a part that is absent. A subject names no consumer or user, because the stream
 * keeps each distinct subject in memory. Thread: any.
 */
final class RecordFormat {

  static final String STOP = "audit.stop";

  private static final Pattern NOT_IN_TOKEN = Pattern.compile("[\\p{Cntrl}\\p{Z}.*>]");
  private static final int MAX_TOKEN = 255;

  private final String server;
  private final String serverToken;
  private final InstantSource clock;
  private final String run = UUID.randomUUID().toString().replace("-", "").substring(0, 20);
  private final AtomicLong numbers = new AtomicLong();

  RecordFormat(ServerIdentity identity, InstantSource clock) {
    this.clock = clock;
    server = identity.name();
    // The next run must find these records, and a server without a name gets a new ID.
    serverToken = token(identity.name().equals(identity.id()) ? "" : server);
  }

  long now() {
    return clock.millis();
  }

  /** Matches the subjects of this server's records. */
  String ownSubjects() {
    return "*.*.*.*." + serverToken;
  }

  /** The record of an event; {@code more} writes further fields. */
  TrailRecord of(AuditEvent event, Consumer<JsonOut> more) {
    return of(
        lowerCase(event.kind()),
        event.action(),
        event.actor(),
        event.account(),
        event.details(),
        out -> more.accept(out.name("outcome").value(lowerCase(event.outcome()))));
  }

  /** A record about the trail itself. */
  TrailRecord ofTrail(String action, Consumer<JsonOut> more) {
    return of("trail", action, Actor.SERVER, "", Map.of(), more);
  }

  TrailRecord of(
      String kind,
      String action,
      Actor actor,
      String account,
      Map<String, String> details,
      Consumer<JsonOut> more) {
    long time = now();
    String id = run + '-' + numbers.incrementAndGet();
    JsonOut out = new JsonOut().beginObject();
    out.name("time").value(text(time)).name("action").value(action).optional("account", account);
    if (!details.isEmpty()) {
      out.name("details").tree(new TreeMap<>(details));
    }
    more.accept(out);
    out.name("client").raw(actor.json()).name("server").value(server).name("id").value(id);
    String stream = details.getOrDefault("stream", "");
    return new TrailRecord(
        String.join(".", kind, token(account), token(stream), token(action), serverToken),
        id,
        time,
        out.endObject().text());
  }

  /** Writes the period of a sum or a loss. */
  static JsonOut period(JsonOut out, long from, long to) {
    return out.name("from").value(text(from)).name("to").value(text(to));
  }

  static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static String text(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }

  private static String token(String name) {
    String start = name.substring(0, Math.min(name.length(), MAX_TOKEN));
    return start.isEmpty() ? "_" : NOT_IN_TOKEN.matcher(start).replaceAll("_");
  }
}
