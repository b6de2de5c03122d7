package io.natrium.http.route;

import io.natrium.http.wire.Problem;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The routes, with the names and parameters that each takes. The last name is the rest of the path.
 */
enum Route {
  PUBLISH("publish", 1, "POST", ""),
  REQUEST("request", 1, "POST", "timeout inbox_prefix"),
  SUBSCRIBE("subscribe", 1, "GET", "queue lastEventId"),
  STORE("streams", 2, "POST", "js_domain inbox_prefix"),
  READ(
      "streams",
      1,
      "GET",
      "filter start_seq start_time only_new lastEventId js_domain inbox_prefix"),
  KEY("kv", 2, "GET, HEAD, PUT, DELETE", "js_domain inbox_prefix"),
  OBJECT("objects", 2, "GET, HEAD, PUT, DELETE", "js_domain inbox_prefix"),
  DESCRIPTION("openapi.json", 0, "GET, HEAD", "");

  private final String prefix;
  private final int names;
  final List<String> methods;
  private final List<String> parameters;

  Route(String segment, int names, String methods, String parameters) {
    prefix = "/v1/" + segment + (names == 0 ? "" : "/");
    this.names = names;
    this.methods = List.of(methods.split(", "));
    this.parameters = parameters.isEmpty() ? List.of() : List.of(parameters.split(" "));
  }

  static Route of(String path) {
    for (Route route : values()) {
      if (path.startsWith(route.prefix) && route.split(path).size() == route.names) {
        return route;
      }
    }
    throw new Problem(404, "no such route; /v1/openapi.json lists them");
  }

  private List<String> split(String path) {
    String rest = path.substring(prefix.length());
    return rest.isEmpty() ? List.of() : List.of(rest.split("/", names == 0 ? 1 : names));
  }

  List<String> names(String path) {
    List<String> found = new ArrayList<>(split(path));
    found.replaceAll(Target::decode);
    if (found.contains("")) {
      throw new Problem(404, "a name in the path is empty");
    }
    return found;
  }

  boolean isEventStream() {
    return this == SUBSCRIBE || this == READ;
  }

  /**
   * The route's own parameters. Refuses a misspelt one, except where the senders of webhooks add
   * theirs.
   */
  Map<String, String> parameters(String query) {
    Map<String, String> found = new HashMap<>();
    for (String parameter : query.split("&", -1)) {
      String[] pair = parameter.split("=", 2);
      // Some encoders escape the underscore. A sender's own names need not be decodable.
      String name = pair[0].replace("%5F", "_").replace("%5f", "_");
      if (!parameter.isEmpty()
          && takes(name)
          && found.put(name, pair.length == 1 ? "" : Target.decode(pair[1])) != null) {
        throw new Problem(400, "the parameter " + name + " stands more than once");
      }
    }
    return found;
  }

  private boolean takes(String name) {
    boolean isOwn = name.equals("access_token") || parameters.contains(name);
    if (!isOwn && this != PUBLISH && this != STORE) {
      throw new Problem(
          400,
          "unknown parameter "
              + Quoted.of(name)
              + "; this route takes "
              + (parameters.isEmpty() ? "none" : String.join(", ", parameters)));
    }
    return isOwn;
  }
}
