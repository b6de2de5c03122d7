package io.natrium.jetstream.consumer;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.consumer.ConsumerDirectory.Address;
import io.natrium.jetstream.consumer.info.ConsumerEvents;
import io.natrium.jetstream.consumer.info.Delay;
import io.natrium.spi.json.JsonOut;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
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
      String about, String event, String type, java.util.function.Consumer<JsonOut> fields) {
    Advisories advisories = account.advisories();
    advisories.tell(
        CONSUMER + event + '.' + stream + '.' + about,
        type,
        out -> {
          name(about, out);
          fields.accept(out);
        });
  }

  private void name(String about, JsonOut out) {
    out.name("stream").value(stream).name("consumer").value(about);
  }

  private static void delivery(JsonOut out, long sequence, long number, int deliveries) {
    out.name("consumer_seq").value(number).name("stream_seq").value(sequence);
    out.name("deliveries").value(deliveries);
  }

  @Override
  public void givenUp(String consumer, long sequence, int deliveries) {
    tell(
        consumer,
        "MAX_DELIVERIES",
        "max_deliver",
        out -> out.name("stream_seq").value(sequence).name("deliveries").value(deliveries));
  }

  @Override
  public void refused(String consumer, long sequence, long number, int deliveries) {
    tell(consumer, "MSG_NAKED", "nak", out -> delivery(out, sequence, number, deliveries));
  }

  @Override
  public void terminated(
      String consumer, long sequence, long number, int deliveries, String reason) {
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
      String consumer, long sequence, long number, int deliveries, long delay) {
    Advisories advisories = account.advisories();
    advisories.measure(
        CONSUMER + "ACK." + stream + '.' + consumer,
        "consumer_ack",
        out -> {
          name(consumer, out);
          out.name("consumer_seq").value(number).name("stream_seq").value(sequence);
          out.name("ack_time").value(delay).name("deliveries").value(deliveries);
        });
  }

  @Override
  public void deadLettersHeld(String consumer, String problem) {
    Address address = new Address(account.account(), stream, consumer);
    if (problem.isEmpty()) {
      problems.remove(address);
    } else {
      problems.put(address, "dead letters wait for stream " + problem);
      LOG.warn("{} > {}: dead letters wait for stream {}", stream, consumer, problem);
    }
  }

  @Override
  public void nearLimits(String consumer, Delay delay) {
    LOG.warn(
        "{} > {} > {}: the stream's limits {} messages that were not delivered",
        account.account(),
        stream,
        consumer,
        delay.risk() == Delay.Risk.LOSING ? "have removed " + delay.missed() : "will soon remove");
  }

  @Override
  public void pinned(String consumer, String group, String id) {
    tell(
        consumer,
        "PINNED",
        "consumer_group_pinned",
        out -> out.name("group").value(group).name("pinned_id").value(id));
  }

  @Override
  public void unpinned(String consumer, String group, String reason) {
    tell(
        consumer,
        "UNPINNED",
        "consumer_group_unpinned",
        out -> out.name("group").value(group).name("reason").value(reason));
  }

  @Override
  public void paused(String consumer, Optional<Instant> until, boolean paused) {
    tell(
        consumer,
        "PAUSE",
        "consumer_pause",
        out -> {
          out.name("paused").value(paused);
          until.ifPresent(end -> out.name("pause_until").value(end.toString()));
        });
  }

  @Override
  public void abandoned(String consumer) {
    tell(consumer, "DELETED", "consumer_action", out -> out.name("action").value("delete"));
  }
}
