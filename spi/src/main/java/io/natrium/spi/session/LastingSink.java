package io.natrium.spi.session;

import io.natrium.spi.Stable;
import java.util.Objects;

/**
 * Marks a sink whose subscription outlasts its plugin during a {@link Pause}. Pass it to {@link
 * InternalClient#subscribe(String, String, MessageSink)}. A subscription with an executor cannot
 * last, because its queue would be lost. Since SPI 1.3.
 */
@Stable
public record LastingSink(MessageSink sink) implements MessageSink {
  public LastingSink {
    Objects.requireNonNull(sink, "sink");
  }

  @Override
  public void onMessage(Message message) {
    sink.onMessage(message);
  }

  @Override
  public boolean onBatchEnd() {
    return sink.onBatchEnd();
  }

  @Override
  public boolean awaitRoom(Runnable resume) {
    return sink.awaitRoom(resume);
  }

  @Override
  public String stream() {
    return sink.stream();
  }

  @Override
  public boolean isObserver() {
    return sink.isObserver();
  }
}
