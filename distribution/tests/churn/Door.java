import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.plugin.PluginContext;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pf4j.Extension;
import org.pf4j.ExtensionPoint;

/**
 * A PF4J extension that admits the users in its resource "users", and fails without that. With a
 * resource "unlinked" it behaves like a build that lacks a library.
 */
@Extension
public final class Door implements Authenticator, ExtensionPoint {

  private final List<String> users;
  private final boolean isUnlinked = Door.class.getResource("unlinked") != null;

  public Door(PluginContext context) throws IOException {
    try (InputStream in = Door.class.getResourceAsStream("users")) {
      if (in == null) {
        throw new IOException("the door has no users");
      }
      users = new String(in.readAllBytes(), UTF_8).lines().toList();
    }
    context.auth().reauthenticate(login -> !users.contains(login.credentials().user()));
  }

  @Override
  public boolean required() {
    return true;
  }

  @Override
  public Optional<Duration> timeout() {
    return Optional.of(Duration.ofSeconds(50));
  }

  @Override
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    if (isUnlinked) {
      throw new NoClassDefFoundError("org/example/Directory");
    }
    String user = request.credentials().user();
    return CompletableFuture.completedStage(
        users.contains(user)
            ? new AuthDecision.Admit(new Grant(Grant.GLOBAL_ACCOUNT, user))
            : user.isEmpty() ? new AuthDecision.Abstain() : new AuthDecision.Deny("unknown user"));
  }
}
