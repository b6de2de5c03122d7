package io.natrium.gateway.domain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.link.InterestListener;
import io.natrium.spi.subject.Subjects;
import java.nio.ByteBuffer;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes acknowledgements and answers to flow control that name no domain, and would reach a
 * stream of this one although the sending cluster may have its own of that name. Others pass,
 * because its workers and the streams of leaf nodes need them. A stream of this domain is known by
 * its subscription to {@code $JS.ACK.DOMAIN.ACCOUNT.STREAM.>}.
 *
 * <p>Only current interest counts here. A leader that has restarted remembers fewer names than this
 * server, and the short subjects that it sends must work.
 *
 * <p>Thread: any for interest, one call after another; the connection's loop for messages.
 */
final class ShortAcks implements InterestListener {
  static final int SHORT_ACK_TOKENS = 9;

  private static final int SHORT_FLOW_TOKENS = 5;
  private static final int LONG_INTEREST_TOKENS = 6;

  private final Set<String> domains;
  private final RemoteStreams remote;
  private final StreamInterest own = new StreamInterest();

  private ByteBuffer probe = ByteBuffer.allocate(0);

  ShortAcks(Set<String> domains, RemoteStreams remote) {
    this.remote = remote;
    this.domains = domains;
  }

  @Override
  public void changed(String account, byte[] subject, byte @Nullable [] queue, int weight) {
    if (!DomainSubjects.begins(DomainSubjects.ACK, subject, 0, subject.length)) {
      return;
    }
    String[] tokens = new String(subject, UTF_8).split("\\.", -1);
    if (tokens.length == LONG_INTEREST_TOKENS && domains.contains(tokens[2])) {
      own.changed(account, tokens[4], weight);
    }
  }

  boolean isAmbiguous(String account, byte[] buffer, int start, int end) {
    boolean isAck = DomainSubjects.begins(DomainSubjects.ACK, buffer, start, end);
    if (!isAck && !DomainSubjects.begins(DomainSubjects.FLOW_CONTROL, buffer, start, end)) {
      return false;
    }
    if (Subjects.tokens(buffer, start, end - start)
        != (isAck ? SHORT_ACK_TOKENS : SHORT_FLOW_TOKENS)) {
      return false;
    }
    int stream = start + (isAck ? DomainSubjects.ACK : DomainSubjects.FLOW_CONTROL).length;
    int length = Subjects.tokenEnd(buffer, stream, end) - stream;
    int afterConsumer = Subjects.tokenEnd(buffer, stream + length + 1, end) + 1;
    if (afterConsumer + 1 < end
        && buffer[afterConsumer] == (isAck ? '0' : '_')
        && buffer[afterConsumer + 1] != '.') {
      return false; // it has the mark of a domain, which the stream checks
    }
    if (probe.capacity() < length) {
      probe = ByteBuffer.allocate(length);
    }
    probe.clear().put(buffer, stream, length).flip();
    return own.contains(account, probe) && remote.mayHave(account, probe);
  }
}
