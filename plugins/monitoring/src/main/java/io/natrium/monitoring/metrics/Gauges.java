package io.natrium.monitoring.metrics;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The numbers of one scrape. Everything is a gauge, as with the exporter. Used by one thread. */
final class Gauges {

  private static final int VALUE_LENGTH = 16;

  private final Map<String, Map<Labels, Double>> byName = new HashMap<>();
  private final String prefix;
  private long length;

  /** Makes an empty set; all names begin with the prefix and an underscore. */
  Gauges(String prefix) {
    this.prefix = prefix + '_';
  }

  /** Of two values with the same labels, as of two sources with one origin, the larger counts. */
  void add(String name, Labels labels, double value) {
    byName.computeIfAbsent(name, first -> new HashMap<>()).merge(labels, value, Math::max);
    length += prefix.length() + name.length() + VALUE_LENGTH;
    for (int i = 0; i < labels.size(); i++) {
      length += labels.getName(i).length() + length(labels.getValue(i)) + "=\"\",".length();
    }
  }

  /** Bytes of a label's value at most: UTF-8, with some characters escaped. */
  private static int length(String value) {
    int bytes = 0;
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      bytes += c > '~' ? 3 : c == '"' || c == '\\' || c == '\n' ? 2 : 1;
    }
    return bytes;
  }

  /** About how many bytes the metrics take as text. */
  long length() {
    return length;
  }

  void add(String name, Labels labels, long value) {
    add(name, labels, (double) value);
  }

  void add(String name, Labels labels, boolean value) {
    add(name, labels, value ? 1L : 0L);
  }

  void addTo(List<MetricSnapshot> all) {
    byName.forEach(
        (name, values) -> {
          List<GaugeDataPointSnapshot> points = new ArrayList<>();
          values.forEach(
              (labels, value) -> points.add(new GaugeDataPointSnapshot(value, labels, null)));
          all.add(new GaugeSnapshot(new MetricMetadata(prefix + name, name), points));
        });
  }
}
