package io.natrium.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.bench.check.ArrivalCheck;
import io.natrium.bench.check.Findings;
import io.natrium.bench.check.GroupCheck;
import io.natrium.bench.check.Payload;
import io.natrium.bench.net.Connection;
import io.natrium.bench.net.FrameListener;
import io.natrium.bench.net.Reactor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** Runs a {@link Scenario.Stored}. Each consumer must get each message as often as it says. */
final class StoredRun {

  private static final int SIZE = 128;
  private static final String SUBJECT = "S0.0";
  private static final byte[] HEAD = ascii("PUB " + SUBJECT + " stored " + SIZE + "\r\n");
  private static final byte[] PUB = ascii("PUB ");
  private static final byte[] ACK = ascii(" 4\r\n+ACK\r\n");
  private static final byte[] NAK = ascii(" 4\r\n-NAK\r\n");

  /** Bytes of a delivery's control line before and behind its reply subject. */
  private static final int BEFORE_REPLY = ("MSG " + SUBJECT + " 1 ").length();

  private static final int BEHIND_REPLY = (" " + SIZE + "\r\n").length();

  private final Scenario.Stored scenario;
  private final Reactor reactor;
  private final Findings findings;
  private final Meter meter;
  private final long patience;
  private final List<GroupCheck> checks = new ArrayList<>();
  private final ByteBuffer message =
      ByteBuffer.allocate(HEAD.length + SIZE + 2).order(ByteOrder.LITTLE_ENDIAN);
  private final byte[] reply = new byte[256];
  private StreamSetup setup;
  private Connection publisher;
  private long stored;
  private long acknowledged;

  StoredRun(Scenario.Stored scenario, Reactor reactor, Meter meter, double patience) {
    this.scenario = scenario;
    this.reactor = reactor;
    this.findings = reactor.findings();
    this.meter = meter;
    this.patience = (long) (patience * 1e9);
    message.put(0, HEAD).put(HEAD.length + SIZE, ascii("\r\n"));
    Payload.fill(message, HEAD.length, SIZE);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }

  void connect() throws IOException {
    setup = new StreamSetup(reactor);
    setup.streams(1, scenario.workers() > 1 ? "workqueue" : "limits");
    setup.consumers(scenario.idle(), "idle", i -> "S0." + i);
    setup.consumers(scenario.consumers(), "C", i -> "");
    for (int consumer = 0; consumer < scenario.consumers(); consumer++) {
      GroupCheck check = new GroupCheck(findings, 1, scenario.deliveries() == 1);
      checks.add(check);
      for (int i = 0; i < scenario.workers(); i++) {
        new Worker("C" + consumer, i, check).connect();
      }
    }
    publisher =
        reactor.open("publisher", (in, head, headers, payload, size) -> stored(in, payload));
    publisher.append("SUB stored 1\r\n");
  }

  private void stored(ByteBuffer in, int payload) {
    if (in.get(payload + 2) != 's') { // {"stream" and not {"error"
      findings.error("publish " + stored + " was rejected");
    }
    stored++;
    if (scenario.consumers() == 0) {
      meter.delivered++;
    }
  }

  /** Messages that are through. */
  private long done() {
    return scenario.consumers() == 0
        ? stored
        : Math.min(stored, acknowledged / scenario.consumers());
  }

  void run() throws IOException {
    while (meter.goesOn(System.nanoTime()) && findings.errors() == 0) {
      for (long end = done() + scenario.inFlight(); meter.published < end; meter.published++) {
        Payload.stamp(message, HEAD.length, Payload.word(0, meter.published));
        publisher.append(message.array(), 0, message.capacity());
      }
      publisher.push();
      reactor.poll(100);
    }
    meter.stop();
    long end = System.nanoTime() + patience;
    while (done() < meter.published && System.nanoTime() - end < 0 && findings.errors() == 0) {
      reactor.poll(20);
    }
    findings.lost(meter.published - stored, "publishes without an acknowledgement");
    checks.forEach(check -> check.finish(new long[] {meter.published}));
    setup.delete();
  }

  /** Keeps two pull requests open, as the official clients do. */
  private final class Worker implements FrameListener {
    private final int batch = scenario.workers() > 1 ? 10 : 250;
    private final String inbox;
    private final ArrivalCheck check;
    private final String pull;

    /** Where the reply subject has the number of deliveries. */
    private final int deliveriesAt;

    private Connection connection;
    private long received;

    Worker(String consumer, int number, GroupCheck group) {
      inbox = "worker." + consumer + '.' + number;
      check = group.member(inbox);
      String body = "{\"batch\":" + batch + '}';
      pull =
          "PUB $JS.API.CONSUMER.MSG.NEXT.S0.%s %s %d\r\n%s\r\n"
              .formatted(consumer, inbox, body.length(), body);
      deliveriesAt = ("$JS.ACK.S0." + consumer + '.').length();
    }

    void connect() throws IOException {
      connection = reactor.open(inbox, this);
      connection.append("SUB " + inbox + " 1\r\n" + pull + pull);
      connection.push();
    }

    @Override
    public void onMessage(ByteBuffer in, int head, int headers, int payload, int size) {
      if (size == 0 && payload > headers) {
        return; // a status: the consumer is deleted
      }
      if (size != SIZE || !Payload.isIntact(in, payload, size, false, false)) {
        findings.damaged(inbox + " got " + size + " bytes that were not sent");
        return;
      }
      int length = headers - head - BEFORE_REPLY - BEHIND_REPLY;
      in.get(head + BEFORE_REPLY, reply, 0, length);
      int digit = deliveriesAt;
      while (reply[digit] == '0') {
        digit++;
      }
      boolean isLast = reply[digit] - '0' >= scenario.deliveries();
      if (isLast) {
        check.arrived(0, Payload.sequence(Payload.wordOf(in, payload)));
        acknowledged++;
      }
      meter.delivered++;
      meter.bytes += size;
      connection.append(PUB, 0, PUB.length);
      connection.append(reply, 0, length);
      connection.append(isLast ? ACK : NAK, 0, ACK.length);
      if (++received % batch == 0) {
        connection.append(pull);
      }
      connection.pushAfterRead();
    }
  }
}
