package io.natrium.auth.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.junit.FakeClock;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Refusal;
import io.natrium.tcp.TcpPlugin;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;

/** A server with the plugin, whose clock the test moves and whose verdicts it sees. */
final class OidcServer implements AutoCloseable {

  final FakeClock clock = new FakeClock(Instant.now());
  final NatsServer server;
  private final Path file;

  /** Those on the latest login, the last first. A change of keys has clients judged again. */
  private final Deque<AuthDecision> verdicts = new ConcurrentLinkedDeque<>();

  private volatile String latestLogin = "";

  OidcServer(Path folder, String more, String... issuers) throws IOException {
    file = folder.resolve("server.conf");
    write(more, issuers);
    Authenticator onlooker =
        new Authenticator() {
          @Override
          public boolean required() {
            return false;
          }

          @Override
          public CompletionStage<AuthDecision> decide(AuthRequest request) {
            return CompletableFuture.completedStage(new AuthDecision.Abstain());
          }

          @Override
          public CompletionStage<AuthDecision> review(AuthRequest request, AuthDecision found) {
            if (request.client().name().equals(latestLogin)) {
              verdicts.addFirst(found);
            }
            return CompletableFuture.completedStage(found);
          }
        };
    server =
        NatsServer.builder()
            .configFile(file)
            .plugin("tcp", new TcpPlugin())
            .plugin("auth-basic", new BasicAuthPlugin())
            .plugin("auth-oidc", clock.drives(new OidcPlugin()))
            .authenticator(onlooker)
            .build()
            .start();
  }

  private void write(String more, String... issuers) throws IOException {
    Files.writeString(
        file,
        """
        listen: "127.0.0.1:-1"
        failed_login_rate_limit: 0
        %s
        %s
        """
            .formatted(
                more.isEmpty() ? "authorization { timeout: 50 }" : more,
                issuers.length == 0
                    ? ""
                    : "plugins { auth-oidc { issuers: [" + String.join(",", issuers) + "] } }"));
  }

  void reload(String more, String... issuers) throws Exception {
    write(more, issuers);
    server.reload();
  }

  /** Unloads the plugin, and then reloads a configuration that lacks only its block. */
  void removePlugin() throws Exception {
    server.unloadPlugin("auth-oidc", Duration.ZERO).join();
    Files.writeString(file, Files.readString(file).replaceAll("(?s)plugins \\{ auth-oidc.*", ""));
    server.reload();
  }

  String url() {
    return server.ports().nats().get(0);
  }

  /** Sends CONNECT with some fields, and PING. */
  Client connect(String fields) throws IOException {
    URI address = URI.create(url());
    Client client = new Client(new Socket(address.getHost(), address.getPort()));
    client.send("CONNECT {\"verbose\":false" + fields + "}\r\nPING");
    return client;
  }

  Client withToken(String token) throws IOException {
    return connect(",\"auth_token\":\"" + token + '"');
  }

  /** The verdict on a token. */
  AuthDecision login(String token) throws IOException {
    latestLogin = UUID.randomUUID().toString();
    verdicts.clear();
    try (Client client =
        connect(",\"name\":\"%s\",\"auth_token\":\"%s\"".formatted(latestLogin, token))) {
      String answer = client.next();
      return verdicts.stream()
          .filter(verdict -> Objects.equals(answer, answerTo(verdict)))
          .findFirst()
          .orElseThrow(() -> new AssertionError(answer + " after " + verdicts));
    }
  }

  /** Null for a connection that is closed without an error. */
  private static String answerTo(AuthDecision verdict) {
    if (verdict instanceof AuthDecision.Deny deny) {
      return deny.cause() == Refusal.UNAVAILABLE ? null : "-ERR 'Authorization Violation'";
    }
    return "PONG";
  }

  Grant grant(String token) throws IOException {
    AuthDecision found = login(token);
    if (found instanceof AuthDecision.Admit admit) {
      return admit.grant();
    }
    throw new AssertionError(found);
  }

  /** Why a token is refused as wrong. */
  String refusal(String token) throws IOException {
    return reason(token, Refusal.CREDENTIALS);
  }

  /** Why a token cannot be checked. */
  String unavailability(String token) throws IOException {
    return reason(token, Refusal.UNAVAILABLE);
  }

  private String reason(String token, Refusal cause) throws IOException {
    if (login(token) instanceof AuthDecision.Deny deny && deny.cause() == cause) {
      for (String part : token.split("\\.", -1)) {
        if (part.length() > 16 && deny.reason().contains(part)) {
          throw new AssertionError("the reason has the token: " + deny.reason());
        }
      }
      return deny.reason().replace("OIDC token refused: ", "");
    }
    throw new AssertionError(verdicts);
  }

  @Override
  public void close() {
    server.close();
  }

  /** A client on a socket. */
  static final class Client implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader in;

    Client(Socket socket) throws IOException {
      this.socket = socket;
      socket.setSoTimeout(60_000);
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    Client send(String lines) throws IOException {
      socket.getOutputStream().write((lines + "\r\n").getBytes(UTF_8));
      return this;
    }

    /** The next line that the server does not send by itself; null at the end. */
    String next() throws IOException {
      String line = in.readLine();
      while (line != null && (line.startsWith("INFO") || line.equals("PING"))) {
        line = in.readLine();
      }
      return line;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
