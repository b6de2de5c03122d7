package io.natrium.maven;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.maven.artifact.Artifact;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugins.annotations.Execute;
import org.apache.maven.plugins.annotations.LifecyclePhase;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;

/**
 * Builds the plugin of a project and runs it in a server of its own process, until that ends. The
 * server reloads the plugin after each further build. Thread: Maven's.
 */
@Mojo(name = "run", threadSafe = true)
@Execute(phase = LifecyclePhase.PACKAGE)
public final class RunMojo extends AbstractMojo {

  private static final long LOOK_EVERY_MILLIS = 500;

  /** The jar of the plugin. */
  @Parameter(
      property = "natrium.jar",
      defaultValue = "${project.build.directory}/${project.build.finalName}.jar")
  private File jar;

  /** A configuration file of the server. */
  @Parameter(property = "natrium.config")
  private File config;

  /**
   * Flags of nats-server, separated by blanks. The server listens on 127.0.0.1 unless -a says
   * otherwise.
   */
  @Parameter(property = "natrium.args")
  private String args = "";

  /** Options of the server's JVM, separated by blanks, such as that of a debugger. */
  @Parameter(property = "natrium.jvmArgs")
  private String jvmArgs = "";

  @Parameter(defaultValue = "${project.build.directory}/natrium-plugins", readonly = true)
  private File plugins;

  @Parameter(defaultValue = "${plugin.artifacts}", readonly = true)
  private List<Artifact> serverJars;

  private long copiedBuild;

  @Override
  public void execute() throws MojoExecutionException {
    try {
      copyJar();
      Process server = new ProcessBuilder(command()).inheritIO().start();
      Runtime.getRuntime().addShutdownHook(new Thread(server::destroy));
      try {
        while (!server.waitFor(LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
          followBuild();
        }
      } finally {
        server.destroy();
      }
      if (server.exitValue() != 0) {
        throw new MojoExecutionException("the server ended with status " + server.exitValue());
      }
    } catch (IOException e) {
      throw new MojoExecutionException("the server cannot run " + jar + ": " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void followBuild() throws IOException {
    try {
      if (jar.isFile() && jar.lastModified() != copiedBuild) {
        copyJar();
      }
    } catch (NoSuchFileException e) {
      getLog().debug("a build is replacing the jar", e);
    }
  }

  private void copyJar() throws IOException {
    copiedBuild = jar.lastModified();
    Path copy = Files.createDirectories(plugins.toPath()).resolve("plugin.jar");
    Files.write(copy, Files.readAllBytes(jar.toPath()));
  }

  private List<String> command() {
    String classPath =
        serverJars.stream()
            .map(artifact -> artifact.getFile().getPath())
            .collect(Collectors.joining(File.pathSeparator));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(words(jvmArgs));
    command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-Dnatrium.plugins=" + plugins));
    command.addAll(List.of("-cp", classPath, "io.natrium.launcher.Main", "-a", "127.0.0.1"));
    if (config != null) {
      command.addAll(List.of("-c", config.getPath()));
    }
    command.addAll(words(args));
    return command;
  }

  private static List<String> words(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
  }
}
