package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.shared.log.Record;
import java.io.IOException;
import java.util.function.Consumer;

/** For tests of streams that have neither consumers nor replicas. */
public class NoConsumers implements ShardConsumers {

  @Override
  public StreamListener add(HostedStream stream) {
    return StreamListener.NOBODY;
  }

  @Override
  public ConsumerReplica replicate(long stream) {
    throw new AssertionError("the test has no groups");
  }

  @Override
  public void configure(long stream, StreamConfig changed) {}

  @Override
  public void remove(long stream, boolean deleted) {}

  @Override
  public int count(long stream) {
    return 0;
  }

  @Override
  public void restore(Record record) {}

  @Override
  public void apply(Record record) {}

  @Override
  public String stopIfUnsupported(long stream, String reason) {
    return reason;
  }

  @Override
  public void recovered(long now) {}

  @Override
  public void checkpoint() {}

  @Override
  public void rejected(IOException cause) {}

  @Override
  public boolean run(long now) {
    return false;
  }

  @Override
  public void end(long now) {}

  @Override
  public long due() {
    return Long.MAX_VALUE;
  }

  @Override
  public void describe(long stream, Consumer<Record> states) {}

  @Override
  public StreamListener rehost(HostedStream stream) {
    return StreamListener.NOBODY;
  }

  @Override
  public String resume(long stream, String reason, long now) {
    return reason;
  }
}
