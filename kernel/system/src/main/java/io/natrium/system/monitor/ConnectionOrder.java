package io.natrium.system.monitor;

import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.session.CloseReason;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The orders of {@code CONNZ}. Each gives a connection a rank; the lowest comes first. Pure. */
final class ConnectionOrder {
  private static final List<CloseReason> REASONS =
      Stream.of(CloseReason.values()).sorted(Comparator.comparing(CloseReason::text)).toList();

  private ConnectionOrder() {}

  /**
   * The order that the option {@code sort} names.
   *
   * @param closed whether only closed connections are listed
   * @throws BadMonitorRequest if there is no such order for these connections
   */
  static ToLongFunction<ConnectionSnapshot> named(String sort, boolean closed, Instant now) {
    if (!closed && (sort.equals("stop") || sort.equals("reason"))) {
      throw new BadMonitorRequest("sort by " + sort + " only valid on closed connections");
    }
    return switch (sort) {
      case "", "cid", "start" -> ConnectionSnapshot::id;
      case "uptime" -> one -> one.uptime(now).toNanos();
      case "reason" -> one -> REASONS.indexOf(one.end().orElseThrow().reason());
      case "stop" -> one -> Duration.between(one.end().orElseThrow().at(), now).toNanos();
      case "idle" -> one -> -one.idle(now).toNanos();
      case "last" -> one -> Duration.between(one.lastActivity(), now).toNanos();
      case "subs" -> one -> -one.subscriptions();
      case "pending" -> one -> -one.pending();
      case "msgs_to" -> one -> -one.counts().messagesOut();
      case "msgs_from" -> one -> -one.counts().messagesIn();
      case "bytes_to" -> one -> -one.counts().bytesOut();
      case "bytes_from" -> one -> -one.counts().bytesIn();
      case "rtt" -> one -> -one.roundTrip();
      default -> throw new BadMonitorRequest("invalid sorting option: " + sort);
    };
  }
}
