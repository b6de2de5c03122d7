package io.natrium.jetstream.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.StoreServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Does with bucket B what the official clients do. Each character of a content is one chunk. */
final class ObjectClient {

  private final StoreServer server;
  private final AtomicLong nuids = new AtomicLong();

  ObjectClient(StoreServer server) {
    this.server = server;
  }

  /** Creates or updates the bucket; {@code versions} is empty for no key. */
  JsonObject configure(String verb, String versions, String more) {
    String metadata =
        versions.isEmpty() ? "" : ",'metadata':{'natrium.versions':'" + versions + "'}";
    return server.api(
        "STREAM." + verb + ".OBJ_B",
        "{'name':'OBJ_B','subjects':['$O.B.C.>','$O.B.M.>'],'discard':'new','allow_direct':true,"
            + "'allow_rollup_hdrs':true"
            + metadata
            + more
            + "}");
  }

  static String meta(String name) {
    return "$O.B.M." + Base64.getUrlEncoder().encodeToString(name.getBytes(UTF_8));
  }

  /** The description, without fields if there is none. */
  JsonObject info(String name) {
    return server.ask("$JS.API.DIRECT.GET.OBJ_B." + meta(name), "");
  }

  /** The content; empty also if there is no such object. */
  String get(String name) {
    JsonObject info = info(name);
    StringBuilder content = new StringBuilder();
    long from = 1;
    for (long chunk = 0; chunk < info.number("chunks"); chunk++) {
      String request = "{'seq':" + from + ",'next_by_subj':'$O.B.C." + info.text("nuid") + "'}";
      JsonObject message = server.api("STREAM.MSG.GET.OBJ_B", request).object("message");
      content.append(new String(Base64.getDecoder().decode(message.text("data", "Pw==")), UTF_8));
      from = message.number("seq") + 1;
    }
    return content.toString();
  }

  /** Stores chunks, heedless of refusals as the Go client is, and returns their description. */
  Map<String, Object> upload(String name, String content) {
    String nuid = "N" + nuids.incrementAndGet();
    content.chars().forEach(each -> server.ask("$O.B.C." + nuid, Character.toString(each)));
    long size = content.length();
    return new HashMap<>(Map.of("name", name, "nuid", nuid, "size", size, "chunks", size));
  }

  /** Publishes a description; returns the error, empty for none. */
  String describe(Map<String, Object> description) {
    byte[] json = new JsonOut().tree(description).bytes();
    String subject = meta(String.valueOf(description.get("name")));
    return server.ask(subject, "Nats-Rollup: sub", json).object("error").text("description");
  }

  long purge(String subject) {
    return server.api("STREAM.PURGE.OBJ_B", "{'filter':'" + subject + "'}").number("purged");
  }

  String put(String name, String content) {
    JsonObject before = info(name);
    Map<String, Object> description = upload(name, content);
    String error = describe(description);
    if (!error.isEmpty() || before.has("nuid")) {
      purge("$O.B.C." + (error.isEmpty() ? before.text("nuid") : description.get("nuid")));
    }
    return error;
  }

  /** Like the Python client, it purges also after a refusal. */
  String delete(String name) {
    Map<String, Object> marker = new HashMap<>(info(name).members());
    marker.putAll(Map.of("name", name, "deleted", true, "size", 0L, "chunks", 0L));
    String error = describe(marker);
    purge("$O.B.C." + marker.get("nuid"));
    return error;
  }

  String rename(String from, String to) {
    Map<String, Object> description = new HashMap<>(info(from).members());
    description.put("name", to);
    String error = describe(description);
    if (error.isEmpty() && !from.equals(to)) {
      purge(meta(from));
    }
    return error;
  }

  /** The numbers of the versions, oldest first. */
  List<String> numbers(String name) {
    return info(name + "@versions").object("headers").texts("Version").stream()
        .map(line -> line.split("[ =]", -1)[2])
        .toList();
  }

  /** The contents of the versions, oldest first. */
  List<String> versions(String name) {
    return numbers(name).stream().map(number -> get(name + "@version=" + number)).toList();
  }

  /** The subjects of a kind: C, M or V. */
  Set<String> subjects(String kind) {
    JsonObject info = server.api("STREAM.INFO.OBJ_B", "{'subjects_filter':'$O.B." + kind + ".>'}");
    return info.object("state").object("subjects").members().keySet();
  }
}
