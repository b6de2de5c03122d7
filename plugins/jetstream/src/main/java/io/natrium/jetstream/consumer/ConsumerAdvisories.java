package io.natrium.jetstream.consumer;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.consumer.ConsumerDirectory.Address;
import io.natrium.spi.json.JsonOut;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes what is worth telling about the consumers of a stream. Owned by its thread. */
final class ConsumerAdvisories implements ConsumerEvents {

  private static final Logger LOG = LoggerFactory.getLogger(ConsumerAdvisories.class);
  private static final String CONSUMER = "CONSUMER.";

  private final String stream;
  private final AccountOutlet account;
  private final Map<Address, String> problems;

  /**
   * Makes the advisories of a stream.
   *
   * @param problems is told what is wrong with consumers
   */
  ConsumerAdvisories(String stream, AccountOutlet account, Map<Address, String> problems) {
    this.stream = stream;
    this.account = account;
    this.problems = problems;
  }

  private void tell(
      Consumer about, String event, String type, java.util.function.Consumer<JsonOut> fields) {
    Advisories advisories = account.advisories();
    advisories.tell(
        CONSUMER + event + '.' + stream + '.' + about.name(),
        type,
        out -> {
          name(about, out);
          fields.accept(out);
        });
  }

  private void name(Consumer about, JsonOut out) {
    out.name("stream").value(stream).name("consumer").value(about.name());
  }

  private static void delivery(JsonOut out, long sequence, long number, int deliveries) {
    out.name("consumer_seq").value(number).name("stream_seq").value(sequence);
    out.name("deliveries").value(deliveries);
  }

  @Override
  public void givenUp(Consumer consumer, long sequence, int deliveries) {
    tell(
        consumer,
        "MAX_DELIVERIES",
        "max_deliver",
        out -> out.name("stream_seq").value(sequence).name("deliveries").value(deliveries));
  }

  @Override
  public void refused(Consumer consumer, long sequence, long number, int deliveries) {
    tell(consumer, "MSG_NAKED", "nak", out -> delivery(out, sequence, number, deliveries));
  }

  @Override
  public void terminated(
      Consumer consumer, long sequence, long number, int deliveries, String reason) {
    tell(
        consumer,
        "MSG_TERMINATED",
        "terminated",
        out -> {
          delivery(out, sequence, number, deliveries);
          out.optional("reason", reason);
        });
  }

  @Override
  public void acknowledged(
      Consumer consumer, long sequence, long number, int deliveries, long delay) {
    Advisories advisories = account.advisories();
    advisories.measure(
        CONSUMER + "ACK." + stream + '.' + consumer.name(),
        "consumer_ack",
        out -> {
          name(consumer, out);
          out.name("consumer_seq").value(number).name("stream_seq").value(sequence);
          out.name("ack_time").value(delay).name("deliveries").value(deliveries);
        });
  }

  @Override
  public void deadLettersHeld(Consumer consumer, String problem) {
    Address address = new Address(account.account(), stream, consumer.name());
    if (problem.isEmpty()) {
      problems.remove(address);
    } else {
      problems.put(address, "dead letters wait for stream " + problem);
      LOG.warn("{} > {}: dead letters wait for stream {}", stream, consumer.name(), problem);
    }
  }

  @Override
  public void pinned(Consumer consumer, String group, String id) {
    tell(
        consumer,
        "PINNED",
        "consumer_group_pinned",
        out -> out.name("group").value(group).name("pinned_id").value(id));
  }

  @Override
  public void unpinned(Consumer consumer, String group, String reason) {
    tell(
        consumer,
        "UNPINNED",
        "consumer_group_unpinned",
        out -> out.name("group").value(group).name("reason").value(reason));
  }

  @Override
  public void paused(Consumer consumer, boolean paused) {
    tell(
        consumer,
        "PAUSE",
        "consumer_pause",
        out -> {
          out.name("paused").value(paused);
          consumer
              .config()
              .pauseUntil()
              .ifPresent(until -> out.name("pause_until").value(until.toString()));
        });
  }

  @Override
  public void abandoned(Consumer consumer) {
    tell(consumer, "DELETED", "consumer_action", out -> out.name("action").value("delete"));
  }
}
