package io.natrium.monitoring.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AlertMetricsTest {
  private final Gauges gauges = new Gauges("natrium");
  private final AlertMetrics metrics = new AlertMetrics(gauges, Labels.EMPTY);

  @Test
  void shouldNameEachFailingPart() {
    metrics.problems(json("{'errors':[{'part':'disk'},{'type':'CONNECTION'}]}"));

    assertEquals(Map.of("disk", 1.0, "connection", 1.0), valuesBy("part"));
  }

  @Test
  void shouldReportOnlyListenersWithACertificate() {
    metrics.certificates(
        json("{'cluster':{},'leaf':{'tls_cert_not_after':'1970-01-02T00:00:00Z'}}"));

    assertEquals(Map.of("leaf", 86_400.0), valuesBy("listener"));
  }

  @Test
  void shouldExpectAGatewayToEachOtherCluster() {
    metrics.gateways(
        json("{'gateway':{'name':'A','gateways':[{'name':'A'},{'name':'B'},{'name':'C'}]}}"),
        json("{'outbound_gateways':{'B':{}}}"));

    assertEquals(Map.of("B", 1.0, "C", 0.0), valuesBy("remote_gateway_name"));
  }

  @Test
  void shouldReportTheNearerLimitOfStreamsThatRejectPublishes() {
    metrics.streams(
        json(
            """
            {'account_details':[{'name':'APP','stream_detail':[
              {'name':'NEW','config':{'discard':'new','max_msgs':4,'max_bytes':100},
               'state':{'messages':3,'bytes':50}},
              {'name':'UNLIMITED','config':{'discard':'new','max_msgs':-1,'max_bytes':-1}},
              {'name':'OLD','config':{'discard':'old','max_msgs':4},'state':{'messages':4}}]}]}
            """));

    assertEquals(Map.of("NEW", 0.75), valuesBy("stream_name"));
  }

  @Test
  void shouldReportTheAgeOfAStandbyInSeconds() {
    metrics.streams(
        json(
            """
            {'account_details':[{'name':'APP','stream_detail':[
              {'name':'COPY'},{'name':'LEDGER','standby':{'age':1500000000,'incomplete':2,'aside':3}}]}]}
            """));

    List<MetricSnapshot> all = new ArrayList<>();
    gauges.addTo(all);
    assertEquals(
        Map.of(
            "natrium_standby_age_seconds",
            1.5,
            "natrium_standby_incomplete_streams",
            2.0,
            "natrium_standby_aside_streams",
            3.0),
        all.stream()
            .collect(
                Collectors.toMap(
                    metric -> metric.getMetadata().getName(),
                    metric -> ((GaugeSnapshot) metric).getDataPoints().get(0).getValue())));
  }

  private static JsonObject json(String text) {
    return JsonObject.read(text.replace('\'', '"'));
  }

  private Map<String, Double> valuesBy(String label) {
    List<MetricSnapshot> all = new ArrayList<>();
    gauges.addTo(all);
    return all.stream()
        .flatMap(metric -> ((GaugeSnapshot) metric).getDataPoints().stream())
        .collect(
            Collectors.toMap(point -> point.getLabels().get(label), point -> point.getValue()));
  }
}
