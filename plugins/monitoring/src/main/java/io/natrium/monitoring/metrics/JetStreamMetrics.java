package io.natrium.monitoring.metrics;

import io.natrium.spi.json.JsonObject;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;

/** Streams, consumers and accounts of {@code JSZ}. Used by one thread for one scrape. */
final class JetStreamMetrics {

  private static final double SECOND = 1e9;

  private final Gauges gauges;
  private final String server;
  private final Labels labels;

  JetStreamMetrics(Gauges gauges, JsonObject varz, JsonObject jsz) {
    this.gauges = gauges;
    this.server = varz.text("server_name");
    JsonObject meta = jsz.object("meta_cluster");
    String leader = meta.text("leader");
    this.labels =
        Labels.of(
            "server_id", varz.text("server_id"),
            "server_name", server,
            "cluster", meta.text("name"),
            "domain", jsz.object("config").text("domain"),
            "meta_leader", leader,
            "is_meta_leader", leads(leader));
  }

  /** A server alone leads all that it has. */
  private String leads(String leader) {
    return String.valueOf(leader.isEmpty() || leader.equals(server));
  }

  void add(JsonObject jsz) {
    JsonObject config = jsz.object("config");
    gauges.add("server_jetstream_disabled", labels, jsz.flag("disabled"));
    gauges.add("server_max_memory", labels, config.number("max_memory"));
    gauges.add("server_max_storage", labels, config.number("max_storage"));
    gauges.add("server_total_streams", labels, jsz.number("streams"));
    gauges.add("server_total_consumers", labels, jsz.number("consumers"));
    gauges.add("server_total_messages", labels, jsz.number("messages"));
    gauges.add("server_total_message_bytes", labels, jsz.number("bytes"));
    jsz.objects("account_details").forEach(this::account);
  }

  private void account(JsonObject account) {
    String name = account.text("name");
    Labels of =
        labels.merge(
            Labels.of("account", name, "account_name", name, "account_id", account.text("id")));
    gauges.add("account_max_storage", of, limit(account, "reserved_storage"));
    gauges.add("account_max_memory", of, limit(account, "reserved_memory"));
    gauges.add("account_storage_used", of, account.number("storage"));
    gauges.add("account_memory_used", of, account.number("memory"));
    account.objects("stream_detail").forEach(stream -> stream(stream, of));
  }

  /** No limit is the largest unsigned number, which a long cannot hold. */
  private static double limit(JsonObject account, String name) {
    return account.members().get(name) instanceof Number limit ? limit.doubleValue() : 0;
  }

  private void stream(JsonObject stream, Labels account) {
    String leader = stream.object("cluster").text("leader");
    Labels of =
        account.merge(
            Labels.of(
                "stream_name", stream.text("name"),
                "stream_leader", leader,
                "is_stream_leader", leads(leader),
                "stream_raft_group", stream.text("stream_raft_group")));
    JsonObject state = stream.object("state");
    gauges.add("stream_total_messages", of, state.number("messages"));
    gauges.add("stream_total_bytes", of, state.number("bytes"));
    gauges.add("stream_first_seq", of, state.number("first_seq"));
    gauges.add("stream_last_seq", of, state.number("last_seq"));
    gauges.add("stream_consumer_count", of, state.number("consumer_count"));
    gauges.add("stream_subject_count", of, state.number("num_subjects"));
    if (state.object("lost").members().get("msgs") instanceof List<?> lost && !lost.isEmpty()) {
      gauges.add("stream_lost_messages", of, lost.size());
    }
    if (stream.has("config")) {
      gauges.add("stream_limit_bytes", of, stream.object("config").number("max_bytes"));
      gauges.add("stream_limit_messages", of, stream.object("config").number("max_msgs"));
    }
    if (stream.has("object_versions")) {
      JsonObject versions = stream.object("object_versions");
      for (String amount : new String[] {"limit", "kept", "removed", "restored", "refused"}) {
        gauges.add("stream_object_versions_" + amount, of, versions.number(amount));
      }
    }
    if (stream.has("delays")) {
      for (String amount : new String[] {"late", "at_risk", "losing"}) {
        gauges.add("stream_consumers_" + amount, of, stream.object("delays").number(amount));
      }
    }
    stream.objects("sources").forEach(source -> origin(source, "source", of));
    if (stream.has("mirror")) {
      origin(stream.object("mirror"), "mirror", of);
    }
    stream.objects("consumer_detail").forEach(consumer -> consumer(consumer, of));
  }

  private void origin(JsonObject origin, String kind, Labels stream) {
    JsonObject external = origin.object("external");
    Labels of =
        stream.merge(
            Labels.of(
                kind + "_name", origin.text("name"),
                kind + "_api", external.text("api"),
                kind + "_deliver", external.text("deliver")));
    gauges.add("stream_" + kind + "_lag", of, origin.number("lag"));
    gauges.add("stream_" + kind + "_active_duration_ns", of, origin.number("active"));
  }

  private void consumer(JsonObject consumer, Labels stream) {
    String leader = consumer.object("cluster").text("leader");
    Labels of =
        stream.merge(
            Labels.of(
                "consumer_name", consumer.text("name"),
                "consumer_leader", leader,
                "is_consumer_leader", leads(leader),
                "consumer_desc", consumer.object("config").text("description")));
    JsonObject delivered = consumer.object("delivered");
    JsonObject floor = consumer.object("ack_floor");
    last("consumer_last_delivery_seconds", delivered, consumer, of);
    last("consumer_last_ack_seconds", floor, consumer, of);
    gauges.add("consumer_delivered_consumer_seq", of, delivered.number("consumer_seq"));
    gauges.add("consumer_delivered_stream_seq", of, delivered.number("stream_seq"));
    gauges.add("consumer_ack_floor_consumer_seq", of, floor.number("consumer_seq"));
    gauges.add("consumer_ack_floor_stream_seq", of, floor.number("stream_seq"));
    for (String amount : new String[] {"ack_pending", "redelivered", "waiting", "pending"}) {
      gauges.add("consumer_num_" + amount, of, consumer.number("num_" + amount));
    }
    if (delivered.has("delay")) {
      delay(delivered.object("delay"), of);
    }
    if (delivered.has("order_by")) {
      JsonObject order = delivered.object("order_by");
      gauges.add("consumer_order_in_force", of, order.flag("in_force"));
      gauges.add("consumer_order_held", of, order.number("held"));
      gauges.add("consumer_order_look_ahead", of, order.number("look_ahead"));
    }
  }

  private void delay(JsonObject delay, Labels of) {
    gauges.add("consumer_delay_seconds", of, delay.number("age") / SECOND);
    gauges.add("consumer_max_delay_seconds", of, delay.number("max") / SECOND);
    gauges.add("consumer_late", of, delay.flag("late"));
    gauges.add("consumer_at_risk", of, delay.has("retention"));
    gauges.add("consumer_missed_messages", of, delay.number("missed"));
    if (!delay.text("status").equals("ok")) {
      gauges.add("consumer_status", of.add("status", delay.text("status")), 1);
    }
    if (delay.members().get("growth") instanceof Number growth && growth.doubleValue() != 0) {
      gauges.add("consumer_lag_growth", of, growth.doubleValue());
    }
    for (String event : new String[] {"catch_up", "removal"}) {
      if (delay.has(event + "_in")) {
        gauges.add("consumer_" + event + "_seconds", of, delay.number(event + "_in") / SECOND);
      }
    }
  }

  private void last(String name, JsonObject position, JsonObject consumer, Labels labels) {
    if (position.has("last_active") && consumer.has("ts")) {
      gauges.add(name, labels, Times.between(position.text("last_active"), consumer.text("ts")));
    }
  }
}
