package io.natrium.jetstream.consumer;

import io.natrium.jetstream.consumer.AccountConsumers.Survey;
import io.natrium.jetstream.consumer.delay.DelayGauge;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.info.Delay;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StoredMessages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Looks at all consumers of a stream in slices, and keeps the worst. Owner: the shard. */
@NullMarked
final class DelaySurvey {

  private record Found(ScheduledConsumer consumer, Delay delay) {}

  private static final Comparator<Found> WORST_FIRST =
      Comparator.comparing(
          Found::delay,
          Comparator.comparingInt(Delay::severity)
              .thenComparingDouble(delay -> (double) delay.age() / delay.max())
              .reversed());

  private final int shown;
  private final List<Found> worst = new ArrayList<>();
  private final Set<String> deadLetterStreams = new TreeSet<>();
  private String after = "";
  private int troubled;
  private int severity;
  private int late;
  private int atRisk;
  private int losing;

  DelaySurvey(int shown) {
    this.shown = shown;
  }

  /** Does a slice. */
  Lookup advance(StreamConsumers consumers, Waiter waiter, long now) {
    StoredMessages messages = consumers.host().messages();
    long limit = messages.searchSteps() + ReadQueue.SLICE_STEPS;
    for (ScheduledConsumer each : consumers.after(after)) {
      if (messages.searchSteps() >= limit) {
        return messages.defer(waiter);
      }
      limit -= DelayGauge.STEPS;
      after = each.name();
      if (!each.config().direct()) {
        add(each, each.delay().read(now));
      }
    }
    return Lookup.FOUND;
  }

  /** Looks at a follower's consumers, whose searches get no second slice to become exact. */
  Survey ofFollower(StreamConsumers consumers, long now) {
    for (ScheduledConsumer each : consumers.after(after)) {
      Delay delay = each.delay().read(now);
      if (!delay.isApproximate() || each.config().filters().isEmpty()) {
        add(each, delay);
      }
    }
    return result(now);
  }

  private void add(ScheduledConsumer each, Delay delay) {
    if (!each.config().deadLetterStream().isEmpty()) {
      deadLetterStreams.add(each.config().deadLetterStream());
    }
    if (delay.severity() == 0 && !each.order().isLacking()) {
      return;
    }
    troubled++;
    severity = Math.max(severity, Math.max(1, delay.severity()));
    late += delay.verdict().isLate() ? 1 : 0;
    atRisk += delay.risk() == Delay.Risk.SAFE ? 0 : 1;
    losing += delay.risk() == Delay.Risk.LOSING ? 1 : 0;
    Found found = new Found(each, delay);
    int at = worst.size();
    while (at > 0 && WORST_FIRST.compare(found, worst.get(at - 1)) < 0) {
      at--;
    }
    worst.add(at, found);
    if (worst.size() > shown) {
      worst.remove(shown);
    }
  }

  Survey result(long now) {
    List<ConsumerInfo> infos =
        worst.stream()
            .map(Found::consumer)
            .filter(each -> !each.lifecycle().hasEnded())
            .map(each -> each.quickInfo(false, now))
            .toList();
    return new Survey(
        troubled, severity, late, atRisk, losing, infos, List.copyOf(deadLetterStreams));
  }
}
