package io.natrium.jetstream.consumer;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.consumer.protocol.Outlet;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.AccountHash;

/**
 * What consumers of a shard send to the clients of one account. The account may come later than its
 * streams. Owned by the shard's thread.
 */
final class AccountOutlet implements Outlet {

  private final Shard shard;
  private final String account;
  private final String domain;
  private final AccountStreams streams;
  private Outbox outbox;
  private Advisories advisories;

  AccountOutlet(Shard shard, String account, String domain, AccountStreams streams) {
    this.shard = shard;
    this.account = account;
    this.domain = domain;
    this.streams = streams;
  }

  String account() {
    return account;
  }

  /** The domain and the account as long subjects of acknowledgements have them, each with a dot. */
  String origin() {
    return (domain.isEmpty() ? "_" : domain) + '.' + AccountHash.of(account) + '.';
  }

  /** What the shard has for the account. */
  Outbox outbox() {
    if (outbox == null) {
      outbox = shard.outbox(account);
    }
    return outbox;
  }

  /** Tells events in the account. */
  Advisories advisories() {
    if (advisories == null) {
      advisories = new Advisories(outbox().client(), domain);
    }
    return advisories;
  }

  @Override
  public boolean send(byte[] to, Message message, byte[] reply, int replyLength) {
    return outbox().send(to, message, reply, replyLength);
  }

  @Override
  public boolean publish(String stream, Message message) {
    return streams.publish(stream, message);
  }

  @Override
  public void answerNoResponders(Message request) {
    outbox().answerNoResponders(request);
  }

  @Override
  public boolean hasRoomToSend(long bytes) {
    return shard.hasRoomToSend(bytes);
  }

  @Override
  public boolean isCongested(byte[] subject) {
    return outbox().isCongested(subject);
  }

  @Override
  public boolean hasInterest(byte[] subject) {
    return outbox().hasInterest(subject);
  }

  @Override
  public boolean hasInterest(String other, byte[] subject) {
    return outbox().hasInterest(other, subject);
  }

  @Override
  public boolean hasSubscriber(byte[] subject, byte[] queue) {
    return outbox().hasSubscriber(subject, queue);
  }
}
