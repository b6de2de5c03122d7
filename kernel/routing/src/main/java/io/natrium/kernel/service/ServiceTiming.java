package io.natrium.kernel.service;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.ServiceImport;
import io.natrium.kernel.route.FanOut;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.route.Publisher;
import io.natrium.spi.account.AccountExport.Latency;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The latency of one request, published as a metric in the account that exports the service. Made
 * by the requester's thread; published once, by the thread that ends it.
 */
final class ServiceTiming {

  private static final String TYPE = "io.nats.server.metric.v1.service_latency";
  private static final int ALL = 100;

  private final Account account;
  private final String subject;
  private final Publisher requester;
  private final boolean share;
  private final String header;
  private final long began = System.nanoTime();
  private final Instant start = Instant.now();
  private final AtomicBoolean told = new AtomicBoolean();

  private ServiceTiming(
      Account account, String subject, Publisher requester, boolean share, String header) {
    this.account = account;
    this.subject = subject;
    this.requester = requester;
    this.share = share;
    this.header = header;
  }

  /** Starts to measure a request, if it is sampled; else null. */
  static ServiceTiming begin(
      ServiceImport service, Account from, Publisher publisher, Message message) {
    Optional<Latency> latency = service.latency();
    if (latency.isEmpty()) {
      return null;
    }
    String header = "";
    int sampling = latency.get().sampling();
    if (sampling < ALL && ThreadLocalRandom.current().nextInt(ALL) >= sampling) {
      header = TraceHeaders.sampled(message);
      if (header == null) {
        return null;
      }
    }
    return new ServiceTiming(
        service.to(), latency.get().subject(), publisher, service.share(), header);
  }

  void answered(FanOut via, Publisher responder) {
    long service = System.nanoTime() - began;
    long there = responder.roundTrip();
    long here = requester.roundTrip();
    String info = responder.requestInfo(true, false);
    tell(via, 200, "", info, Math.max(0, service - there), 0, here + service);
  }

  void badRequest(FanOut via) {
    tell(via, 400, "Bad Request", null, 0, 0, 0);
  }

  void unavailable(FanOut via) {
    tell(via, 503, "Service Unavailable", null, 0, 0, 0);
  }

  /** The requester no longer waits. */
  void abandoned(FanOut via) {
    tell(via, 408, "Request Timeout", null, 0, 0, 0);
  }

  void timedOut(FanOut via) {
    tell(via, 504, "Service Timeout", null, 0, 0, 0);
  }

  private void tell(
      FanOut via,
      int status,
      String description,
      String responder,
      long service,
      long system,
      long total) {
    if (!told.compareAndSet(false, true)) {
      return;
    }
    JsonOut json = new JsonOut().beginObject();
    json.name("type").value(TYPE);
    json.name("id").value(UUID.randomUUID().toString().replace("-", ""));
    json.name("timestamp").value(text(Instant.now()));
    json.name("status").value(status).optional("description", description);
    String from = requester.requestInfo(share, false);
    if (from != null) {
      json.name("requestor").raw(from);
    }
    if (responder != null) {
      json.name("responder").raw(responder);
    }
    if (!header.isEmpty()) {
      json.name("header").raw(header);
    }
    json.name("start").value(text(start.minusNanos(requester.roundTrip())));
    json.name("service").value(service);
    json.name("system").value(system);
    json.name("total").value(total).endObject();
    Publication publication = new Publication();
    publication.encode(Message.of(subject, null, null, json.bytes()));
    via.deliverIn(account, Publisher.SERVER, publication);
  }

  private static String text(Instant instant) {
    return DateTimeFormatter.ISO_INSTANT.format(instant);
  }
}
