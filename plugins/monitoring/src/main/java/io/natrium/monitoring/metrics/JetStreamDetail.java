package io.natrium.monitoring.metrics;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.monitor.BadMonitorRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** How much of JetStream a scrape shows, the most first. */
enum JetStreamDetail {
  ALL_CONSUMERS(Long.MAX_VALUE),

  /** A stream with more, such as that of a fleet of MQTT devices, shows them only on request. */
  USUAL_CONSUMERS(1024),
  FEW_CONSUMERS(128),
  FEWEST_CONSUMERS(16),
  STREAMS_WITH_LIMITS(0),
  STREAMS(0),
  ACCOUNTS(0),
  TOTALS(0);

  /** A stream with more consumers shows none of them. */
  private final long maxConsumers;

  JetStreamDetail(long maxConsumers) {
    this.maxConsumers = maxConsumers;
  }

  /** Reads the parameter {@code jsz}. */
  static JetStreamDetail of(String parameter) {
    return switch (parameter) {
      case "account", "accounts" -> ACCOUNTS;
      case "stream", "streams" -> STREAMS;
      case "" -> USUAL_CONSUMERS;
      case "all", "consumer", "consumers" -> ALL_CONSUMERS;
      default ->
          throw new BadMonitorRequest("jsz is one of none, accounts, streams, consumers and all");
    };
  }

  /** This and all that show less. */
  List<JetStreamDetail> andLess() {
    return List.of(values()).subList(ordinal(), values().length);
  }

  /** The options of {@code JSZ}. */
  Map<String, Object> options() {
    Map<String, Object> options = new HashMap<>();
    options.put("limit", (long) Integer.MAX_VALUE);
    options.put("accounts", this == ACCOUNTS);
    options.put("streams", showsStreams());
    options.put("delays", showsStreams());
    options.put("brief_config", compareTo(STREAMS) < 0);
    options.put("raft", compareTo(STREAMS) < 0);
    options.put("consumer", maxConsumers > 0);
    options.put("max_consumers", maxConsumers);
    return options;
  }

  private boolean showsStreams() {
    return compareTo(STREAMS) <= 0;
  }

  /** How many streams of a document with this detail are left out that another would show. */
  long omittedStreams(JsonObject jsz, JetStreamDetail wanted) {
    return wanted.showsStreams() && !showsStreams() ? jsz.number("streams") : 0;
  }

  /** How many consumers are left out, if any were wanted. */
  long omittedConsumers(JsonObject jsz, JetStreamDetail wanted) {
    if (wanted.maxConsumers == 0) {
      return 0;
    }
    if (maxConsumers == 0) {
      return jsz.number("consumers");
    }
    return jsz.objects("account_details").stream()
        .flatMap(account -> account.objects("stream_detail").stream())
        .mapToLong(stream -> stream.object("state").number("consumer_count"))
        .filter(count -> count > maxConsumers)
        .sum();
  }
}
