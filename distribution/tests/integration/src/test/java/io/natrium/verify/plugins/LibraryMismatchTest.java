package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerStartException;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.Authority;
import io.netty.util.Version;
import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application that embeds the server may manage the versions of its libraries to others, or
 * exclude one. The start then says what to do about it.
 */
@Timeout(60)
@Tag("slow")
class LibraryMismatchTest {

  /** The application; answers why its server does not start with more in its configuration. */
  public static final class Application implements UnaryOperator<String> {

    @Override
    public String apply(String more) {
      try (NatsServer server =
          NatsServer.builder()
              .configText("host: 127.0.0.1, port: -1\n" + more)
              .plugin("auth-basic", new BasicAuthPlugin())
              .plugin("tcp", new TcpPlugin())
              .build()
              .start()) {
        return "listens on " + server.ports().nats();
      } catch (ServerStartException failure) {
        return failure.getMessage();
      }
    }
  }

  /** The class path of this test without some classes. */
  private static final class Without extends URLClassLoader {

    private final String prefix;

    Without(String prefix) {
      super(classPath(), ClassLoader.getPlatformClassLoader());
      this.prefix = prefix;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.startsWith(prefix)) {
        throw new ClassNotFoundException(name);
      }
      return super.findClass(name);
    }

    @Override
    public URL findResource(String name) {
      return name.replace('/', '.').startsWith(prefix) ? null : super.findResource(name);
    }

    private static URL[] classPath() {
      return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
          .map(Without::url)
          .toArray(URL[]::new);
    }

    private static URL url(String element) {
      try {
        return Path.of(element).toUri().toURL();
      } catch (MalformedURLException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }

  @Test
  void namesTheBillOfMaterialsToImportWhereNettyIsOlder() throws Exception {
    // came with Netty 4.2
    assertNamesNetty(startWithout("io.netty.channel.SingleThreadIoEventLoop", ""));
  }

  @Test
  void namesItTooWhereOnlyPartOfNettyIsOlder(@TempDir Path folder) throws Exception {
    String files = Authority.write(folder, "server", Authority.create("ca").issue("server"));
    assertNamesNetty(
        startWithout("io.netty.handler.ssl.SslContextBuilder", "tls {\n" + files + "}"));
  }

  private static void assertNamesNetty(String reason) {
    String netty = Version.identify().get("netty-common").artifactVersion();
    assertTrue(reason.contains("io.netty:netty-bom:" + netty + " before"), reason);
    assertTrue(reason.contains("enforcedPlatform(\"io.netty:netty-bom:" + netty + "\")"), reason);
    assertTrue(reason.contains("io.natrium:natrium-embedded"), reason);
  }

  @Test
  void namesBouncyCastleWhereItIsMissing() throws Exception {
    String reason = startWithout("org.bouncycastle.", "");
    assertTrue(reason.contains("needs org.bouncycastle:bcprov-jdk18on"), reason);
  }

  @Test
  void namesJacksonWhereItsThirdVersionIsMissing() throws Exception {
    String reason = startWithout("tools.jackson.", "");
    assertTrue(reason.contains("tools.jackson.core:jackson-core 3"), reason);
  }

  private static String startWithout(String prefix, String more)
      throws IOException, ReflectiveOperationException {
    try (URLClassLoader loader = new Without(prefix)) {
      Object application =
          loader.loadClass(Application.class.getName()).getConstructor().newInstance();
      @SuppressWarnings("unchecked") // it is of another class loader, the interface is not
      String reason = ((UnaryOperator<String>) application).apply(more);
      assertFalse(reason.contains("NoClassDefFoundError"), reason);
      assertEquals(1, reason.lines().count(), reason);
      return reason;
    }
  }
}
