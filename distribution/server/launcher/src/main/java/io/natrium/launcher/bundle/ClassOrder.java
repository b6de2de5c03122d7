package io.natrium.launcher.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.launcher.os.ExitStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds the classes of the JDK that a bundle's server loads. The JVM maps its runtime image, so
 * with these classes side by side in it, the server has 4 MiB less resident memory.
 */
final class ClassOrder {

  private static final long MAX_SECONDS = 120;
  private static final String FROM_JDK = " source: jrt:/";
  private static final String LISTENER = "listen: '127.0.0.1:-1'\n";
  private static final String STREAM =
      "jetstream { store_dir: store, streams: [{name: S, consumers: [{name: c}]}] }\n";

  private ClassOrder() {}

  /**
   * Starts a tree's server on this JVM's JDK, without the plugins of others, and stops it when it
   * is ready. A server that fails earlier only gives a shorter list.
   *
   * @return a file beside the tree, as jlink takes it
   */
  static Path record(Path tree, Selection selection) throws IOException {
    Path folder = tree.resolveSibling("sample");
    Files.createDirectories(folder.resolve("plugins"));
    boolean hasJetStream =
        selection.plugins().stream().anyMatch(one -> one.id().equals("jetstream"));
    Files.writeString(folder.resolve("server.conf"), LISTENER + (hasJetStream ? STREAM : ""));
    ProcessBuilder builder =
        new ProcessBuilder(tree.resolve("bin/nats-server").toString(), "-c", "server.conf");
    builder
        .environment()
        .putAll(
            Map.of(
                "NATRIUM_JAVA",
                System.getProperty("java.home"),
                "NATRIUM_JAVA_OPTS",
                "-Dnatrium.plugins=plugins -Xlog:class+load:stdout:none"));
    Process server = builder.directory(folder.toFile()).redirectErrorStream(true).start();
    CompletableFuture<Boolean> isOver = new CompletableFuture<>();
    isOver.completeOnTimeout(true, MAX_SECONDS, TimeUnit.SECONDS).thenRun(server::destroyForcibly);
    List<String> classes = new ArrayList<>();
    try (BufferedReader lines = server.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.contains(FROM_JDK)) {
          classes.add(line.substring(0, line.indexOf(FROM_JDK)).replace('.', '/'));
        } else if (line.contains("Server is ready")) {
          server.toHandle().destroy(); // leaves its output open
        }
      }
    } finally {
      isOver.complete(true);
      ExitStatus.of(server);
    }
    return Files.write(tree.resolveSibling("classes.txt"), classes);
  }
}
