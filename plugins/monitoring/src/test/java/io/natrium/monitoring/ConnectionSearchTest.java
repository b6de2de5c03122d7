package io.natrium.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectionSearchTest {

  private static final int CONNECTIONS = 2500;

  private static String connz(String name, MonitorRequest request) {
    JsonOut out = new JsonOut().beginObject().name("total").value(CONNECTIONS);
    out.name("connections").beginArray();
    int end = Math.min(CONNECTIONS, request.offset() + request.limit(0));
    for (int cid = request.offset() + 1; cid <= end; cid++) {
      out.beginObject().name("cid").value(cid).name("ip").value("::1").name("port").value(7);
      out.name("name").value(cid % 500 == 0 ? "The Needle" : "hay").endObject();
    }
    return out.endArray().endObject().text();
  }

  private static JsonObject search(Map<String, Object> options) {
    JsonOut out = new JsonOut();
    new ConnectionSearch(ConnectionSearchTest::connz).answer(new MonitorRequest(options), out);
    return JsonObject.read(out.text());
  }

  private static List<Long> ids(JsonObject page) {
    return page.objects("connections").stream().map(one -> one.number("cid")).toList();
  }

  @Test
  void shouldPageThroughTheMatchesOfAllParts() {
    JsonObject page = search(Map.of("search", "nEEdle", "offset", "2", "limit", "2"));
    assertEquals(5, page.number("total"));
    assertEquals(List.of(1500L, 2000L), ids(page));
  }

  @Test
  void shouldFindByNumberAndAddressButNotByTheNameOfAField() {
    assertEquals(List.of(2499L), ids(search(Map.of("search", "2499"))));
    assertEquals(CONNECTIONS, search(Map.of("search", "::1:7")).number("total"));
    assertEquals(List.of(), ids(search(Map.of("search", "port"))));
  }

  @Test
  void shouldBoundAPage() {
    assertEquals(1024, ids(search(Map.of("search", "hay", "limit", "1000000"))).size());
  }
}
