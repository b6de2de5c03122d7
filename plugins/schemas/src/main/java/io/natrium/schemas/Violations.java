package io.natrium.schemas;

import io.natrium.spi.intercept.SchemaValidator.Result;
import io.natrium.spi.intercept.SchemaValidator.Status;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.Metric;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts by stream the messages that were invalid or unchecked: {@code /schemaz}. Thread: any. */
final class Violations implements MonitorEndpoint {

  /** The streams with the latest violations are kept. */
  private static final int MAX_STREAMS = 1000;

  private static final Pattern RULE = Pattern.compile("\\((\\w+)\\)$");

  private record Key(String account, String stream) {}

  private record Count(long invalid, long unchecked, String schema, String reason, Instant last) {}

  private final SequencedMap<Key, Count> counts = new LinkedHashMap<>();

  /** Counts a result unless it is valid, and returns it. */
  Result count(String account, String stream, String schema, Result result) {
    if (result.status() != Status.VALID) {
      add(new Key(account, stream), schema, result);
    }
    return result;
  }

  private synchronized void add(Key key, String schema, Result result) {
    Count former = counts.get(key);
    int invalid = result.status() == Status.INVALID ? 1 : 0;
    counts.putFirst(
        key,
        new Count(
            (former == null ? 0 : former.invalid()) + invalid,
            (former == null ? 0 : former.unchecked()) + 1 - invalid,
            schema,
            invalid == 1 ? rule(result.reason()) : result.reason(),
            Instant.now()));
    if (counts.size() > MAX_STREAMS) {
      counts.pollLastEntry();
    }
  }

  /** The rest of a reason may quote the payload, which the monitoring port must not show. */
  private static String rule(String reason) {
    Matcher rule = RULE.matcher(reason);
    return rule.find() ? "breaks the rule " + rule.group(1) : "is no valid document";
  }

  private synchronized Map<Key, Count> snapshot() {
    return new LinkedHashMap<>(counts);
  }

  @Override
  public String name() {
    return "SCHEMAZ";
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    out.beginObject().name("streams").beginArray();
    snapshot()
        .forEach(
            (key, count) -> {
              out.beginObject().name("account").value(key.account());
              out.name("stream").value(key.stream()).name("schema").value(count.schema());
              out.name("invalid").value(count.invalid()).name("unchecked").value(count.unchecked());
              out.name("last").value(count.last().toString());
              out.name("reason").value(count.reason()).endObject();
            });
    out.endArray().endObject();
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> all = new ArrayList<>();
    snapshot()
        .forEach(
            (key, count) -> {
              Map<String, String> labels = Map.of("account", key.account(), "stream", key.stream());
              all.add(new Metric("schema_invalid_messages", labels, (double) count.invalid()));
              all.add(new Metric("schema_unchecked_messages", labels, (double) count.unchecked()));
            });
    return all;
  }
}
