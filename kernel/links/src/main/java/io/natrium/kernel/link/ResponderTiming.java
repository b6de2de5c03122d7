package io.natrium.kernel.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionOwner;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.route.FanOut;
import io.natrium.kernel.route.ImportRoute;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.route.Publisher;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.concurrent.TimeUnit;

/**
 * Tells a nats-server how long a responder here took for a request whose latency it tracks. Without
 * that it publishes no metric. Such a request has a reply subject like {@code _R_.a.b.server.T}.
 * Made by the link's loop, called by the responder's thread.
 */
final class ResponderTiming extends ImportRoute {

  /** How long an answer is waited for. */
  static final long NANOS = TimeUnit.SECONDS.toNanos(30);

  private final String account;
  private final Account system;
  private final long began = System.nanoTime();
  private SubscriptionEntry entry;

  private ResponderTiming(String account, Account system) {
    this.account = account;
    this.system = system;
  }

  static boolean isAskedFor(Message request) {
    byte[] buffer = request.buffer();
    int end = request.replyOffset() + request.replyLength();
    return request.replyLength() > 2
        && buffer[end - 2] == '.'
        && buffer[end - 1] == 'T'
        && request.reply().startsWith("_R_.")
        && Subjects.isValidLiteral(buffer, request.replyOffset(), request.replyLength());
  }

  /** The subscription that waits for the answer to a request. */
  static SubscriptionEntry awaiting(
      Message request, String account, Account system, OutboundBuffer gate) {
    ResponderTiming timing = new ResponderTiming(account, system);
    timing.entry =
        SubscriptionEntry.leaving(
            SubscriptionOwner.NONE, gate, request.reply().getBytes(UTF_8), timing);
    return timing.entry;
  }

  @Override
  public boolean isAnnounced() {
    return false;
  }

  @Override
  protected boolean cross(FanOut via, Publisher responder, Message answer, Publication room) {
    entry.leave();
    long total = System.nanoTime() - began;
    JsonOut json =
        new JsonOut()
            .beginObject()
            .name("account")
            .value(account)
            .name("req_id")
            .value(entry.subject());
    json.name("m2").beginObject().name("status").value(200);
    String info = responder.requestInfo(true, false);
    if (info != null) {
      json.name("responder").raw(info);
    }
    json.name("service")
        .value(Math.max(0, total - responder.roundTrip()))
        .name("total")
        .value(total);
    String[] tokens = entry.subject().split("\\.", -1);
    room.encode(
        Message.of(
            "$SYS.LATENCY.M2." + tokens[tokens.length - 2],
            null,
            null,
            json.endObject().endObject().bytes()));
    via.deliverIn(system, Publisher.SERVER, room);
    return false;
  }
}
