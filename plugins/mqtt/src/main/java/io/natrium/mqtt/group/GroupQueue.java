package io.natrium.mqtt.group;

import io.natrium.mqtt.group.GroupMember.Outcome;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.StoredPlace;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives each message that a group's consumer sends to this server to a member with room, and keeps
 * it until there is one. Thread: any. Nothing is published or flushed under its lock.
 */
final class GroupQueue implements MessageSink {
  private static final long MAX_BYTES = 8 << 20;
  private static final int BYTES_PER_MESSAGE = 192;

  /** The member with the least work is chosen from so many. */
  private static final int CANDIDATES = 16;

  /** Why the queue is rid of a message that no member has. */
  enum Verdict {
    SETTLED,
    TRY_LATER,
    REFUSED_BY_ALL
  }

  /** What the consumer has yet to be told. */
  record Answer(String reply, long sequence, Verdict verdict) {}

  /** The sums over the members, and the number of messages that wait. */
  record Load(int inFlight, int room, int waiting) {}

  private final HeapMeter heap;
  private final Runnable onWork;
  private final List<Membership> members = new ArrayList<>();
  private final ArrayDeque<Membership> unflushed = new ArrayDeque<>();
  private final TreeMap<Long, Message> waiting = new TreeMap<>();
  private final List<Answer> answers = new ArrayList<>();
  private final StoredPlace place = new StoredPlace();
  private long bytes;
  private long movedAt;
  private long offers;
  private int turn;

  /** Runs {@code onWork}, which must not block, for answers and when messages begin to wait. */
  GroupQueue(HeapMeter heap, Runnable onWork) {
    this.heap = heap;
    this.onWork = onWork;
  }

  synchronized void add(Membership member) {
    members.add(member);
  }

  /** Gives the waiting messages if the member was the last one. */
  synchronized List<Message> remove(Membership member) {
    members.remove(member);
    return take(members.isEmpty() ? waiting.size() : 0);
  }

  synchronized List<Membership> members() {
    return List.copyOf(members);
  }

  synchronized boolean hasMembers() {
    return !members.isEmpty();
  }

  @Override
  public synchronized void onMessage(Message message) {
    if (message.subjectLength() <= PublishedMessage.STORED.length()
        || !place.read(message)
        || (waiting.isEmpty() && handOut(message))
        || waiting.containsKey(place.sequence())) {
      return;
    }
    if (members.isEmpty() || bytes > Math.min(MAX_BYTES, heap.limit() / 2 - heap.used())) {
      answer(message, Verdict.TRY_LATER);
      return;
    }
    if (waiting.isEmpty()) {
      movedAt = Monotonic.nanos();
      onWork.run();
    }
    waiting.put(place.sequence(), message.copy());
    count(weight(message));
  }

  /** False if the message, which {@link #place} has read, has to wait. */
  private boolean handOut(Message message) {
    int refusals = 0;
    offers++;
    for (Membership next = choose(); next != null; next = choose()) {
      next.lastOffer = offers;
      Outcome outcome = next.member().offer(message, place.time());
      if (outcome == Outcome.NO_ROOM) {
        next.isFull = true;
      } else if (outcome == Outcome.REFUSED) {
        refusals++;
      } else {
        if (outcome == Outcome.SETTLED) {
          answer(message, Verdict.SETTLED);
        }
        if (!next.needsFlush) {
          next.needsFlush = true;
          unflushed.add(next);
        }
        return true;
      }
    }
    if (refusals > 0) { // it must not hold up the messages that these members can take
      answer(message, refusals == members.size() ? Verdict.REFUSED_BY_ALL : Verdict.TRY_LATER);
    }
    return refusals > 0;
  }

  private @Nullable Membership choose() {
    Membership best = null;
    int least = Integer.MAX_VALUE;
    int first = turn;
    for (int i = 0, seen = 0; i < members.size() && seen < CANDIDATES && least > 0; i++) {
      int at = (first + i) % members.size();
      Membership each = members.get(at);
      if (!each.isFull && each.lastOffer != offers) {
        seen++;
        int inFlight = each.member().inFlight();
        if (inFlight < least) {
          least = inFlight;
          best = each;
          turn = at + 1;
        }
      }
    }
    return best;
  }

  private void answer(Message message, Verdict verdict) {
    answers.add(new Answer(message.reply(), place.sequence(), verdict));
    onWork.run();
  }

  /** A member has room. */
  void onRoom(Membership member) {
    synchronized (this) {
      member.isFull = false;
      while (!waiting.isEmpty()) {
        Message first = waiting.firstEntry().getValue();
        place.read(first);
        if (!handOut(first)) {
          break;
        }
        removeFirst();
      }
    }
    onBatchEnd();
  }

  @Override
  public boolean onBatchEnd() {
    for (Membership next = nextUnflushed(); next != null; next = nextUnflushed()) {
      next.member().flush();
    }
    return true;
  }

  private synchronized @Nullable Membership nextUnflushed() {
    Membership next = unflushed.poll();
    if (next != null) {
      next.needsFlush = false;
    }
    return next;
  }

  /** Takes the oldest waiting messages out. */
  synchronized List<Message> take(int max) {
    List<Message> taken = new ArrayList<>();
    while (taken.size() < max && !waiting.isEmpty()) {
      taken.add(removeFirst());
    }
    return taken;
  }

  private Message removeFirst() {
    Message first = waiting.pollFirstEntry().getValue();
    count(-weight(first));
    movedAt = Monotonic.nanos();
    return first;
  }

  private static long weight(Message message) {
    return (long) BYTES_PER_MESSAGE
        + message.subjectLength()
        + message.headerLength()
        + message.payloadLength();
  }

  private void count(long more) {
    bytes += more;
    heap.add(more);
  }

  synchronized List<Answer> takeAnswers() {
    List<Answer> taken = List.copyOf(answers);
    answers.clear();
    return taken;
  }

  /** The reply subjects of the waiting messages. */
  synchronized List<String> replies() {
    return waiting.values().stream().map(Message::reply).toList();
  }

  /** For how many ns messages have waited while none was taken. */
  synchronized long stalledFor() {
    return waiting.isEmpty() ? 0 : Monotonic.nanos() - movedAt;
  }

  synchronized Load load() {
    int inFlight = 0;
    int room = 0;
    for (Membership each : members) {
      inFlight += each.member().inFlight();
      room = Math.min(Short.MAX_VALUE, room + each.member().room());
    }
    return new Load(inFlight, waiting.isEmpty() ? room : 0, waiting.size());
  }
}
