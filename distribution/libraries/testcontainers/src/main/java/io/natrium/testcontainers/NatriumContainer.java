package io.natrium.testcontainers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * A Natrium server in a container. {@link #start} blocks until {@code /healthz} reports a healthy
 * server. Flags of {@link #withCommand} come after those that this class sets. Owner: the thread of
 * the test.
 */
public class NatriumContainer extends GenericContainer<NatriumContainer> {
  private static final int CLIENT_PORT = 4222;
  private static final int MONITORING_PORT = 8222;
  private static final String CONFIG_FILE = "/etc/nats/nats-server.conf";
  private static final String PLUGINS = "/opt/natrium/plugins/";

  /** Copies belong to root, and the server runs as another user. */
  private static final int READABLE_BY_ALL = 0644;

  private boolean jetStream;
  private String username;
  private String password;

  /** Describes a container of an image such as {@code natrium:latest}. */
  public NatriumContainer(String image) {
    this(DockerImageName.parse(image));
  }

  /** Describes a container of an image that Natrium's recipe built, under any name. */
  public NatriumContainer(DockerImageName image) {
    super(image);
    addExposedPorts(CLIENT_PORT, MONITORING_PORT);
    setWaitStrategy(Wait.forHttp("/healthz").forPort(MONITORING_PORT));
    withCreateContainerCmdModifier(create -> create.withCmd(flags()));
  }

  /** Switches JetStream on. The streams go with the container. */
  public NatriumContainer withJetStream() {
    jetStream = true;
    return this;
  }

  /** Admits only clients that log in as this user. */
  public NatriumContainer withUser(String name, String secret) {
    username = name;
    password = secret;
    return this;
  }

  /** Sets the text of the configuration file. The ports for clients and monitoring stay. */
  public NatriumContainer withConfig(String text) {
    return withCopyToContainer(Transferable.of(text, READABLE_BY_ALL), CONFIG_FILE);
  }

  /**
   * Adds a plugin, which starts with the server.
   *
   * @throws IllegalArgumentException if the path names no jar or zip
   */
  public NatriumContainer withPlugin(Path jar) {
    if (!Files.isRegularFile(jar) || !jar.toString().matches(".*\\.(jar|zip)")) {
      throw new IllegalArgumentException(
          jar.toAbsolutePath() + " is no jar: package the plugin before this test runs");
    }
    return withCopyFileToContainer(
        MountableFile.forHostPath(jar, READABLE_BY_ALL), PLUGINS + jar.getFileName());
  }

  /**
   * The URL for clients, without credentials.
   *
   * @throws IllegalStateException before the start
   */
  public String getNatsUrl() {
    return url("nats", CLIENT_PORT);
  }

  /**
   * The URL of the dashboard. {@code /varz} and {@code /metrics} are below it.
   *
   * @throws IllegalStateException before the start
   */
  public String getMonitoringUrl() {
    return url("http", MONITORING_PORT);
  }

  /** The name given to {@link #withUser}, or null. */
  public String getUsername() {
    return username;
  }

  /** The password given to {@link #withUser}, or null. */
  public String getPassword() {
    return password;
  }

  private String url(String scheme, int port) {
    int mapped = getMappedPort(port);
    return scheme + "://" + getHost() + ":" + mapped;
  }

  final List<String> flags() {
    List<String> flags = new ArrayList<>();
    flags.add("--config=" + CONFIG_FILE);
    flags.add("--port=" + CLIENT_PORT);
    flags.add("--http_port=" + MONITORING_PORT);
    if (jetStream) {
      flags.add("--jetstream");
    }
    if (username != null) {
      flags.add("--user=" + username);
      flags.add("--pass=" + password);
    }
    flags.addAll(List.of(getCommandParts()));
    return flags;
  }
}
