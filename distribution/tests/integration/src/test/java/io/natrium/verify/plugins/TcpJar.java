package io.natrium.verify.plugins;

import io.natrium.junit.contract.PluginJar;
import io.natrium.shared.http.WebClient;
import io.natrium.tcp.TcpPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The jar of the plugin tcp with the contents of the shipped one, also before that is packaged. */
public final class TcpJar {

  /** The class path has Netty's own version of this class, which the shipped jars replace. */
  private static final String REPLACED = "io/netty/buffer/JfrEventRegistration.class";

  private TcpJar() {}

  /** Writes {@code tcp.jar} into a directory. */
  public static Path write(Path directory) throws IOException {
    Path classes = Path.of("../../../plugins/tcp/target/classes");
    return PluginJar.of("tcp", TcpPlugin.class)
        .file(REPLACED, Files.readAllBytes(classes.resolve(REPLACED)))
        .libraryOf(WebClient.class)
        .libraries("netty-")
        .write(directory, "tcp.jar");
  }
}
