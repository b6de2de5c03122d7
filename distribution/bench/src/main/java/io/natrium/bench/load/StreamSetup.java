package io.natrium.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.bench.net.Connection;
import io.natrium.bench.net.Reactor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Creates streams, consumers and messages before a measurement. Blocks; owned by one thread. */
public final class StreamSetup {

  /** Requests under way, fewer than servers let wait. */
  private static final int WINDOW = 2_000;

  private static final long PATIENCE = TimeUnit.SECONDS.toNanos(60);

  private final Reactor reactor;
  private final Connection connection;
  private int answers;

  /** When the last answer came. */
  private long since;

  /** Opens a connection. */
  public StreamSetup(Reactor reactor) throws IOException {
    this.reactor = reactor;
    connection =
        reactor.open("setup", (in, head, headers, payload, size) -> answered(in, payload, size));
    connection.append("SUB setup 1\r\n");
  }

  /**
   * Creates the streams {@code S0}, {@code S1} and so on, with subjects that begin with the name.
   */
  public void streams(int count, String retention) throws IOException {
    String config =
        "{'name':'S%1$d','subjects':['S%1$d.>'],'retention':'%2$s','max_consumers':1000000}";
    ask(count, i -> api("STREAM.CREATE.S" + i, config.formatted(i, retention)));
  }

  /**
   * Creates pull consumers of {@code S0}.
   *
   * @param prefix of their names, which end with their number
   * @param filter gives the filter of each, empty for none
   */
  public void consumers(int count, String prefix, IntFunction<String> filter) throws IOException {
    String config =
        "{'stream_name':'S0','config':{'durable_name':'%s','filter_subject':'%s',"
            + "'ack_policy':'explicit','max_ack_pending':10000}}";
    ask(
        count,
        i ->
            api("CONSUMER.CREATE.S0." + prefix + i, config.formatted(prefix + i, filter.apply(i))));
  }

  /** Stores messages of 128 bytes, in streams and on subjects by turns. */
  public void messages(int count, int streams, int subjects) throws IOException {
    String payload = "x".repeat(128);
    ask(count, i -> request("S" + i % streams + '.' + i % subjects, payload));
  }

  /** Deletes {@code S0}. */
  void delete() throws IOException {
    ask(1, i -> api("STREAM.DELETE.S0", ""));
  }

  private static String api(String subject, String body) {
    return request("$JS.API." + subject, body.replace('\'', '"'));
  }

  private static String request(String subject, String body) {
    return "PUB " + subject + " setup " + body.length() + "\r\n" + body + "\r\n";
  }

  private void ask(int count, IntFunction<String> requests) throws IOException {
    answers = 0;
    int sent = 0;
    since = System.nanoTime();
    while (answers < count) {
      while (sent < Math.min(count, answers + WINDOW)) {
        connection.append(requests.apply(sent++));
      }
      connection.push();
      reactor.poll(100);
      if (reactor.findings().errors() > 0 || System.nanoTime() - since > PATIENCE) {
        throw new IOException(
            "JetStream answered "
                + answers
                + " of "
                + count
                + " requests: "
                + reactor.findings().notes());
      }
    }
  }

  private void answered(ByteBuffer in, int payload, int size) {
    byte[] bytes = new byte[size];
    in.get(payload, bytes);
    String answer = new String(bytes, US_ASCII);
    if (answer.contains("\"error\"")) {
      reactor.findings().error(answer);
    }
    answers++;
    since = System.nanoTime();
  }
}
