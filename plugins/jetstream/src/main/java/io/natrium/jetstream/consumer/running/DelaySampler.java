package io.natrium.jetstream.consumer.running;

import io.natrium.jetstream.consumer.delay.DelayGauge;
import io.natrium.jetstream.consumer.delay.LagHistory;
import io.natrium.jetstream.consumer.info.Delay;
import io.natrium.jetstream.consumer.info.Delay.Risk;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.work.WorkMeter;
import java.util.concurrent.TimeUnit;

/**
 * Samples the delays of a stream's consumers in slices, and warns of losses. It stops when no
 * consumer runs. Owner: the shard.
 */
public final class DelaySampler extends ConsumerSchedule.Entry {

  private static final long WARNING_PAUSE = TimeUnit.MINUTES.toNanos(10);

  private final StreamConsumers consumers;
  private final ConsumerHost host;

  /** The last consumer of the last slice; empty between two passes. */
  private String after = "";

  private Risk warnedOf = Risk.SAFE;
  private long warnedAt;

  public DelaySampler(StreamConsumers consumers) {
    this.consumers = consumers;
    host = consumers.host();
  }

  /** Schedules the next pass, at the same time for all streams, so that a shard wakes once. */
  public void schedule(long now) {
    host.schedule().runBy(this, now - now % LagHistory.INTERVAL + LagHistory.INTERVAL);
  }

  @Override
  void run(long now) {
    long spent = 0;
    for (ScheduledConsumer each : consumers.after(after)) {
      long before = host.messages().searchSteps();
      if (each.lifecycle() == ConsumerLifecycle.OPEN && !each.config().direct()) {
        warn(each, each.delay().sample(now), now);
      }
      spent += DelayGauge.STEPS + host.messages().searchSteps() - before;
      if (spent >= ReadQueue.SLICE_STEPS) {
        after = each.name();
        host.schedule().spend(WorkMeter.ROUND);
        host.schedule().wake(this);
        return;
      }
    }
    host.schedule().spend(spent);
    after = "";
    if (host.count() > 0) {
      schedule(now);
    }
  }

  @Override
  String account() {
    return host.messages().readers().account();
  }

  private void warn(ScheduledConsumer consumer, Risk risk, long now) {
    if (risk != Risk.SAFE && (risk.compareTo(warnedOf) > 0 || now - warnedAt >= WARNING_PAUSE)) {
      Delay delay = consumer.delay().read(now);
      if (delay.risk() == Risk.SAFE) {
        return; // the search has gone on, and found a later message
      }
      warnedOf = delay.risk();
      warnedAt = now;
      host.context().events().nearLimits(consumer.name(), delay);
    }
  }
}
