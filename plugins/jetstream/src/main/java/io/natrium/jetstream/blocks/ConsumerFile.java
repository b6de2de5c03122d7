package io.natrium.jetstream.blocks;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot.Mark;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot.Pending;
import io.natrium.shared.log.Packed;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a consumer, {@code obs/NAME/o.dat}. Its numbers are packed. Those of single messages
 * count from the floor, and their times are seconds before a base.
 */
final class ConsumerFile {

  private static final int MAGIC = 22;
  private static final int VERSION = 2;
  private static final long SECOND = 1_000_000_000;

  private ConsumerFile() {}

  /** Reads a state. The file of a consumer that has delivered nothing may be empty. */
  static ConsumerSnapshot read(ConsumerConfig config, byte[] content) throws IOException {
    Packed in = new Packed(content, 0, content.length);
    if (in.hasMore() && (in.get() != MAGIC || in.get() != VERSION)) {
      throw damaged(config);
    }
    Mark floor = new Mark(in.get(), in.get());
    Mark delivered = new Mark(in.get(), in.get());
    SortedMap<Long, Pending> pending = new TreeMap<>();
    long count = in.get();
    long base = count > 0 ? in.getSigned() : 0;
    for (; count > 0 && in.hasMore(); count--) {
      pending.put(
          floor.sequence() + in.get(),
          new Pending(floor.number() + in.get(), (base - in.getSigned()) * SECOND));
    }
    if (content.length > 0 && !in.hasMore()) {
      throw damaged(config); // cut short: the number of redelivered messages is always there
    }
    SortedMap<Long, Long> redelivered = new TreeMap<>();
    for (count = in.get(); count > 0 && in.hasMore(); count--) {
      redelivered.put(floor.sequence() + in.get(), in.get());
    }
    return new ConsumerSnapshot(config, delivered, floor, pending, redelivered);
  }

  private static IOException damaged(ConsumerConfig config) {
    return new IOException("the state of consumer " + config.name() + " is damaged");
  }

  static byte[] write(ConsumerSnapshot consumer) {
    Packed out = new Packed();
    out.put(MAGIC);
    out.put(VERSION);
    Mark floor = consumer.floor();
    for (Mark mark : List.of(floor, consumer.delivered())) {
      out.put(mark.number());
      out.put(mark.sequence());
    }
    out.put(consumer.pending().size());
    if (!consumer.pending().isEmpty()) {
      out.putSigned(0); // the base
    }
    for (Map.Entry<Long, Pending> each : consumer.pending().entrySet()) {
      out.put(each.getKey() - floor.sequence());
      out.put(each.getValue().number() - floor.number());
      out.putSigned(-each.getValue().time() / SECOND);
    }
    out.put(consumer.redelivered().size());
    for (Map.Entry<Long, Long> each : consumer.redelivered().entrySet()) {
      out.put(each.getKey() - floor.sequence());
      out.put(each.getValue());
    }
    return out.toArray();
  }
}
