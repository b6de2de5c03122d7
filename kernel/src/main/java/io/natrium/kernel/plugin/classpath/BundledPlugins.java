package io.natrium.kernel.plugin.classpath;

import io.natrium.kernel.plugin.source.PluginManifest;
import java.net.URL;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What the manifests of Natrium's own plugins say. An application that merges its jars loses those
 * manifests, and finds the plugins by their classes instead. Thread: any.
 */
@NullMarked
public final class BundledPlugins {

  /** A plugin and its entry class. */
  public record Bundled(PluginManifest manifest, String entry) {

    /** Whether a jar has it. A build's directories of classes are not meant to be searched. */
    boolean isIn(ClassLoader loader) {
      URL found = loader.getResource(entry.replace('.', '/') + ".class");
      return found != null && !found.getProtocol().equals("file");
    }
  }

  /** Each comes behind those that it depends on. */
  public static final List<Bundled> ALL =
      List.of(
          bundled("tcp", "io.natrium.tcp.TcpPlugin", "", false),
          bundled("auth-basic", "io.natrium.auth.basic.BasicAuthPlugin", "", false),
          bundled("auth-callout", "io.natrium.auth.callout.AuthCalloutPlugin", "", true),
          bundled("auth-jwt", "io.natrium.auth.jwt.JwtAuthPlugin", "", true),
          bundled("auth-oidc", "io.natrium.auth.oidc.OidcPlugin", "", true),
          bundled("cluster", "io.natrium.cluster.ClusterPlugin", "tcp", true),
          bundled("gateway", "io.natrium.gateway.GatewayPlugin", "tcp", true),
          bundled("http", "io.natrium.http.HttpPlugin", "tcp", true),
          bundled("jetstream", "io.natrium.jetstream.JetStreamPlugin", "", true),
          bundled("leafnode", "io.natrium.leafnode.LeafNodePlugin", "tcp", true),
          bundled("monitoring", "io.natrium.monitoring.MonitoringPlugin", "tcp", true),
          bundled("mqtt", "io.natrium.mqtt.MqttPlugin", "tcp", true),
          bundled("opentelemetry", "io.natrium.opentelemetry.OpenTelemetryPlugin", "", true),
          bundled("quotas", "io.natrium.quotas.QuotasPlugin", "", true),
          bundled("audit", "io.natrium.audit.AuditPlugin", "", true),
          bundled("schemas", "io.natrium.schemas.SchemasPlugin", "", false),
          bundled("store-chronicle", "io.natrium.chronicle.ChroniclePlugin", "", false),
          bundled("store-s3", "io.natrium.s3.S3Plugin", "", true),
          bundled("websocket", "io.natrium.websocket.WebsocketPlugin", "tcp", true));

  private BundledPlugins() {}

  private static Bundled bundled(String id, String entry, String needs, boolean waitsForKeys) {
    return new Bundled(
        new PluginManifest(id, "", PluginManifest.dependencies(needs), waitsForKeys), entry);
  }

  /** Whether a plugin is one of them, and on the class path of the kernel. */
  public static boolean isOnClassPath(String id) {
    ClassLoader loader = BundledPlugins.class.getClassLoader();
    return ALL.stream().anyMatch(each -> each.manifest().id().equals(id) && each.isIn(loader));
  }
}
