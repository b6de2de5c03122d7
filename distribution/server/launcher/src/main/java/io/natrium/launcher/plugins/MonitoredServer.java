package io.natrium.launcher.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.spi.config.HostAuthorities;
import io.natrium.spi.config.Url;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.LoggerFactory;

/**
 * Follows the plugins of a server in its document {@code /pluginz}. Used once, by the main thread.
 */
public final class MonitoredServer implements PluginChanges.Follower {

  /** Covers the deadlines for the drain, the stop and the start of a plugin. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** In a cluster, jetstream drains only when the reloads of the other servers are over. */
  private static final Duration LONGEST_DRAIN = Duration.ofMinutes(3);

  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final int TIMEOUT_MILLIS = 10_000;

  private final Url url;
  private final JsonObject before;

  /** The path by which the server knows the directory. */
  private String remote = "";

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
  public void requireWatching(Path directory) throws IOException {
    List<String> others = new ArrayList<>();
    for (JsonObject report : before.objects("watched")) {
      if (isAbout(report, directory)) {
        remote = report.text("directory");
        return;
      }
      others.add(report.text("directory"));
    }
    throw new IOException(
        "that server does not watch "
            + directory
            + (others.isEmpty() ? "" : " but " + String.join(" and ", others))
            + "; nothing was changed");
  }

  /** A server in a container knows the directory by another path, so then the files decide. */
  private static boolean isAbout(JsonObject report, Path directory) throws IOException {
    Path theirs = Path.of(report.text("directory"));
    if (Files.exists(theirs)) {
      return Files.isSameFile(theirs, directory);
    }
    return report.objects("jars").stream()
        .map(jar -> directory.resolve(jar.text("name")))
        .sorted()
        .toList()
        .equals(JarPluginSource.jars(directory));
  }

  @Override
  public Optional<List<JsonObject>> plugins() {
    return Optional.of(before.objects("plugins"));
  }

  @Override
  public Optional<String> fileOf(String id) throws IOException {
    JsonObject plugin = entry(before, "plugins", "id", id);
    if (!plugin.has("id")) {
      return Optional.empty();
    }
    Path source = Path.of(plugin.text("source"));
    if (!Path.of(remote).equals(source.getParent())) {
      throw new IOException(
          "the server has "
              + id
              + " from "
              + source
              + ", not from this directory; nothing was changed");
    }
    return Optional.of(source.getFileName().toString());
  }

  @Override
  public String awaitLoaded(String id, Path jar, String checksum) throws IOException {
    JsonObject now = await(id, List.of(jar));
    String error = file(now, jar).text("error");
    if (!error.isEmpty()) {
      throw new IOException(id + " failed in the server: " + error);
    }
    JsonObject plugin = entry(now, "plugins", "id", id);
    if (!plugin.text("sha256").equals(checksum)) {
      throw new IOException("the server does not have this build of " + id + "; " + state(now, id));
    }
    if (plugin.text("state").equals("failed") || !stopped(now, id).isEmpty()) {
      throw new IOException(id + " does not work; " + state(now, id));
    }
    return state(now, id);
  }

  @Override
  public String awaitUnloaded(String id, List<Path> jars) throws IOException {
    if (id.equals("monitoring")) {
      return "unconfirmed, because the monitoring port closes with it";
    }
    JsonObject now = await(id, jars);
    if (entry(now, "plugins", "id", id).has("id")) {
      throw new IOException(state(now, id));
    }
    return state(now, id);
  }

  @Override
  public String awaitState(String id, List<Path> jars) throws IOException {
    return state(await(id, jars), id);
  }

  /** Waits until the server is done with the files as they are now, or with their absence. */
  private JsonObject await(String id, List<Path> jars) throws IOException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    long drainEnds = System.nanoTime() + LONGEST_DRAIN.toNanos();
    String last;
    do {
      LockSupport.parkNanos(INTERVAL.toNanos());
      try {
        JsonObject now = read();
        if (hasFollowed(now, id, jars)) {
          return now;
        }
        last = state(now, id);
        if (entry(now, "plugins", "id", id).text("state").equals("draining")
            && System.nanoTime() - drainEnds < 0) {
          deadline = System.nanoTime() + PATIENCE.toNanos();
        }
      } catch (IOException e) { // the port is closed while tcp or monitoring reloads
        last = e.getMessage();
      }
    } while (System.nanoTime() - deadline < 0);
    throw new IOException("the server has not confirmed the change in time. Last seen: " + last);
  }

  private boolean hasFollowed(JsonObject now, String id, List<Path> jars) throws IOException {
    JsonObject report = entry(now, "watched", "directory", remote);
    boolean followed = report.has("directory") && !report.texts("busy").contains(id);
    for (Path jar : jars) {
      JsonObject file = file(now, jar);
      followed &=
          Files.exists(jar)
              ? file.flag("settled")
                  && file.number("modified") == Files.getLastModifiedTime(jar).toMillis()
              : !file.has("name") && !entry(now, "plugins", "source", remote(jar)).has("id");
    }
    return followed;
  }

  private String remote(Path jar) {
    return Path.of(remote).resolve(jar.getFileName()).toString();
  }

  private JsonObject file(JsonObject now, Path jar) {
    return entry(
        entry(now, "watched", "directory", remote), "jars", "name", jar.getFileName().toString());
  }

  private String state(JsonObject now, String id) {
    List<String> facts = new ArrayList<>();
    facts.add("the server reports it as " + state(entry(now, "plugins", "id", id)));
    facts.addAll(stopped(now, id));
    for (String missing : now.texts("missing_authenticators")) {
      facts.add("no client can log in without the authenticator of " + missing);
    }
    return String.join("; ", facts);
  }

  private static String state(JsonObject plugin) {
    return plugin.text("state", "unloaded")
        + (plugin.has("reason") ? ": " + plugin.text("reason") : "");
  }

  /** The other plugins that worked before the change and now cannot. */
  private List<String> stopped(JsonObject now, String id) {
    return now.objects("plugins").stream()
        .filter(plugin -> !plugin.text("id").equals(id) && plugin.has("reason"))
        .filter(
            plugin -> !Set.of("active", "draining", "configured").contains(plugin.text("state")))
        .filter(
            plugin ->
                entry(before, "plugins", "id", plugin.text("id")).text("state").equals("active"))
        .map(plugin -> plugin.text("id") + " has stopped: " + plugin.text("reason"))
        .toList();
  }

  private static JsonObject entry(JsonObject document, String list, String key, String value) {
    return document.objects(list).stream()
        .filter(each -> each.text(key).equals(value))
        .findFirst()
        .orElse(new JsonObject(Map.of()));
  }

  private JsonObject read() throws IOException {
    try {
      HttpURLConnection http = (HttpURLConnection) url.toUri().toURL().openConnection();
      // Only the JVM's own context shows the client certificate of that property.
      if (http instanceof HttpsURLConnection https
          && System.getProperty("javax.net.ssl.keyStore") == null) {
        https.setSSLSocketFactory(trustingTheHost());
      }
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
    } catch (GeneralSecurityException | IOException | JsonException | IllegalArgumentException e) {
      throw new IOException("the monitoring port does not give /pluginz: " + e.getMessage(), e);
    }
  }

  private static SSLSocketFactory trustingTheHost() throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        null,
        HostAuthorities.ofSystem(System.getenv())
            .trustManagers(LoggerFactory.getLogger(MonitoredServer.class)::warn),
        null);
    return context.getSocketFactory();
  }
}
