package io.natrium.monitoring;

import io.natrium.spi.json.JsonOut;
import io.natrium.tcp.api.NettyHost;
import java.util.concurrent.TimeUnit;

/**
 * Whether the process works at all ({@code /livez}): where an event loop does not answer any more,
 * a restart helps. Thread: any but a loop.
 */
record Liveness(NettyHost tcp) {

  private static final long PATIENCE = TimeUnit.SECONDS.toNanos(10);
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  Answer answer() {
    long longest = tcp.loops().stream().mapToLong(NettyHost.LoopState::silentNanos).max().orElse(0);
    JsonOut out = new JsonOut().beginObject();
    out.name("status").value(longest > PATIENCE ? "error" : "ok");
    if (longest > PATIENCE) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(longest);
      out.name("error").value("an event loop has not answered for " + seconds + " seconds");
      out.name("remedy").value("look at /stacksz for what holds it, and restart the server");
    }
    return Answer.document(longest > PATIENCE ? UNAVAILABLE : OK, out.endObject().text());
  }
}
