package io.natrium.jetstream.shard;

import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.stream.Replica;
import io.natrium.jetstream.stream.Stream;
import io.natrium.spi.session.Message;

/** Passes the publishes of the inbox to one stream. Owner: the shard. */
final class Intake implements Receiver, Parking.Target {

  private final Shard shard;
  private final Stream stream;

  /** For a stream without a group. */
  private final Answers answers;

  Intake(Shard shard, Stream stream, Answers answers) {
    this.shard = shard;
    this.stream = stream;
    this.answers = answers;
  }

  @Override
  public void receive(Message publish, long now) {
    if (!shard.parking().receive(stream, this, publish, now)) {
      shard.hold();
    }
  }

  @Override
  public boolean offer(Message publish, long now) {
    Replica replica = stream.replica();
    return replica == null ? stream.publish(publish, now, answers) : replica.publish(publish, now);
  }

  @Override
  public boolean isLoading() {
    return stream.copying().isLoading();
  }

  @Override
  public void refuse(Message publish) {
    if (publish.replyLength() > 0) {
      stream.refuse(publish);
    }
  }

  @Override
  public String stream() {
    return stream.config().name();
  }
}
