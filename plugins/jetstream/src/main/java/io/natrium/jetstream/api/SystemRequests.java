package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.peer.ControlThread;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the requests of system users whose server has no JetStream. A request in the system account
 * does not name its server. So a server with JetStream claims the requests of its own clients, and
 * any other request is left to the server that its queue group has picked. Owner: the control
 * thread; any thread may call.
 */
final class SystemRequests {

  private static final String CLAIMS = "$JSC.NATRIUM.CLAIMS";

  /** How long a request waits for its claim, which travels on the same route. */
  private static final long PATIENCE_MILLIS = 1_000;

  private static final long KEPT_MILLIS = 30_000;

  private final InternalClient system;
  private final ControlThread control;

  /** The last claim for each reply subject. */
  private final Map<String, Object> claims = new HashMap<>();

  SystemRequests(InternalClient system, ControlThread control) {
    this.system = system;
    this.control = control;
    system.subscribe(CLAIMS, null, control, this::hear);
  }

  /** Tells all servers that this one answers a request. */
  void claim(ApiRequest request) {
    if (request.reply() != null) {
      control.execute(() -> note(request.reply()));
      system.publish(CLAIMS, request.reply().getBytes(UTF_8));
    }
  }

  private void hear(Message claim) {
    note(new String(claim.payload(), UTF_8));
  }

  private void note(String reply) {
    Object claim = new Object();
    claims.put(reply, claim);
    control.after(KEPT_MILLIS, () -> claims.remove(reply, claim));
  }

  /**
   * Answers a request unless a server claims it. One with headers may come from another account
   * through an import, and gets no answer.
   */
  void ifUnclaimed(ApiRequest request, Runnable answer) {
    if (request.reply() != null && request.headers().isEmpty()) {
      control.after(
          PATIENCE_MILLIS,
          () -> {
            if (!claims.containsKey(request.reply())) {
              answer.run();
            }
          });
    }
  }
}
