package io.natrium.monitoring;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * The connections that contain a text ({@code CONNSEARCHZ}), oldest first and as {@code CONNZ}
 * shows them. It reads that document a part at a time. Stateless; any thread but a loop.
 *
 * @param documents writes the document of a name
 */
record ConnectionSearch(BiFunction<String, MonitorRequest, String> documents)
    implements MonitorEndpoint {

  private static final long PART = 1024;
  private static final int PAGE = 100;
  private static final List<String> SEARCHED =
      List.of("name", "mqtt_client", "account", "name_tag", "authorized_user", "lang");

  @Override
  public String name() {
    return "CONNSEARCHZ";
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    String text = request.text("search").toLowerCase(Locale.ROOT);
    long state = request.flag("closed") ? 1 : 0;
    long from = request.offset();
    long end = from + Math.min(PART, request.limit(PAGE));
    long found = 0;
    out.beginObject().name("now").value(Instant.now().toString());
    out.name("connections").beginArray();
    for (long offset = 0, total = 1; offset < total; offset += PART) {
      Map<String, Object> options =
          Map.of("auth", true, "state", state, "offset", offset, "limit", PART);
      JsonObject part = JsonObject.read(documents.apply("CONNZ", new MonitorRequest(options)));
      total = part.number("total");
      for (JsonObject connection : part.objects("connections")) {
        if (contains(connection, text) && ++found > from && found <= end) {
          out.tree(connection.members());
        }
      }
    }
    out.endArray().name("total").value(found).endObject();
  }

  private static boolean contains(JsonObject connection, String text) {
    return Long.toString(connection.number("cid")).equals(text)
        || (connection.text("ip") + ':' + connection.number("port")).contains(text)
        || SEARCHED.stream()
            .anyMatch(field -> connection.text(field).toLowerCase(Locale.ROOT).contains(text));
  }
}
