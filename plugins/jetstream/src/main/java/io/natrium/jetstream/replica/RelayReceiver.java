package io.natrium.jetstream.replica;

import io.natrium.jetstream.ingest.PackedMessage;
import io.natrium.jetstream.shard.Junction;
import io.natrium.jetstream.shard.Parking;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Packed;
import io.natrium.shared.raft.Succession;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the requests of a {@link RelaySender} to the stream's {@link Junction}. They count only in
 * the very next term, since a leader in between could have served them too. Owner: the shard.
 */
@NullMarked
final class RelayReceiver {

  private static final Logger LOG = LoggerFactory.getLogger(RelayReceiver.class);

  private static final RelaySender.Frame[] FRAMES = RelaySender.Frame.values();
  private static final Junction.Kind[] KINDS = Junction.Kind.values();

  /** The ns that a relay may take beyond an election timeout. */
  private static final long PATIENCE = 10 * RelaySender.STEP;

  /** So often, a millisecond apart, one relay may wait for the inboxes of its requests. */
  private static final int MAX_INBOX_WAITS = 200;

  private static final long INBOX_WAIT = 1_000_000;

  private enum State {
    IDLE,
    /** This replica is about to be elected, and keeps the requests. */
    WAITING,
    /** It leads, and the former leader is still subscribed. */
    MERGING,
    /** Only late gets and direct copies can still come. */
    ENDED;

    boolean mayBecome(State next) {
      return next == IDLE || next.ordinal() == ordinal() + 1;
    }
  }

  private record Held(Junction.Kind kind, Message message) {}

  private final Shard shard;
  private final Stream stream;
  private final Succession succession;
  private final Junction junction;
  private State state = State.IDLE;
  private List<Held> held = List.of();
  private Packed batches = new Packed();
  private List<String> subjects = List.of();
  private int term;
  private long nextFrame;

  /** A frame that waits for its inbox, and those behind it. */
  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>(0);

  private int inboxWaits;

  RelayReceiver(Shard shard, Stream stream, Succession succession) {
    this.shard = shard;
    this.stream = stream;
    this.succession = succession;
    junction = shard.queues().junction(stream.number());
  }

  boolean isMerging() {
    return state == State.MERGING;
  }

  /** Each state but the idle one ends by itself. */
  private void become(State next) {
    if (!state.mayBecome(next)) {
      throw new IllegalStateException("A relay that is " + state + " cannot become " + next);
    }
    state = next;
    int known = term;
    if (next != State.IDLE) {
      succession.after(
          succession.timeout() + PATIENCE,
          () -> {
            if (term == known && state == next) {
              expire();
            }
          });
    }
  }

  private void expire() {
    if (state == State.ENDED) {
      reset();
    } else {
      breakOff("the transfer has not ended in time");
    }
  }

  /** Takes a frame from the leader of a term. */
  void take(int ofTerm, byte[] body) {
    if (state == State.MERGING && ofTerm == term && !deferred.isEmpty()) {
      defer(ofTerm, body);
      return;
    }
    Packed from = new Packed(body, 0, body.length);
    long number = from.get();
    RelaySender.Frame frame = FRAMES[from.getCount(FRAMES.length - 1)];
    if (frame == RelaySender.Frame.REQUEST
        && state == State.MERGING
        && ofTerm == term
        && inboxWaits < MAX_INBOX_WAITS
        && lacksInbox(body)) {
      inboxWaits++;
      defer(ofTerm, body);
      succession.after(INBOX_WAIT, this::resume);
    } else if (frame == RelaySender.Frame.BEGIN) {
      begin(ofTerm, from);
    } else if (state != State.IDLE && ofTerm == term && number >= nextFrame) {
      if (number > nextFrame) {
        breakOff("a message between the servers was lost");
      }
      nextFrame = number + 1;
      if (frame == RelaySender.Frame.REQUEST) {
        request(KINDS[from.getCount(KINDS.length - 1)], PackedMessage.read(from));
      } else if (state == State.MERGING) {
        // The former leader has subscribed to a new subject later than this one.
        end(from.getFlag() && subjects.equals(stream.config().subjects()));
      } else {
        breakOff("the election has taken too long");
      }
    }
  }

  /**
   * The relay and the interest in a new inbox take different connections. A request that has
   * overtaken that interest would be answered to nobody.
   */
  private boolean lacksInbox(byte[] body) {
    Packed from = new Packed(body, 0, body.length);
    from.get(); // the number
    from.get(); // the frame
    from.get(); // the kind
    Message request = PackedMessage.read(from);
    int reply = request.replyOffset();
    return request.replyLength() > 0
        && stream.outbox() != null
        && !stream
            .outbox()
            .hasInterest(
                Arrays.copyOfRange(request.buffer(), reply, reply + request.replyLength()));
  }

  private void defer(int ofTerm, byte[] body) {
    deferred.add(() -> take(ofTerm, body));
  }

  private void resume() {
    List<Runnable> frames = List.copyOf(deferred);
    deferred.clear();
    frames.forEach(Runnable::run);
  }

  private void begin(int ofTerm, Packed openBatches) {
    if (ofTerm != term && succession.isCurrent(ofTerm)) {
      reset();
      term = ofTerm;
      nextFrame = 1;
      inboxWaits = 0;
      batches = openBatches;
      held = new ArrayList<>();
      become(State.WAITING);
    }
  }

  private void request(Junction.Kind kind, Message message) {
    if (state == State.WAITING) {
      if (junction.reserve(Parking.size(message))) {
        held.add(new Held(kind, message));
      } else if (kind == Junction.Kind.PUBLISH) {
        stream.ingest().refuse(message);
      }
    } else if (state != State.IDLE) {
      if (kind == Junction.Kind.GET) {
        junction.pass(kind, message);
      } else {
        junction.passOnce(kind, message);
      }
      junction.flush();
    }
  }

  /**
   * This replica leads. Runs what subscribes, and puts the relayed requests ahead of all others.
   */
  void lead(Runnable subscribe) {
    if (state != State.WAITING || !succession.follows(term)) {
      breakOff("another election has come between");
      subscribe.run();
      return;
    }
    long earlyEnd = succession.now() + RelaySender.STEP;
    junction.merge(() -> succession.now() < earlyEnd);
    become(State.MERGING);
    subjects = stream.config().subjects();
    subscribe.run();
    stream.ingest().takeOverBatches(batches, shard.now());
    takeHeld().forEach(each -> junction.pass(each.kind(), each.message()));
    junction.flush();
  }

  private List<Held> takeHeld() {
    List<Held> all = held;
    held = List.of();
    batches = new Packed();
    all.forEach(each -> junction.release(Parking.size(each.message())));
    return all;
  }

  private void end(boolean isComplete) {
    if (!junction.endMerge(isComplete)) {
      warn("too many were waiting");
    }
    junction.flush();
    become(State.ENDED);
  }

  /** Goes on without the rest of a relay, if there is one. */
  void breakOff(String why) {
    if (state == State.MERGING) {
      warn(why);
      end(false);
    } else if (state == State.WAITING) {
      warn(why);
      reset();
    }
  }

  /** The replica is being deleted. Late copies must still get no second answer. */
  void deleting() {
    if (state == State.MERGING) {
      end(false);
    } else if (state == State.WAITING) {
      reset();
    }
  }

  private void warn(String why) {
    LOG.warn(
        "Stream '{} > {}' may have missed requests to its former leader: {}",
        stream.account(),
        stream.name(),
        why);
  }

  /** Frees all that it holds. */
  void reset() {
    if (state != State.IDLE) {
      deferred.clear();
      takeHeld();
      junction.open();
      if (junction.takeDoubt()) {
        warn("equal publishes without a reply subject or a Nats-Msg-Id cannot be told apart");
      }
      junction.flush();
      become(State.IDLE);
    }
  }
}
