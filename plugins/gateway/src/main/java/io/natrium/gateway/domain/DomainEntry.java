package io.natrium.gateway.domain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.link.InterestListener;
import io.natrium.spi.session.Message;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets one inbound connection reach this domain's streams by its name. It announces the interest in
 * pulls, direct gets and buckets once more behind {@code $JS.DOMAIN.API}, and takes that prefix off
 * the messages. They then travel like those of a local client.
 *
 * <p>Thread: any for interest, one call after another; the connection's loop for messages.
 */
final class DomainEntry implements InterestListener {
  private record Announced(String account, String subject, @Nullable String queue) {}

  private final String prefix;
  private final byte[] prefixBytes;
  private final InterestListener peer;
  private final Set<Announced> announced = new HashSet<>();

  DomainEntry(String domain, InterestListener peer) {
    this.prefix = "$JS." + domain + ".API.";
    this.prefixBytes = prefix.getBytes(UTF_8);
    this.peer = peer;
  }

  @Override
  public synchronized void changed(
      String account, byte[] subject, byte @Nullable [] queue, int weight) {
    int api = DomainSubjects.API.length;
    boolean isRead =
        DomainSubjects.begins(DomainSubjects.API, subject, 0, subject.length)
            && DomainSubjects.isRead(subject, api, subject.length);
    if (isRead || DomainSubjects.isOfBucket(subject, 0, subject.length)) {
      Announced interest =
          new Announced(
              account,
              prefix + new String(subject, UTF_8).substring(isRead ? api : 0),
              queue == null ? null : new String(queue, UTF_8));
      if (weight > 0 ? announced.add(interest) : announced.remove(interest)) {
        tell(interest, weight);
      }
    }
  }

  /** Ends all interest that it has announced. */
  synchronized void withdraw() {
    announced.forEach(interest -> tell(interest, 0));
    announced.clear();
  }

  private void tell(Announced interest, int weight) {
    String queue = interest.queue();
    peer.changed(
        interest.account(),
        interest.subject().getBytes(UTF_8),
        queue == null ? null : queue.getBytes(UTF_8),
        weight);
  }

  /** Takes the domain out of the subject, in the message's own buffer. */
  void translate(Message message) {
    byte[] buffer = message.buffer();
    int end = message.subjectOffset() + message.subjectLength();
    if (!DomainSubjects.begins(prefixBytes, buffer, message.subjectOffset(), end)) {
      return;
    }
    int rest = message.subjectOffset() + prefixBytes.length;
    if (DomainSubjects.isOfBucket(buffer, rest, end)) {
      message.subject(rest, end - rest);
    } else if (DomainSubjects.isRead(buffer, rest, end)) {
      int start = rest - DomainSubjects.API.length;
      System.arraycopy(DomainSubjects.API, 0, buffer, start, DomainSubjects.API.length);
      message.subject(start, end - start);
    }
  }
}
