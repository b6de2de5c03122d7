package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.spi.wire.Quoted;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why a stream does not get the messages of an origin, each cause once in ten minutes. A leaf
 * node drops what its user may not send or receive, and neither side logs that. Owner: the shard's
 * thread.
 */
final class CopyLog {

  private static final Logger LOG = LoggerFactory.getLogger(OriginConsumer.class);
  private static final String PERMISSION =
      "; check the imports, and over a leaf node that its user is allowed that subject";

  private static final long QUIET = TimeUnit.MINUTES.toNanos(10);

  private enum Cause {
    NO_ANSWER,
    SILENCE,
    SLOW_LINK,
    NO_DELIVERIES,
    NO_FLOW_CONTROL
  }

  private final CopyingStream copying;
  private final Origin origin;
  private final Map<Cause, Long> toldAt = new EnumMap<>(Cause.class);

  CopyLog(CopyingStream copying, Origin origin) {
    this.copying = copying;
    this.origin = origin;
  }

  private boolean isNews(Cause cause) {
    Long last = toldAt.get(cause);
    if (last != null && copying.now() - last < QUIET) {
      return false;
    }
    toldAt.put(cause, copying.now());
    return true;
  }

  /** The origin has never answered, so the cause is open. */
  void noAnswer() {
    warnOnce(
        Cause.NO_ANSWER,
        "no answer has come yet on "
            + OriginRequests.REPLY_PREFIX
            + ">; either the link is busy, or the user of a leaf node is not allowed that subject");
  }

  void silence(ApiError shown) {
    if (isNews(Cause.SILENCE)) {
      LOG.warn(
          "Stream {} waits for {}: the link is slow or interrupted, or its server is away ({})",
          copying.config().name(),
          escaped(origin.source().name()),
          escaped(shown.description()));
    }
  }

  /** What was overdue has arrived. */
  void slowLink(long silence) {
    if (isNews(Cause.SLOW_LINK)) {
      LOG.info(
          "Stream {} goes on copying {} after {} s: the link was slow",
          copying.config().name(),
          escaped(origin.source().name()),
          TimeUnit.NANOSECONDS.toSeconds(silence));
    }
  }

  void noDeliveries(String subject) {
    warnOnce(
        Cause.NO_DELIVERIES,
        "it answers requests, but nothing arrives on " + Quoted.of(subject) + PERMISSION);
  }

  void noFlowControl() {
    warnOnce(
        Cause.NO_FLOW_CONTROL,
        "it answers requests, but does not get what is sent to $JS.FC.>, so it stalls every 2 MiB"
            + PERMISSION);
  }

  void failed(ApiError why) {
    warn(why.description());
  }

  void createdAnew() {
    LOG.warn(
        "{}, which stream {} copies, was created anew",
        escaped(origin.source().name()),
        copying.config().name());
  }

  private void warnOnce(Cause cause, String why) {
    if (isNews(cause)) {
      warn(why);
    }
  }

  private void warn(String why) {
    LOG.warn(
        "Stream {} cannot copy {}: {}",
        copying.config().name(),
        escaped(origin.source().name()),
        escaped(why));
  }

  /** Tenants and other servers write these texts, and an embedder's log may not escape them. */
  private static String escaped(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return Quoted.escaped(bytes, 0, bytes.length);
  }
}
