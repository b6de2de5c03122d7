package io.natrium.verify.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.audit.AuditPlugin;
import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.auth.callout.AuthCalloutPlugin;
import io.natrium.auth.oidc.OidcPlugin;
import io.natrium.chronicle.ChroniclePlugin;
import io.natrium.cluster.ClusterPlugin;
import io.natrium.gateway.GatewayPlugin;
import io.natrium.http.HttpPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.opentelemetry.OpenTelemetryPlugin;
import io.natrium.quotas.QuotasPlugin;
import io.natrium.s3.S3Plugin;
import io.natrium.schemas.SchemasPlugin;
import io.natrium.tcp.TcpPlugin;
import io.natrium.websocket.WebsocketPlugin;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java of the documentation compiles and runs, and its configurations pass {@code -t}. */
@Tag("slow")
class SnippetsTest {
  private static final Pattern MEMBER =
      Pattern.compile("\\s*(@|public |class |record |interface )");
  private static final List<String> PACKAGES =
      List.of(
          "java.io",
          "java.nio",
          "java.nio.channels",
          "java.nio.charset",
          "java.nio.file",
          "java.time",
          "java.util",
          "java.util.concurrent",
          "java.util.function",
          "io.natrium.kernel",
          "io.natrium.spi",
          "io.natrium.tcp",
          "io.natrium.jetstream",
          "io.natrium.embedded.jetstream",
          "io.natrium.junit",
          "io.natrium.junit.contract",
          "org.junit.jupiter.api",
          "com.example.hello",
          "static java.nio.charset.StandardCharsets",
          "static org.junit.jupiter.api.Assertions");
  private static final String SOURCES =
      "../../authoring/examples/hello-plugin/src/main/java"
          + File.pathSeparator
          + "../../libraries/embedded-jetstream/src/main/java";
  private static final String CLIENT =
      "import io.nats.client.Connection; import io.nats.client.Nats; import io.nats.client.api.*;";

  private static final String CONNECT =
      """
      static Connection connect(String url) throws Exception {
        return Nats.connect(io.nats.client.Options.builder().server(url)
            .connectionTimeout(Duration.ofSeconds(30)).build());
      }
      """;

  /** What a page leaves to its reader. */
  private static final Map<String, String> PLACEHOLDERS =
      Map.of(
          "A...",
          "ADLVVGABQKYQVN6VJP7NHSLEA45A5YLS6PNKMIZFV4BBU2HXA5IRVRTU",
          "N...",
          "NDLVVGABQKYQVN6VJP7NHSLEA45A5YLS6PNKMIZFV4BBU2HXA5IRUM4A",
          "X...",
          "XDLVVGABQKYQVN6VJP7NHSLEA45A5YLS6PNKMIZFV4BBU2HXA5IRV6DZ",
          "$2a$11$...",
          "secret",
          "$AUTH_PASSWORD",
          "secret",
          "$JS_KEY",
          "secret");

  /** An excerpt of an example is compiled and tested there, with the libraries that it needs. */
  @Test
  void shouldCompileAndRunTheJava(@TempDir Path folder) throws IOException {
    StringBuilder examples = new StringBuilder();
    for (Path file : Repository.files("**/src/**.java", "distribution/authoring/examples")) {
      examples.append(tokens(Files.readString(file)));
    }
    String imports = imports();
    List<Path> sources = new ArrayList<>();
    List<String> programs = new ArrayList<>();
    String data = folder.resolve("data").toString().replace('\\', '/');
    for (Snippet snippet : Snippet.fenced("java")) {
      boolean isRunByCi = snippet.place().startsWith("README.md"); // in .ci/readme.sh
      if (!isRunByCi && examples.indexOf(tokens(snippet.text())) < 0) {
        String name = snippet.place().replaceAll("\\W", "_");
        String text =
            snippet
                .text()
                // The client gives up after two seconds, which a busy machine may need.
                .replace("Nats.connect(", "connect(")
                .replace("Path.of(\"data\")", "Path.of(\"" + data + "\")");
        if (!snippet.place().startsWith("plugin-examples.md")) { // GuidePluginsTest runs those
          programs.add(name);
        }
        sources.add(
            Files.writeString(folder.resolve(name + ".java"), imports + asClass(name, text)));
      }
    }

    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    StringWriter errors = new StringWriter();
    try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, UTF_8)) {
      List<String> options = List.of("-proc:none", "-sourcepath", SOURCES, "-d", folder.toString());
      var units = files.getJavaFileObjectsFromPaths(sources);
      assertTrue(javac.getTask(errors, files, null, options, null, units).call(), errors::toString);
    }
    try (var loader =
        new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
      assertAll(
          programs.stream()
              .map(
                  name ->
                      () -> assertDoesNotThrow(() -> SnippetRun.of(loader.loadClass(name)), name)));
    }
  }

  @Test
  void shouldAcceptTheConfigurations() throws IOException {
    assertAll(
        Snippet.fenced("conf").stream()
            .map(
                snippet -> () -> assertDoesNotThrow(() -> check(snippet.text()), snippet.place())));
  }

  private static void check(String snippet) {
    String text = snippet;
    for (Map.Entry<String, String> placeholder : PLACEHOLDERS.entrySet()) {
      text = text.replace(placeholder.getKey(), placeholder.getValue());
    }
    NatsServer.builder()
        .configText(text)
        .plugin("tcp", new TcpPlugin())
        .plugin("auth-basic", new BasicAuthPlugin())
        .pluginWhenConfigured("auth-callout", new AuthCalloutPlugin())
        .pluginWhenConfigured("auth-oidc", new OidcPlugin())
        .pluginWhenConfigured("cluster", new ClusterPlugin())
        .pluginWhenConfigured("gateway", new GatewayPlugin())
        .pluginWhenConfigured("jetstream", new JetStreamPlugin())
        .pluginWhenConfigured("leafnode", new LeafNodePlugin())
        .pluginWhenConfigured("monitoring", new MonitoringPlugin())
        .pluginWhenConfigured("mqtt", new MqttPlugin())
        .pluginWhenConfigured("opentelemetry", new OpenTelemetryPlugin())
        .pluginWhenConfigured("http", new HttpPlugin())
        .pluginWhenConfigured("quotas", new QuotasPlugin())
        .pluginWhenConfigured("audit", new AuditPlugin())
        .pluginWhenConfigured("schemas", new SchemasPlugin())
        .pluginWhenConfigured("store-chronicle", new ChroniclePlugin())
        .pluginWhenConfigured("store-s3", new S3Plugin())
        .pluginWhenConfigured("websocket", new WebsocketPlugin())
        .test();
  }

  private static String tokens(String java) {
    return java.replaceAll("(?s)/\\*.*?\\*/|// [^\n]*|\\s", "");
  }

  private static String imports() throws IOException {
    Stream<String> spi =
        Repository.files("**/spi/*/package-info.java", "spi/src/main").stream()
            .map(file -> "io.natrium.spi." + file.getParent().getFileName());
    return Stream.concat(PACKAGES.stream(), spi)
        .map(name -> "import " + name + ".*;")
        .collect(joining("", "import io.natrium.spi.json.JsonOut;", ""));
  }

  private static String asClass(String name, String java) {
    String members =
        MEMBER.matcher(java).lookingAt() ? java : "void run() throws Exception {" + java + "}";
    boolean client = java.contains("Connection ");
    return (client ? CLIENT : "")
        + "\nclass "
        + name
        + " {"
        + members
        + (client ? CONNECT : "")
        + "}";
  }
}
