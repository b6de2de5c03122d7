package io.natrium.shared.raft;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@link StateMachine} as the state of a group. A record is a snapshot if its sequence is 0, else
 * a command. The journal recovers before the machine is there, so records wait for it. Owner: the
 * shard.
 */
final class MachineState implements ReplicatedState {

  private static final long SNAPSHOT = 0;

  private record Waiting(long index, byte[] content) {}

  private final List<Waiting> waiting = new ArrayList<>();
  private StateMachine machine;
  private boolean isInstalled;

  /** How many commands the last checkpoint has, because the machine was not there to apply them. */
  private long checkpointedCommands;

  /** The body of an entry with a command. */
  static Body body(byte[] command) {
    Records records = new Records();
    records.add(record(1, command));
    return records.take();
  }

  private static Record record(long index, byte[] content) {
    Record record = new Record().set(RecordType.GROUP_DATA, ReplicatedLog.META, index, 0);
    record.message().wrap(content).payload(0, content.length);
    return record;
  }

  void attach(StateMachine given, RecordLog journal) {
    if (machine == null) {
      machine = given;
      waiting.forEach(each -> take(each.index(), each.content()));
      waiting.clear();
      machine.recovered();
      if (checkpointedCommands > 0) {
        // If every checkpoint came this early in a start, the commands would pile up forever.
        journal.whenCheckpointed(() -> {});
      }
    }
  }

  private Object take(long index, byte[] content) {
    if (machine == null) {
      waiting.add(new Waiting(index, content));
    } else if (index == SNAPSHOT) {
      machine.restore(content);
    } else {
      return machine.apply(index, content);
    }
    return null;
  }

  void checkpoint(RecordLog journal) {
    checkpointedCommands = waiting.stream().filter(each -> each.index() != SNAPSHOT).count();
    waiting.forEach(each -> journal.add(record(each.index(), each.content())));
    if (machine != null) {
      journal.add(record(SNAPSHOT, machine.snapshot()));
    }
  }

  /** Takes a record of a checkpoint. */
  void restore(Record record) {
    checkpointedCommands += record.sequence() == SNAPSHOT ? 0 : 1;
    take(record.sequence(), record.message().payload());
  }

  @Override
  public Object apply(long index, Record record, long position) {
    return take(index, record.message().payload());
  }

  @Override
  public byte[] wish() {
    return new byte[0];
  }

  @Override
  public PieceSource serve(byte[] wish, int full) {
    return (piece, whenLoaded) -> {
      piece.add(record(SNAPSHOT, machine.snapshot()));
      return PieceSource.Outcome.FILLED;
    };
  }

  @Override
  public void install(Record record, long position) {
    restore(record);
    isInstalled = true;
  }

  @Override
  public boolean installed() {
    boolean isComplete = isInstalled;
    isInstalled = false;
    return isComplete;
  }

  @Override
  public boolean mayPromote(String peer) {
    return machine != null && machine.mayPromote(peer);
  }
}
