package io.natrium.tools.migrate.client;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The connection to one side, which is made again when it is lost. Thread: any. */
public final class Client implements AutoCloseable {
  private static final int MAX_ADVERTISED = 16;
  private static final Duration FIRST_ATTEMPTS = Duration.ofSeconds(5);
  private static final int MAX_COLD_ATTEMPTS = 3;

  private final long start = System.nanoTime();
  private final String side;
  private final List<ServerUrl> servers;
  private final Settings settings;
  private final Tls tls;
  private final String inboxPrefix;
  private Login login;
  private List<ServerUrl> advertised = List.of();
  private @Nullable Connection connection;
  private int attempts;

  /** Reads the credentials. The side is "origin" or "target". */
  public Client(String side, Settings settings) {
    this.side = side;
    servers =
        Arrays.stream(settings.get(Setting.URL).split(",", -1))
            .map(
                text ->
                    ServerUrl.parse(text)
                        .orElseThrow(
                            () ->
                                settings.invalid(
                                    Setting.URL,
                                    "expected nats://HOST:PORT or tls://HOST:PORT, with commas between several")))
            .toList();
    this.settings = settings;
    login = new Login(settings);
    tls = new Tls(settings);
    inboxPrefix =
        settings.has(Setting.INBOX_PREFIX) ? settings.get(Setting.INBOX_PREFIX) : "_INBOX";
    if (!Subjects.isValidLiteral(inboxPrefix)) {
      throw settings.invalid(Setting.INBOX_PREFIX, "it is not a valid subject");
    }
  }

  public String side() {
    return side;
  }

  /** The hosts and ports that the user has named. */
  public String address() {
    return String.join(",", servers.stream().map(ServerUrl::toString).sorted().toList());
  }

  /** Grows whenever the connection was lost and is made again. */
  public synchronized int attempts() {
    return attempts;
  }

  /** The server's INFO. */
  public JsonObject info() {
    return connection().info();
  }

  /** An inbox for replies. */
  public Inbox inbox() {
    return connection().inbox(false);
  }

  /** An inbox for the deliveries of a consumer. Its requests have the tag 0. */
  public Inbox deliveries() {
    return connection().inbox(true);
  }

  /** Gives up soon on the first connection, whose failure is most often due to a wrong flag. */
  private synchronized Connection connection() {
    if (connection != null && connection.isOpen()) {
      return connection;
    }
    List<String> reasons = new ArrayList<>();
    boolean mayPass = connection != null;
    if (attempts++ > 0) {
      login = new Login(settings); // its files may have been renewed
    }
    for (ServerUrl server :
        Stream.concat(servers.stream(), advertised.stream()).distinct().toList()) {
      try {
        connection = connect(server);
        return connection;
      } catch (IOException | JsonException e) {
        mayPass |= isCut(e) && System.nanoTime() - start < FIRST_ATTEMPTS.toNanos();
        mayPass |= mayBeTooSlow(e) && attempts < MAX_COLD_ATTEMPTS;
        reasons.add(server + ": " + reason(e));
      }
    }
    String reason = "cannot connect to the " + side + ": " + String.join("; ", reasons);
    throw mayPass ? new UnavailableException(reason) : new MigrationException(reason);
  }

  private static boolean isCut(Exception failure) {
    return failure instanceof SocketException || failure instanceof EOFException;
  }

  /**
   * A new JVM loads its classes for JSON, TLS and signatures while the server's timeouts for the
   * handshake and the login run. On a busy machine, only a later attempt is quick enough.
   */
  private static boolean mayBeTooSlow(Exception failure) {
    return isCut(failure)
        || failure instanceof SSLException
        || "Authentication Timeout".equals(failure.getMessage());
  }

  private String reason(Exception failure) {
    String text = String.valueOf(failure.getMessage());
    if (failure instanceof UnknownHostException) {
      return "unknown host";
    }
    return text.contains("PKIX path building")
        ? "its certificate is from an unknown CA; name that with " + tls.flag(Setting.TLSCA)
        : text;
  }

  private Connection connect(ServerUrl server) throws IOException {
    Socket socket = new Socket();
    try {
      Connection made = new Connection(side, Handshake.of(socket, server, tls), inboxPrefix);
      made.start(server, login);
      advertised =
          made.info().texts("connect_urls").stream()
              .limit(MAX_ADVERTISED)
              .flatMap(text -> ServerUrl.parse(text).stream())
              .map(server::sibling)
              .toList();
      return made;
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  @Override
  public synchronized void close() {
    if (connection != null) {
      connection.close("the command has ended");
    }
  }
}
