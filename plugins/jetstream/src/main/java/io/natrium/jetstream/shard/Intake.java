package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.ingest.PublishOrder;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.ingest.Stall;
import io.natrium.jetstream.stream.Replica;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.StoreError;
import io.natrium.spi.session.Message;

/** Passes the publishes of the inbox to one stream. Owner: the shard. */
final class Intake implements Receiver, Parking.Target {

  static final ApiError INTERNAL_ERROR =
      ErrorCode.STREAM_FAILED.with("internal error, see the log of the server");

  private final StreamQueues queues;
  private final Stream stream;

  /** For a stream without a group. */
  private final Answers answers;

  /** The {@link #arrival} of the publish that is offered next. */
  private long arrival;

  Intake(StreamQueues queues, Stream stream, Answers answers) {
    this.queues = queues;
    this.stream = stream;
    this.answers = answers;
  }

  @Override
  public void receive(Message publish, long now) {
    arrival = arrival();
    queues.offer(stream, this, publish, now);
  }

  @Override
  public long arrival() {
    return stream.changes().pendingRemovals().settled();
  }

  @Override
  public void resumeFrom(long parkedAt) {
    arrival = parkedAt;
  }

  @Override
  public boolean stores() {
    return true;
  }

  @Override
  public boolean offer(Message publish, long now) {
    Replica replica = stream.replica();
    long lastGiven = stream.lastGiven();
    stream.changes().pendingRemovals().arrivedAfter(arrival);
    try {
      return replica == null
          ? stream.publish(publish, now, answers)
          : replica.publish(publish, now);
    } catch (RuntimeException e) {
      if (stream.lastGiven() != lastGiven) { // the next record would release a PubAck for the gap
        throw new StoreError("store a message in " + stream.name(), e);
      }
      throw e;
    } finally {
      stream.changes().pendingRemovals().arrivedAfter(0);
    }
  }

  @Override
  public boolean isLoading() {
    return stream.copying().isLoading();
  }

  @Override
  public Stall takeStall() {
    return stream.copying().takeStall();
  }

  @Override
  public PublishOrder order(Message publish) {
    return stream.ingest().order(publish);
  }

  @Override
  public boolean isOnlyReceiver() {
    return stream.isLatest();
  }

  @Override
  public boolean redirect(Message publish) {
    Replica replica = stream.replica();
    boolean isDeposed =
        replica != null
            && !replica.decides()
            && !replica.takesPublishes()
            && !stream.lifecycle().isEnding();
    if (isDeposed) {
      stream.ingest().redirect(publish);
    }
    return isDeposed;
  }

  @Override
  public void refuse(Message publish) {
    stream.ingest().refuse(publish);
  }

  @Override
  public boolean answers(Message publish) {
    return stream.ingest().answers(publish);
  }

  @Override
  public boolean tellsRefusal(Message publish) {
    return answers(publish);
  }

  @Override
  public boolean hasStored(Message publish) {
    return stream.ingest().hasStored(publish);
  }

  @Override
  public void fail(Message publish, ApiError error) {
    stream.ingest().reject(publish, error, answers);
  }

  @Override
  public String stream() {
    return stream.config().name();
  }
}
