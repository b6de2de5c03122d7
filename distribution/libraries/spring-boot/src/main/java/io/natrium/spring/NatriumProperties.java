package io.natrium.spring;

import java.nio.file.Path;
import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties below {@code natrium}. An unknown one fails the start, since a misspelled URL
 * would start an embedded server in production.
 *
 * @param url URLs of the servers to connect to, separated by commas. Without it an embedded server
 *     starts.
 * @param username User of the connection.
 * @param password Password of that user.
 * @param connectionTimeout How long the client waits for the server to connect or to answer a
 *     request of JetStream.
 * @param server The embedded server.
 */
@ConfigurationProperties(prefix = "natrium", ignoreUnknownFields = false)
public record NatriumProperties(
    String url,
    String username,
    @DefaultValue("") String password,
    @DefaultValue("10s") Duration connectionTimeout,
    @DefaultValue Server server) {

  /** Shows no value, since the URL and the configuration may hold passwords too. */
  @Override
  public String toString() {
    return "NatriumProperties";
  }

  /**
   * The properties of the embedded server.
   *
   * @param enabled Whether an embedded server may start.
   * @param host Address to listen on.
   * @param port Port for clients; 0 takes a free one.
   * @param jetstream Whether the server has JetStream.
   * @param storeDir Directory of the streams. By default it lies in the user's state directory,
   *     under the application's name, and is temporary in a test.
   * @param config Further configuration, in the language of nats-server.
   * @param configFile Configuration file that takes the place of all other properties of the
   *     server.
   */
  public record Server(
      @DefaultValue("true") boolean enabled,
      @DefaultValue("127.0.0.1") String host,
      @DefaultValue("0") int port,
      @DefaultValue("true") boolean jetstream,
      Path storeDir,
      @DefaultValue("") String config,
      Path configFile) {}
}
