package io.natrium.gateway.domain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.link.InterestListener;
import io.natrium.spi.subject.Subjects;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes acknowledgements and answers to flow control that name no domain, and would reach a
 * stream of this one. Others pass, because the streams of leaf nodes need them. A stream of this
 * domain is known by its subscription to {@code $JS.ACK.DOMAIN.ACCOUNT.STREAM.>}.
 *
 * <p>Thread: any for interest, one call after another; the connection's loop for messages.
 */
final class ShortAcks implements InterestListener {
  private static final int SHORT_ACK_TOKENS = 9;
  private static final int SHORT_FLOW_TOKENS = 5;
  private static final int LONG_INTEREST_TOKENS = 6;

  private final Set<String> domains;

  /** The number of subscriptions, by account and stream. */
  private final Map<String, Map<ByteBuffer, Integer>> streams = new ConcurrentHashMap<>();

  private ByteBuffer probe = ByteBuffer.allocate(0);

  ShortAcks(Set<String> domains) {
    this.domains = domains;
  }

  @Override
  public void changed(String account, byte[] subject, byte @Nullable [] queue, int weight) {
    if (!DomainSubjects.begins(DomainSubjects.ACK, subject, 0, subject.length)) {
      return;
    }
    String[] tokens = new String(subject, UTF_8).split("\\.", -1);
    if (tokens.length == LONG_INTEREST_TOKENS && domains.contains(tokens[2])) {
      streams
          .computeIfAbsent(account, any -> new ConcurrentHashMap<>())
          .merge(
              ByteBuffer.wrap(tokens[4].getBytes(UTF_8)),
              weight > 0 ? 1 : -1,
              (count, change) -> count + change == 0 ? null : count + change);
      streams.remove(account, Map.of());
    }
  }

  boolean reachesOwnStream(String account, byte[] buffer, int start, int end) {
    boolean isAck = DomainSubjects.begins(DomainSubjects.ACK, buffer, start, end);
    if (!isAck && !DomainSubjects.begins(DomainSubjects.FLOW_CONTROL, buffer, start, end)) {
      return false;
    }
    Map<ByteBuffer, Integer> own = streams.get(account);
    if (own == null
        || Subjects.tokens(buffer, start, end - start)
            != (isAck ? SHORT_ACK_TOKENS : SHORT_FLOW_TOKENS)) {
      return false;
    }
    int stream = start + (isAck ? DomainSubjects.ACK : DomainSubjects.FLOW_CONTROL).length;
    int length = Subjects.tokenEnd(buffer, stream, end) - stream;
    if (probe.capacity() < length) {
      probe = ByteBuffer.allocate(length);
    }
    return own.containsKey(probe.clear().put(buffer, stream, length).flip());
  }
}
