package io.natrium.jetstream.replica;

import io.natrium.jetstream.ingest.PackedMessage;
import io.natrium.jetstream.shard.Junction;
import io.natrium.jetstream.shard.Parking;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Packed;
import io.natrium.shared.raft.Group;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a leader that hands over subscribed, and passes its requests on to the {@link
 * RelayReceiver} of its successor. Nothing is sent twice. Owner: the shard.
 */
@NullMarked
final class RelaySender {

  /** What follows the number of a frame. The order is part of the wire format. */
  enum Frame {
    /** Has the open batches. */
    BEGIN,
    /** Has a kind and a message. */
    REQUEST,
    /** Says whether the subscriptions have overlapped for the whole time. */
    END
  }

  /** The overlap has several steps of so many ns, so that a pause of the process ends only one. */
  static final long STEP = 100_000_000;

  private static final int STEPS = 4;

  private enum State {
    IDLE,
    /** The successor is not chosen yet. */
    HOLDING,
    /** The successor is being elected, or the other servers are learning of its subscriptions. */
    FORWARDING,
    /** It has unsubscribed, and forwards what is left in the stream's queue. */
    DRAINING,
    /** The successor gets publishes and acks itself. Late gets are still forwarded. */
    ENDED;

    boolean mayBecome(State next) {
      return next == IDLE || next.ordinal() == ordinal() + 1;
    }
  }

  private record Held(Junction.Kind kind, Message message) {}

  private final Shard shard;
  private final Stream stream;
  private final Group group;
  private final Junction junction;
  private final Runnable unsubscribe;
  private final Consumer<Message> turnAway;
  private final long maxBytes;
  private List<Held> held = List.of();
  private State state = State.IDLE;
  private String successor = "";
  private long frames;
  private long bytes;

  /** Counts the changes of state, which make timers obsolete. */
  private long changes;

  /**
   * Makes an idle sender.
   *
   * @param maxBytes what a route takes at once
   * @param unsubscribe runs when {@link #isSubscribed} has become false
   * @param turnAway tells a sender to try again
   */
  RelaySender(
      Shard shard,
      Stream stream,
      Group group,
      long maxBytes,
      Runnable unsubscribe,
      Consumer<Message> turnAway) {
    this.shard = shard;
    this.stream = stream;
    this.group = group;
    this.maxBytes = maxBytes;
    this.unsubscribe = unsubscribe;
    this.turnAway = turnAway;
    junction = shard.queues().junction(stream.number());
  }

  boolean isSubscribed() {
    return state == State.HOLDING || state == State.FORWARDING;
  }

  boolean isBusy() {
    return isSubscribed() || state == State.DRAINING;
  }

  private void become(State next) {
    if (!state.mayBecome(next)) {
      throw new IllegalStateException("A relay that is " + state + " cannot become " + next);
    }
    boolean wasSubscribed = isSubscribed();
    state = next;
    changes++;
    if (wasSubscribed && !isSubscribed()) {
      unsubscribe.run();
    }
  }

  private Runnable unlessChanged(Runnable task) {
    long known = changes;
    return () -> {
      if (changes == known) {
        task.run();
      }
    };
  }

  /** Begins to hold requests. */
  void hold() {
    held = new ArrayList<>();
    become(State.HOLDING);
  }

  /** Takes a request that this replica does not serve; false if there is no relay. */
  boolean take(Junction.Kind kind, Message request) {
    switch (state) {
      case HOLDING -> keep(kind, request);
      case FORWARDING, DRAINING -> forward(kind, request);
      case ENDED -> {
        if (kind == Junction.Kind.GET) {
          forward(kind, request);
        }
      }
      case IDLE -> {}
    }
    return state != State.IDLE;
  }

  /** Without the lease another leader may have got the same request, so it gets no answer here. */
  private void keep(Junction.Kind kind, Message request) {
    long size = Parking.size(request);
    if (group.hasLease() && bytes + size <= maxBytes && junction.reserve(size)) {
      bytes += size;
      held.add(new Held(kind, request.copy()));
    } else if (group.hasLease() || kind == Junction.Kind.GET) {
      turnAway.accept(request);
    }
  }

  private List<Held> takeHeld() {
    List<Held> all = held;
    held = List.of();
    all.forEach(each -> junction.release(Parking.size(each.message())));
    bytes = 0;
    return all;
  }

  /** Sends what it holds, ahead of the request to begin an election. */
  void handOver(String peer) {
    if (state == State.HOLDING) {
      become(State.FORWARDING);
      successor = peer;
      frames = 0;
      send(Frame.BEGIN, to -> stream.ingest().handOverBatches(to, maxBytes));
      takeHeld().forEach(each -> forward(each.kind(), each.message()));
    }
  }

  private void forward(Junction.Kind kind, Message request) {
    send(
        Frame.REQUEST,
        to -> {
          to.put(kind.ordinal());
          PackedMessage.write(request, to);
        });
  }

  private void send(Frame frame, Consumer<Packed> content) {
    Packed to = new Packed();
    to.put(frames++);
    to.put(frame.ordinal());
    content.accept(to);
    bytes += to.position();
    group.succession().relay(successor, to.toArray());
  }

  /** The election has ended or is overdue. */
  void elected() {
    if (state == State.FORWARDING) {
      bytes = 0;
      overlap(STEPS);
    }
  }

  /**
   * Relayed bytes have no flow control, so a flood ends the overlap early. Publishes that wait for
   * an archive prolong it until their next attempt.
   */
  private void overlap(int stepsLeft) {
    int lastStep = shard.parking().hasStalled(stream) ? -STEPS : 0;
    if (stepsLeft > lastStep && bytes <= maxBytes && group.succession().isTakenOverBy(successor)) {
      group.succession().after(STEP, unlessChanged(() -> overlap(stepsLeft - 1)));
    } else {
      become(State.DRAINING);
      shard.follow(stream, unlessChanged(() -> end(stepsLeft <= 0)));
      group.succession().after(group.succession().timeout() + STEP, unlessChanged(this::cancel));
    }
  }

  private void end(boolean isComplete) {
    send(Frame.END, to -> to.putFlag(isComplete));
    become(State.ENDED);
    group.succession().after(group.succession().timeout(), unlessChanged(this::cancel));
  }

  /** The replica has stopped leading. Unless it has handed over, the transfer has failed. */
  void deposed() {
    if (state == State.HOLDING) {
      cancel();
    }
  }

  /** The replica is being deleted. What is left in its queue is the successor's to answer. */
  void deleting() {
    deposed();
    if (state == State.FORWARDING) {
      become(State.DRAINING);
    }
    if (state == State.DRAINING) {
      end(false);
    }
  }

  /** Ends the relay at once. */
  void cancel() {
    if (state == State.FORWARDING || state == State.DRAINING) {
      send(Frame.END, to -> to.putFlag(false));
    }
    become(State.IDLE);
    takeHeld().forEach(each -> turnAway.accept(each.message()));
  }
}
