package io.natrium.launcher.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.config.Url;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Follows the plugins of a server in its document {@code /pluginz}. Used once, by the main thread.
 */
public final class MonitoredServer implements PluginChanges.Follower {

  /** Covers the deadlines for the drain, the stop and the start of a plugin. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final int TIMEOUT_MILLIS = 10_000;

  private final Url url;
  private final JsonObject before;

  /**
   * Reads the state before a change.
   *
   * @param address of the monitoring port, with {@code user:password@} or {@code token@} if it asks
   */
  public MonitoredServer(String address) throws IOException {
    try {
      url = Url.parse((address.matches("https?://.*") ? "" : "http://") + address).below("pluginz");
    } catch (IllegalArgumentException e) {
      throw new IOException("--monitor takes a URL such as http://localhost:8222", e);
    }
    before = read();
  }

  @Override
  public String await(String id, String checksum) throws IOException {
    String state = "";
    for (long end = System.nanoTime() + PATIENCE.toNanos(); System.nanoTime() - end < 0; ) {
      LockSupport.parkNanos(INTERVAL.toNanos());
      JsonObject now;
      try {
        now = read();
      } catch (IOException e) { // the port is closed while tcp or monitoring reloads
        state = e.getMessage();
        continue;
      }
      JsonObject plugin = entry(now, "plugins", id);
      state =
          "the server reports it as "
              + plugin.text("state", "unloaded")
              + (plugin.has("reason") ? ": " + plugin.text("reason") : "");
      if (checksum.isEmpty() ? !plugin.has("id") : runs(id, checksum, now)) {
        return state;
      }
    }
    throw new IOException(
        "the server did not follow; does it watch this directory? Last seen: " + state);
  }

  private boolean runs(String id, String checksum, JsonObject now) throws IOException {
    JsonObject refusal = entry(now, "refused", id);
    if (refusal.has("reason") && !refusal.equals(entry(before, "refused", id))) {
      throw new IOException("the server refuses " + id + ": " + refusal.text("reason"));
    }
    JsonObject was = entry(before, "plugins", id);
    JsonObject is = entry(now, "plugins", id);
    boolean arrived = is.text("sha256").equals(checksum);
    boolean restarted = !is.text("started").equals(was.text("started"));
    if (!is.has("reason")) {
      return arrived && restarted && is.text("state").equals("active");
    }
    if (is.text("state").equals("configured")) {
      return arrived; // it starts when the configuration asks for it
    }
    if (restarted || !is.text("reason").equals(was.text("reason"))) {
      throw new IOException(id + " failed in the server: " + is.text("reason"));
    }
    return false;
  }

  private static JsonObject entry(JsonObject document, String list, String id) {
    return document.objects(list).stream()
        .filter(each -> each.text("id").equals(id))
        .findFirst()
        .orElse(new JsonObject(Map.of()));
  }

  private JsonObject read() throws IOException {
    try {
      HttpURLConnection http = (HttpURLConnection) url.toUri().toURL().openConnection();
      http.setConnectTimeout(TIMEOUT_MILLIS);
      http.setReadTimeout(TIMEOUT_MILLIS);
      String login = url.decodedCredentials();
      if (!login.isEmpty()) {
        http.setRequestProperty(
            "Authorization",
            login.contains(":")
                ? "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8))
                : "Bearer " + login);
      }
      if (http.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException("HTTP status " + http.getResponseCode());
      }
      try (InputStream body = http.getInputStream()) {
        return JsonObject.read(new String(body.readAllBytes(), UTF_8));
      }
    } catch (IOException | JsonException | IllegalArgumentException e) {
      throw new IOException("the monitoring port does not give /pluginz: " + e.getMessage(), e);
    }
  }
}
