package io.natrium.jetstream.advisory;

import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Publishes events in an account. Where nobody listens none is made. Thread: any; nothing blocks.
 */
public final class Advisories {

  private static final String ADVISORY = "$JS.EVENT.ADVISORY.";
  private static final String METRIC = "$JS.EVENT.METRIC.";
  private static final String TYPE = "io.nats.jetstream.";
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final int ID_LENGTH = 22;

  private final InternalClient client;
  private final String domain;

  /**
   * Makes the events of an account.
   *
   * @param client publishes them
   * @param domain JetStream domain of the server, empty for none
   */
  public Advisories(InternalClient client, String domain) {
    this.client = client;
    this.domain = domain;
  }

  /**
   * Tells that something happened.
   *
   * @param about the end of the subject, such as {@code STREAM.CREATED.ORDERS}
   * @param type the name of the schema, such as {@code stream_action}
   * @param fields writes the fields into the open object; not called where nobody listens
   */
  public void tell(String about, String type, Consumer<JsonOut> fields) {
    publish(ADVISORY + about, TYPE + "advisory.v1." + type, fields);
  }

  /** Tells a measurement, likewise. */
  public void measure(String about, String type, Consumer<JsonOut> fields) {
    publish(METRIC + about, TYPE + "metric.v1." + type, fields);
  }

  private void publish(String subject, String type, Consumer<JsonOut> fields) {
    if (client.hasInterest(subject)) {
      JsonOut out = new JsonOut().beginObject().name("type").value(type);
      out.name("id").value(id()).name("timestamp").value(WallClock.instant().toString());
      fields.accept(out);
      client.publish(subject, out.optional("domain", domain).endObject().bytes());
    }
  }

  /** An id that nobody had before: 22 letters and digits. Thread: any. */
  public static String id() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    StringBuilder id = new StringBuilder(ID_LENGTH);
    for (int i = 0; i < ID_LENGTH; i++) {
      id.append(DIGITS.charAt(random.nextInt(DIGITS.length())));
    }
    return id.toString();
  }
}
