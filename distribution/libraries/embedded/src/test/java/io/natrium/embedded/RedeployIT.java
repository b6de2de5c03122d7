package io.natrium.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.natrium.kernel.NatsServer;
import java.io.File;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application in a class loader of its own, as in a servlet container. */
@Timeout(120)
class RedeployIT {

  /** Starts a server, and returns the first word that a client gets. */
  public static final class Application implements Callable<String> {

    @Override
    public String call() throws Exception {
      NatsServer.Builder builder =
          NatsServer.builder().configText("host: 127.0.0.1, port: -1").classPathPlugins();
      try (NatsServer server = builder.build().start()) {
        URI url = URI.create(server.ports().nats().get(0));
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
          return new String(socket.getInputStream().readNBytes(4), US_ASCII);
        }
      }
    }
  }

  @Test
  void freesAFormerDeploymentWithoutAnyJvmOption() throws Exception {
    // The JDK's one thread for timeouts keeps the class loader of its first user for good.
    new CompletableFuture<>().completeOnTimeout("", 1, TimeUnit.MILLISECONDS).get();
    ReferenceQueue<ClassLoader> collected = new ReferenceQueue<>();
    Reference<ClassLoader> deployment = deploy(collected);

    Reference<?> freed = null;
    for (int round = 0; round < 100 && freed == null; round++) {
      System.gc();
      freed = collected.remove(300);
    }
    assertNotNull(freed, "the class loader is still held");
    assertEquals(deployment, freed);
  }

  private static Reference<ClassLoader> deploy(ReferenceQueue<ClassLoader> collected)
      throws Exception {
    List<URL> classPath = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      classPath.add(new File(entry).toURI().toURL());
    }
    try (URLClassLoader loader =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Object application =
          loader.loadClass(Application.class.getName()).getConstructor().newInstance();
      FutureTask<?> run = new FutureTask<>((Callable<?>) application);
      Thread thread = new Thread(run);
      thread.setContextClassLoader(loader);
      thread.start();
      assertEquals("INFO", run.get());
      return new WeakReference<>(loader, collected);
    }
  }
}
