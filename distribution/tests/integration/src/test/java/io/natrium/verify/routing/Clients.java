package io.natrium.verify.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import io.natrium.verify.routing.Topology.Client;
import io.natrium.verify.routing.Topology.Import;
import io.natrium.verify.routing.Topology.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Connects the clients of a topology, and has each publish and send requests. Owner: the test's
 * thread.
 */
final class Clients implements AutoCloseable {

  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final int CHECKED_ROUNDS = 3;

  private final Topology topology;
  private final Network network;
  private final Map<Client, RawClient> connections = new LinkedHashMap<>();

  /** A payload begins with the index of its round. */
  private final List<Round> rounds = new ArrayList<>();

  private final List<Round> checked = new ArrayList<>();
  private int requests;

  Clients(Topology topology, Network network) {
    this.topology = topology;
    this.network = network;
  }

  void disconnect(Predicate<Client> which) throws IOException {
    for (Client client : List.copyOf(connections.keySet())) {
      if (which.test(client)) {
        Objects.requireNonNull(connections.remove(client)).close();
      }
    }
  }

  /**
   * Connects the missing clients, and repeats rounds until one shows that the interest has spread.
   * From then on each round must be exact.
   */
  void check() throws IOException {
    for (Client client : topology.clients) {
      if (!connections.containsKey(client)) {
        connect(client);
      }
    }
    Duration wait = Duration.ofMillis(100);
    while (!play(wait).faults().isEmpty() && wait.compareTo(PATIENCE.dividedBy(4)) < 0) {
      wait = wait.multipliedBy(2);
    }
    for (int i = 0; i < CHECKED_ROUNDS; i++) {
      checked.add(play(PATIENCE));
      // A duplicate may arrive during a later round.
      checked.forEach(round -> assertEquals(Map.of(), round.faults()));
    }
  }

  private void connect(Client client) throws IOException {
    RawClient connection = network.connect(client.server(), client.account());
    connections.put(client, connection);
    for (Subscription one : client.subscriptions()) {
      connection.subscribe(
          (one.subject() + " " + one.queue()).strip(), Round.receiver(client, one));
    }
    connection.subscribe(
        "ask." + client.name() + topology.pick(List.of("", " responders")), "service");
  }

  private Round play(Duration wait) throws IOException {
    Round round = new Round(topology);
    String number = rounds.size() + " ";
    rounds.add(round);
    for (Client sender : topology.clients) {
      String payload = number + sender.name();
      publish(round, sender, payload);
      for (Client responder : topology.clients) {
        String prefix = "to" + responder.account();
        if (responder.account() == sender.account()) {
          request(round, sender, responder, "", payload);
        } else if (topology.imports.contains(
            new Import(sender.account(), responder.account(), true, prefix))) {
          request(round, sender, responder, prefix + ".", payload);
        }
      }
    }
    long end = System.nanoTime() + wait.toNanos();
    do {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      receive();
    } while (!round.faults().isEmpty() && System.nanoTime() < end);
    return round;
  }

  private void publish(Round round, Client sender, String payload) throws IOException {
    round.expectIn(sender.account(), "news.today", payload);
    for (Import one : topology.importsInForce()) {
      if (one.exporter() == sender.account() && !one.service()) {
        round.expectIn(one.importer(), one.prefix() + ".news.today", payload);
      }
    }
    Objects.requireNonNull(connections.get(sender)).publish("news.today", payload);
  }

  /** Each request has a new inbox, so the reply may be faster than the interest in it. */
  private void request(Round round, Client sender, Client responder, String prefix, String from)
      throws IOException {
    String payload = from + " asks " + responder.name();
    String subject = "ask." + responder.name();
    String inbox = "_INBOX." + requests++;
    round.expect("service", subject, payload);
    round.expect(inbox, inbox, payload);
    round.expectIn(responder.account(), subject, payload);
    round.expectIn(sender.account(), inbox, payload);
    if (!prefix.isEmpty()) {
      round.expectIn(sender.account(), prefix + subject, payload);
      round.expectIn(responder.account(), "_R_", payload);
    }
    Objects.requireNonNull(connections.get(sender))
        .sendLines(
            "SUB " + inbox + " " + inbox,
            "PUB " + prefix + subject + " " + inbox + " " + payload.length(),
            payload);
  }

  private void receive() throws IOException {
    for (RawClient connection : connections.values()) {
      for (Frame frame : connection.flush()) {
        assertTrue(frame.isMessage(), frame.line());
        String payload = frame.text();
        rounds.get(Integer.parseInt(payload.substring(0, payload.indexOf(' ')))).received(frame);
        if (frame.sid().equals("service")) {
          connection.publish(frame.reply(), payload);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    disconnect(client -> true);
  }
}
