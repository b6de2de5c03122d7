package io.natrium.kernel.session;

import io.natrium.kernel.interest.MeteredSink;
import io.natrium.kernel.outbound.Backlog;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.ArrayList;
import java.util.List;

/**
 * A sink that runs on the threads of publishers, and the publishers that wait for it while it is
 * behind. The sink gets one request for room at a time. Thread: any.
 */
final class InlineSink implements MeteredSink, Backlog {

  private final MessageSink sink;
  private final MeteredSink metered;
  private final List<Runnable> publishers = new ArrayList<>(0);
  private boolean asked;

  InlineSink(MessageSink sink) {
    this.sink = sink;
    this.metered = sink instanceof MeteredSink guarded ? guarded : null;
  }

  @Override
  public long enter() {
    return metered == null ? 0 : metered.enter();
  }

  @Override
  public void pass(Message message) {
    if (metered == null) {
      sink.onMessage(message);
    } else {
      metered.pass(message);
    }
  }

  @Override
  public void leave(long entered) {
    if (metered != null) {
      metered.leave(entered);
    }
  }

  @Override
  public boolean onBatchEnd() {
    return sink.onBatchEnd();
  }

  @Override
  public String stream() {
    return sink.stream();
  }

  @Override
  public boolean isObserver() {
    return sink.isObserver();
  }

  @Override
  public boolean await(Runnable resume) {
    synchronized (publishers) {
      publishers.add(resume);
      if (asked) {
        return true;
      }
      asked = true;
    }
    if (sink.awaitRoom(this::resume)) {
      return true;
    }
    forget(resume);
    resume();
    return false;
  }

  private void resume() {
    List<Runnable> resumed;
    synchronized (publishers) {
      asked = false;
      resumed = List.copyOf(publishers);
      publishers.clear();
    }
    resumed.forEach(Runnable::run);
  }

  @Override
  public void forget(Runnable resume) {
    synchronized (publishers) {
      publishers.remove(resume);
    }
  }

  @Override
  public boolean stalled() {
    return true;
  }
}
