package io.natrium.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HistoryTest {

  private final Map<String, String> documents = new HashMap<>(Map.of("VARZ", "{}", "ROUTEZ", ""));
  private Instant now = Instant.EPOCH;
  private final History history = new History(documents::get, () -> now);

  private void sample(long messages) {
    now = now.plus(History.INTERVAL);
    documents.put("VARZ", "{\"cpu\":1.5,\"in_msgs\":" + messages + "}");
    history.sample();
  }

  private JsonObject answer(long since) {
    JsonOut out = new JsonOut();
    history.answer(MonitorRequest.EMPTY.with("since", since), out);
    return JsonObject.read(out.text());
  }

  private List<Long> messages(long since) {
    return answer(since).objects("samples").stream().map(one -> one.number("in_msgs")).toList();
  }

  private List<String> servers(String routes) {
    documents.put("ROUTEZ", "{\"routes\":[" + routes.replace('\'', '"') + "]}");
    return answer(0).objects("servers").stream()
        .map(one -> one.text("name") + (one.flag("connected") ? "" : " missing"))
        .toList();
  }

  @Test
  void shouldKeepOneHour() {
    for (int i = 1; i <= 1000; i++) {
      sample(i);
    }
    assertEquals(361, messages(0).size());
    assertEquals(640, messages(0).get(0));
    assertEquals(List.of(999L, 1000L), messages(now.minusSeconds(20).toEpochMilli()));
  }

  @Test
  void shouldGoOnAfterADocumentFails() {
    documents.put("VARZ", "{");
    history.sample();
    sample(7);
    assertEquals(List.of(7L), messages(0));
  }

  @Test
  void shouldRememberAServerForAnHour() {
    String route = "{'remote_id':'ID','remote_name':'n2','ip':'a'}";
    assertEquals(List.of("n2"), servers(route + ',' + route));
    assertEquals(List.of("n2 missing"), servers(""));
    now = now.plusSeconds(3601);
    assertEquals(List.of(), servers(""));
  }

  @Test
  void shouldKnowAServerWithoutANameAgainAfterItsRestart() {
    servers("{'remote_id':'OLD','remote_name':'OLD','ip':'a'}");
    assertEquals(List.of("NEW"), servers("{'remote_id':'NEW','remote_name':'NEW','ip':'a'}"));
    assertEquals(
        List.of("NEW missing", "FAR"), servers("{'remote_id':'FAR','remote_name':'FAR','ip':'b'}"));
  }
}
