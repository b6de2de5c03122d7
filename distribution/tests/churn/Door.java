import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.plugin.PluginContext;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pf4j.Extension;
import org.pf4j.ExtensionPoint;

/** A PF4J extension that admits the users in its resource "users", and fails without that. */
@Extension
public final class Door implements Authenticator, ExtensionPoint {

  private final List<String> users;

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
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    String user = request.credentials().user();
    return CompletableFuture.completedStage(
        users.contains(user)
            ? new AuthDecision.Admit(new Grant(Grant.GLOBAL_ACCOUNT, user))
            : new AuthDecision.Deny("unknown user"));
  }
}
