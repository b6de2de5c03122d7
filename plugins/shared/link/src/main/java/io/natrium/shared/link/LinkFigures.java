package io.natrium.shared.link;

import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LinkTraffic;
import io.natrium.spi.link.WriteRule;
import io.natrium.spi.transport.Transports;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Writes the fields that the documents about routes and gateways share into an open object. Thread:
 * any.
 */
public final class LinkFigures {

  private static final double SECOND = 1e9;
  private static final Duration STANDARD_TLS_TIMEOUT = Duration.ofSeconds(2);

  private LinkFigures() {}

  /** The address and the times of a connection. */
  public static void writeTimes(LinkConnection link, JsonOut out) {
    Instant active = link.lastActivity();
    Instant now = Instant.now();
    out.name("ip").value(link.channel().peer().host());
    out.name("port").value(link.channel().peer().port());
    out.name("start").value(link.started().toString());
    out.name("last_activity").value(active.toString());
    out.name("rtt")
        .value(
            GoDuration.format(Duration.ofNanos(link.roundTrip()).truncatedTo(ChronoUnit.MICROS)));
    out.name("uptime").value(GoDuration.formatSeconds(Duration.between(link.started(), now)));
    out.name("idle").value(GoDuration.formatSeconds(Duration.between(active, now)));
  }

  /** The counts of a connection; {@code pending} names the field of the bytes that wait. */
  public static void writeTraffic(LinkConnection link, String pending, JsonOut out) {
    LinkTraffic traffic = link.traffic();
    out.name(pending).value(traffic.pending());
    out.name("in_msgs").value(traffic.messagesIn());
    out.name("out_msgs").value(traffic.messagesOut());
    out.name("in_bytes").value(traffic.bytesIn());
    out.name("out_bytes").value(traffic.bytesOut());
    out.name("subscriptions").value(traffic.subscriptions());
  }

  /** A count of {@code STATSZ}. */
  public static void writeAmounts(String name, long messages, long bytes, JsonOut out) {
    out.name(name).beginObject().name("msgs").value(messages).name("bytes").value(bytes);
    out.endObject();
  }

  /** The options of a listener in {@code VARZ}. */
  public static void writeOptions(
      LinkLogin.Terms terms, WriteRule writes, Transports transports, JsonOut out) {
    out.name("auth_timeout").value(terms.access().timeout().toNanos() / SECOND);
    out.name("tls_timeout")
        .value(
            terms.tls().map(TlsOptions::timeout).orElse(STANDARD_TLS_TIMEOUT).toNanos() / SECOND);
    out.optional("tls_required", terms.tls().isPresent());
    out.optional("tls_verify", terms.tls().isPresent());
    writes.deadline().ifPresent(time -> out.name("write_deadline").value(time.toNanos()));
    writes
        .closes()
        .ifPresent(closes -> out.name("write_timeout").value(closes ? "close" : "retry"));
    transports
        .byScheme("tcp")
        .flatMap(tcp -> terms.tls().flatMap(tcp::certificateExpiry))
        .ifPresent(end -> out.name("tls_cert_not_after").value(end.toString()));
  }
}
