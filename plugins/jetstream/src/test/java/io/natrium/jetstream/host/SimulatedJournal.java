package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.ShadowStream;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A journal on the heap that behaves as one on a disk: it stores batches after a delay, writes
 * checkpoints, moves messages, fills up, loses what is in flight at a crash, and takes damage.
 */
final class SimulatedJournal implements RecordLog {

  private static final class Stored {
    final Record head;
    final Message content;
    boolean isDamaged;
    boolean isCached;

    Stored(Record record) {
      head = new Record().set(record.type(), record.stream(), record.sequence(), record.time());
      content = record.message().copy();
    }

    Record into(Record record) {
      record
          .message()
          .wrap(content.buffer())
          .subject(content.subjectOffset(), content.subjectLength())
          .headers(content.headerOffset(), content.headerLength())
          .payload(content.payloadOffset(), content.payloadLength());
      return record.set(head.type(), head.stream(), head.sequence(), head.time());
    }
  }

  /** The longest time that a batch takes. */
  long slowness = 4 * SimulatedWorld.MILLISECOND;

  boolean isFull;

  /** Whether the batch in flight stays there. */
  boolean isHanging;

  boolean isLowOnSpace;
  boolean isUnreadable;

  /** What each read throws, null for nothing. */
  Error readError;

  int reads;

  /** Reads of messages that were not loaded, which would block a real shard. */
  int blockingReads;

  /** The longest time that a load takes; 0 if all messages are cached. */
  long loadTime;

  /** Whether loads end only with {@link #endLoads}. */
  boolean holdsLoads;

  /** The sequences of the messages that were overwritten. */
  final List<Long> erased = new ArrayList<>();

  private final SimulatedWorld world;
  private final Record record = new Record();
  private final List<Stored> tail = new ArrayList<>();
  private final Map<Long, Stored> live = new LinkedHashMap<>();
  private final List<Runnable> heldLoads = new ArrayList<>();
  private boolean isRecovering;
  private List<Stored> checkpoint = List.of();
  private List<Stored> open = new ArrayList<>();
  private List<Stored> flight = List.of();
  private Consumer<Runnable> owner;
  private Applier applier;
  private long positions;

  SimulatedJournal(SimulatedWorld world) {
    this.world = world;
  }

  /** Opens the journal for a new process. A batch that was in flight may have been stored. */
  RecordLog open(Consumer<Runnable> newOwner) {
    owner = newOwner;
    isUnreadable = false; // a server starts only once it can read its store
    if (!isFull && world.random.nextBoolean()) {
      tail.addAll(flight);
    }
    flight = List.of();
    open.clear();
    live.clear();
    return this;
  }

  /** The number of messages that are not released. */
  int live() {
    return live.size() - idRuns().size();
  }

  private List<Stored> idRuns() {
    return live.values().stream()
        .filter(each -> ShadowStream.isShadow(each.head.stream()))
        .toList();
  }

  int idRunCount() {
    return idRuns().size();
  }

  void damageIdRun() {
    world.any(idRuns()).isDamaged = true;
  }

  /** Writes a checkpoint; returns the bytes of its states. */
  int checkpointNow() {
    writeCheckpoint();
    return checkpoint.stream()
        .filter(each -> each.head.type() != RecordType.MESSAGE)
        .mapToInt(each -> each.content.payloadLength())
        .sum();
  }

  /** Damages a few neighbouring records behind the checkpoint. */
  void damageTail() {
    int from = world.random.nextInt(tail.size() + 1);
    int to = Math.min(tail.size(), from + 1 + world.random.nextInt(4));
    tail.subList(from, to).forEach(each -> each.isDamaged = true);
  }

  /** Damages a message. */
  void damage(long sequence) {
    live.values().stream()
        .filter(each -> !ShadowStream.isShadow(each.head.stream()))
        .forEach(each -> each.isDamaged |= each.head.sequence() == sequence);
  }

  /** Replaces a text in all records by one of the same length. */
  void rewrite(String text, String replacement) {
    for (List<Stored> records : List.of(checkpoint, tail)) {
      for (Stored each : records) {
        byte[] bytes = each.content.buffer();
        String changed = new String(bytes, ISO_8859_1).replace(text, replacement);
        System.arraycopy(changed.getBytes(ISO_8859_1), 0, bytes, 0, bytes.length);
      }
    }
  }

  void scrub() {
    owner.accept(() -> applier.damaged(position -> live.get(position).isDamaged));
  }

  @Override
  public void recover(Applier receiver) {
    applier = receiver;
    isRecovering = true;
    replay(checkpoint, applier::restore);
    applier.restored(true);
    replay(tail, applier::apply);
    isRecovering = false;
  }

  private void replay(List<Stored> records, BiConsumer<Record, Long> to) {
    for (Stored each : records) {
      if (each.isDamaged) {
        applier.lost();
        continue;
      }
      if (each.head.type() == RecordType.MESSAGE) {
        live.put(++positions, each);
      }
      to.accept(each.into(record), positions);
    }
  }

  @Override
  public void add(Record added) {
    open.add(new Stored(added));
  }

  @Override
  public boolean isEmpty() {
    return open.isEmpty();
  }

  @Override
  public long waiting() {
    return (open.size() + flight.size()) * 100L;
  }

  @Override
  public boolean isLowOnSpace() {
    return isLowOnSpace;
  }

  @Override
  public void commit() {
    if (flight.isEmpty() && !open.isEmpty()) {
      flight = open;
      open = new ArrayList<>();
      Consumer<Runnable> process = owner;
      world.after(world.random.nextLong(slowness), () -> process.accept(this::land));
    }
  }

  private void land() {
    if (isHanging) {
      world.after(slowness, () -> owner.accept(this::land));
      return;
    }
    List<Stored> batch = flight;
    flight = List.of();
    if (isFull) {
      open.clear();
      applier.rejected(new IOException("the disk is full"), false);
      return;
    }
    tail.addAll(batch);
    replay(batch, applier::apply);
    applier.applied();
    if (world.random.nextInt(40) == 0) {
      compact();
      writeCheckpoint();
    }
  }

  private void compact() {
    for (long from : List.copyOf(live.keySet())) {
      Stored message = live.remove(from);
      live.put(++positions, message);
      applier.moved(message.head.stream(), message.head.sequence(), from, positions);
    }
  }

  private void writeCheckpoint() {
    List<Stored> waiting = open;
    open = new ArrayList<>();
    applier.checkpoint();
    checkpoint = open;
    checkpoint.addAll(live.values());
    open = waiting;
    tail.clear();
  }

  /** Empties the cache. */
  void evict() {
    live.values().forEach(each -> each.isCached = false);
  }

  /** Ends the loads that are held; returns how many there were. */
  int endLoads() {
    List<Runnable> ending = List.copyOf(heldLoads);
    heldLoads.clear();
    ending.forEach(Runnable::run);
    return ending.size();
  }

  @Override
  public boolean isCached(long position) {
    return loadTime == 0 && !holdsLoads || live.get(position).isCached;
  }

  @Override
  public boolean load(long position, Runnable whenLoaded) {
    assertTrue(live.containsKey(position), "a released message is loaded");
    Stored message = live.get(position);
    if (loadTime > 0 && world.random.nextInt(20) == 0) {
      message.isCached = false;
    }
    if (isCached(position)) {
      return true;
    }
    Consumer<Runnable> process = owner;
    Runnable end =
        () -> {
          message.isCached = true;
          process.accept(whenLoaded);
        };
    if (holdsLoads) {
      heldLoads.add(end);
    } else {
      world.after(world.random.nextLong(loadTime), end);
    }
    return false;
  }

  @Override
  public void read(long position, Record into) throws IOException {
    assertTrue(live.containsKey(position), "a released message is read");
    reads++;
    blockingReads += isRecovering || isCached(position) ? 0 : 1;
    if (readError != null) {
      throw readError;
    }
    if (isUnreadable) {
      throw new IOException("Input/output error");
    }
    if (live.get(position).isDamaged) {
      throw new CorruptRecordException("the message is damaged");
    }
    live.get(position).into(into);
  }

  @Override
  public void release(long position) {
    assertTrue(live.remove(position) != null, "a message is released twice");
  }

  @Override
  public void erase(long position) {
    erased.add(live.get(position).head.sequence());
    release(position);
  }

  @Override
  public void close() {
    // a simulated server only ever crashes
  }
}
