package io.natrium.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The page for people at the root, and the files that it is made of. They come from this plugin's
 * jar alone; the page loads nothing from elsewhere. Thread: any.
 */
final class Dashboard {

  /** Where it connects as a client, below its folder. */
  static final String CLIENT = "client";

  /** Where its files are, below the root. */
  static final String FOLDER = "dashboard/";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  private static final String PACKAGES = "/META-INF/resources/webjars/";

  /** Libraries of the page, in the form in which their makers publish them. */
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "preact.js", PACKAGES + "preact/10.26.4/dist/preact.min.umd.js",
          "hooks.js", PACKAGES + "preact/10.26.4/hooks/dist/hooks.umd.js",
          "uplot.js", PACKAGES + "uplot/1.6.30/dist/uPlot.iife.min.js",
          "uplot.css", PACKAGES + "uplot/1.6.30/dist/uPlot.min.css");

  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self'"
          + " data:; connect-src 'self' ws: wss:; base-uri 'self'; form-action 'none';"
          + " frame-ancestors 'self'";

  private static final Pattern NAME = Pattern.compile("[a-z][a-zA-Z.-]*\\.(html|css|js|svg)");
  private static final int OK = 200;

  /** The root page; its links start at the root, so that they work without a slash at the end. */
  Answer page(String root) {
    byte[] page = read("index.html");
    if (!root.equals("/")) { // where a proxy may have cut something off
      String base = "<base href=\"" + root.replaceAll("[<>&\"]", "") + "\">";
      page = new String(page, UTF_8).replace("<base href=\"./\">", base).getBytes(UTF_8);
    }
    return file("index.html", page);
  }

  /** A file of the page. */
  Answer file(String name) {
    byte[] content = NAME.matcher(name).matches() ? read(name) : null;
    return content == null ? Documents.NOTHING_THERE : file(name, content);
  }

  private static Answer file(String name, byte[] content) {
    return Answer.of(OK, TYPES.get(name.substring(name.lastIndexOf('.') + 1)), content)
        .with("Content-Security-Policy", POLICY)
        .with("Referrer-Policy", "same-origin")
        .with("Cache-Control", "no-cache");
  }

  private static byte[] read(String name) {
    String path = LIBRARIES.getOrDefault(name, FOLDER + name);
    try (InputStream file = Dashboard.class.getResourceAsStream(path)) {
      return file == null ? null : file.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("the plugin's jar cannot be read", e);
    }
  }
}
