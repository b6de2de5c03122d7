package io.natrium.jetstream.consumer.receiver;

import static java.util.Objects.requireNonNull;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.PriorityPolicy;
import io.natrium.jetstream.consumer.info.Activity;
import io.natrium.jetstream.consumer.protocol.Outlet;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.jetstream.ingest.Requester;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a pull consumer that wait for messages. Each message goes to the first request
 * that takes it, which then queues again if it wants more. Owned by the consumer.
 */
public final class PullRequests implements Receivers {

  private static final long LOOK_AGAIN = 1_000_000_000L;
  private static final int MAX_DESCRIBED = 256;
  private static final long NEVER = PullRequest.NEVER;

  private final DeliveryGate gate;
  private final PullRecorder recorder = new PullRecorder();
  private final RecentPulls recent = new RecentPulls();
  private final ConsumerState state;
  private final PriorityGroup pinned;
  private ConsumerConfig config;
  private @Nullable PullRequest first;
  private @Nullable PullRequest last;
  private int size;
  private int impatient;
  private long bytes;
  private long due = NEVER;
  private long checkedAt;
  private long activeAt;

  public PullRequests(
      ConsumerConfig config,
      DeliveryGate gate,
      ConsumerState state,
      PriorityGroup pinned,
      long now) {
    this.config = config;
    this.gate = gate;
    this.state = state;
    this.pinned = pinned;
    activeAt = now;
  }

  public void configure(ConsumerConfig changed) {
    config = changed;
  }

  public PullRecorder recorder() {
    return recorder;
  }

  /** The latest requests, and those that wait. */
  public List<Activity.Pull> describe(long now) {
    List<Activity.Pull> all = recent.list(now);
    for (PullRequest each = first; each != null && all.size() < MAX_DESCRIBED; each = each.next) {
      all.add(RecentPulls.waiting(each.reply));
    }
    return all;
  }

  /** How many requests wait. */
  public int size() {
    return size;
  }

  /** Bytes of heap that the requests take. */
  @Override
  public long memory() {
    return bytes + recent.memory();
  }

  /** When somebody asked for or got a message. */
  public long activeAt() {
    return activeAt;
  }

  public void active(long now) {
    activeAt = now;
  }

  /**
   * Takes a request, or answers why not.
   *
   * @param requester who has sent it through a service import, else null
   * @param limit what the client may read, null for all that the consumer delivers
   * @param pending how many messages could be delivered now
   * @param hasHeap whether the heap has room for one more waiting request
   */
  public void add(
      byte[] reply,
      @Nullable Requester requester,
      @Nullable ReadLimit limit,
      String body,
      long pending,
      boolean hasHeap,
      long now) {
    activeAt = now;
    PullRequest request;
    try {
      request = PullRequest.read(reply, body, now);
    } catch (JsonException e) {
      Status.send(
          gate.direct(),
          reply,
          "400 Bad Request - " + requireNonNull(e.getMessage()).replaceAll("\\s+", " "));
      return;
    }
    recent.add(reply, now);
    String problem = problem(request, now);
    if (problem.isEmpty() && request.noWait) {
      problem = withoutWaiting(request, pending);
    }
    if (problem.isEmpty() && isFull(hasHeap ? config.maxWaiting() : size, now)) {
      if (request.heartbeat > 0) {
        return; // it will miss its heartbeats; told at once, clients ask again without a pause
      }
      problem = Status.EXCEEDED_MAX_WAITING;
    }
    if (!problem.isEmpty()) {
      Status.send(gate.direct(), reply, problem);
      return;
    }
    request.requester = requester;
    request.limit = limit;
    hasRequester(request);
    recorder.onBegun(request);
    enqueue(request);
    size++;
    bytes += request.memory();
    impatient += request.noWait ? 1 : 0;
    due = Math.min(due, Math.min(request.expires, request.heartbeatAt));
  }

  private String problem(PullRequest request, long now) {
    if (config.maxBatch() > 0 && request.left > config.maxBatch()) {
      return "409 Exceeded MaxRequestBatch of " + config.maxBatch();
    }
    Duration longest = config.maxExpires();
    if (request.expires != NEVER
        && !longest.isZero()
        && request.expires > now + Timestamp.span(longest)) {
      return "409 Exceeded MaxRequestExpires of " + PullRequest.text(longest);
    }
    if (config.maxBytes() > 0 && request.bytes > config.maxBytes()) {
      return "409 Exceeded MaxRequestMaxBytes of " + config.maxBytes();
    }
    PriorityPolicy policy = config.priorityPolicy();
    boolean thresholds = request.minPending != 0 || request.minAckPending != 0;
    if (thresholds && policy != PriorityPolicy.OVERFLOW) {
      return "400 Bad Request - Not a Overflow Priority consumer";
    }
    if (!request.id.isEmpty() && policy != PriorityPolicy.PINNED_CLIENT) {
      return "400 Bad Request - Not a Pinned Client Priority consumer";
    }
    if (request.priority < 0 || request.priority > 9) {
      return "400 Bad Request - Priority must be between 0 and 9";
    }
    if (policy == PriorityPolicy.NONE || request.isPlain) {
      return "";
    }
    if (request.group.isEmpty()) {
      return "400 Bad Request - Priority Group missing";
    }
    if (!config.priorityGroups().contains(request.group)) {
      return "400 Bad Request - Invalid Priority Group";
    }
    return pinned.renews(request, now) ? "" : Status.PIN_MISMATCH;
  }

  private String withoutWaiting(PullRequest request, long pending) {
    if (pending == 0) {
      return request.expires == NEVER ? Status.NO_MESSAGES : "";
    }
    long asked = 0;
    dropGone();
    for (PullRequest other = first; other != null; other = other.next) {
      asked += other.left;
    }
    return pending < asked ? Status.REQUESTS_PENDING : "";
  }

  private boolean isFull(int max, long now) {
    if (size >= max && now - checkedAt > LOOK_AGAIN) {
      checkedAt = now;
      onTime(now);
      dropGone();
    }
    return size >= max;
  }

  /** Drops requests of clients that are gone. */
  public void dropGone() {
    PullRequest before = null;
    for (PullRequest request = first; request != null; request = request.next) {
      if (hasClient(request)) {
        before = request;
      } else {
        remove(before, request);
      }
    }
  }

  /**
   * Drops the requests of clients that are gone, if an interval has passed since the last activity.
   * The consumer was in use until now.
   *
   * @return when to call it again
   */
  public long pollClients(long interval, long now) {
    if (now >= activeAt + interval) {
      dropGone();
      activeAt = now;
    }
    return activeAt + interval;
  }

  private boolean hasClient(PullRequest request) {
    return gate.hasInterest(request.reply) && hasRequester(request);
  }

  /**
   * False once the client behind a service import has unsubscribed. The import may be on another
   * server, where the subject that it made stays subscribed. A requester that was never seen may be
   * behind a leaf node, in an account of another name.
   */
  private boolean hasRequester(PullRequest request) {
    Requester requester = request.requester;
    if (requester == null) {
      return true;
    }
    boolean isSubscribed = gate.hasInterest(requester.account(), requester.reply());
    request.isRequesterSeen |= isSubscribed;
    return isSubscribed || !request.isRequesterSeen;
  }

  /** Only a request that has got messages needs its statuses behind those that are held. */
  private Outlet outlet(PullRequest request) {
    return request.served ? gate : gate.direct();
  }

  /** Ends all requests. */
  public void end(String status) {
    for (PullRequest request = first; request != null; request = request.next) {
      Status.send(outlet(request), request.reply, status);
    }
    drain(reply -> {});
  }

  /** Forgets all requests and passes their reply subjects on. */
  public void drain(java.util.function.Consumer<byte[]> replies) {
    for (PullRequest request = first; request != null; request = request.next) {
      recorder.onEnded(request);
      replies.accept(request.reply);
    }
    first = null;
    last = null;
    size = 0;
    bytes = 0;
    impatient = 0;
    due = NEVER;
  }

  private void enqueue(PullRequest request) {
    PullRequest before = last;
    if (isPrioritized()) {
      before = null;
      for (PullRequest each = first;
          each != null && each.priority <= request.priority;
          each = each.next) {
        before = each;
      }
    }
    if (before == null) {
      request.next = first;
      first = request;
    } else {
      request.next = before.next;
      before.next = request;
    }
    if (request.next == null) {
      last = request;
    }
  }

  private void unlink(@Nullable PullRequest before, PullRequest request) {
    if (before == null) {
      first = request.next;
    } else {
      before.next = request.next;
    }
    if (last == request) {
      last = before;
    }
  }

  private void remove(@Nullable PullRequest before, PullRequest request) {
    unlink(before, request);
    recorder.onEnded(request);
    size--;
    bytes -= request.memory();
    impatient -= request.noWait ? 1 : 0;
  }

  @Override
  public boolean isReady() {
    return first != null;
  }

  /** A request passes only those of its own priority. */
  @Override
  public boolean chooseUncongested(long pending) {
    PullRequest congested = null;
    PullRequest before = null;
    for (PullRequest request = first; request != null; before = request, request = request.next) {
      if (!pinned.admits(request) || !isOverflowing(request, pending)) {
        continue;
      }
      if (congested != null && isPrioritized() && request.priority > congested.priority) {
        break;
      }
      if (gate.direct().isCongested(request.reply)) {
        congested = request;
      } else {
        if (congested != null) {
          unlink(before, request);
          request.next = first;
          first = request;
        }
        return true;
      }
    }
    return congested == null;
  }

  private boolean isPrioritized() {
    return config.priorityPolicy() == PriorityPolicy.PRIORITIZED;
  }

  @Override
  public Outcome send(Message message, byte[] reply, int replyLength, long pending, long now) {
    long length =
        (long) message.subjectLength()
            + replyLength
            + message.headerLength()
            + message.payloadLength();
    PullRequest before = null;
    PullRequest request = first;
    Outcome unsent = Outcome.NOT_TAKEN;
    while (request != null) {
      if (request.expires <= now) {
        expire(before, request, now);
      } else if (pinned.isOutdated(request)) {
        end(before, request, Status.WRONG_PIN);
      } else if (!pinned.admits(request) || !isOverflowing(request, pending)) {
        before = request;
      } else if (!request.mayRead(message)) {
        if (hasClient(request)) {
          unsent = Outcome.WITHHELD;
          before = request;
        } else {
          remove(before, request);
        }
      } else if (request.bytes > 0 && length > request.bytes) {
        end(before, request, Status.TOO_LARGE);
      } else if (hasRequester(request)
          && gate.deliver(request.reply, pinned.mark(message, request), reply, replyLength)) {
        pinned.served(request, now);
        served(before, request, length, now);
        return Outcome.SENT;
      } else {
        remove(before, request);
      }
      request = request.next;
    }
    return unsent;
  }

  /** The inactive threshold counts from here, so that the client has time to pull again. */
  private void expire(@Nullable PullRequest before, PullRequest request, long now) {
    activeAt = now;
    end(before, request, Status.REQUEST_TIMEOUT);
  }

  private void end(@Nullable PullRequest before, PullRequest request, String status) {
    Status.send(outlet(request), request.reply, status, request.left, request.bytes);
    remove(before, request);
  }

  /** Whether one of the thresholds of a request is passed, or it has none. */
  private boolean isOverflowing(PullRequest request, long pending) {
    if (request.minPending <= 0 && request.minAckPending <= 0) {
      return true;
    }
    return (request.minPending > 0 && request.minPending <= pending + 1)
        || (request.minAckPending > 0 && request.minAckPending <= state.pending().inFlight());
  }

  private void served(@Nullable PullRequest before, PullRequest request, long length, long now) {
    activeAt = now;
    request.served = true;
    request.left--;
    if (request.bytes > 0) {
      request.bytes -= length;
      if (request.bytes == 0) {
        request.left = 0;
      }
    }
    if (request.left <= 0) {
      remove(before, request);
      if (request.bytes > 0) {
        Status.send(outlet(request), request.reply, Status.BATCH_COMPLETED, 0, request.bytes);
      }
      return;
    }
    if (request.heartbeat > 0) {
      request.heartbeatAt = now + request.heartbeat;
    }
    if (size > 1) {
      unlink(before, request);
      enqueue(request);
    }
  }

  /** Whether a request wants nothing but what there was when it got its first message. */
  private static boolean isDone(PullRequest request) {
    return request.noWait && (request.expires == NEVER || request.served);
  }

  @Override
  public void onEnd(long now) {
    if (impatient == 0) {
      return;
    }
    PullRequest before = null;
    for (PullRequest request = first; request != null; request = request.next) {
      if (isDone(request)) {
        Status.send(outlet(request), request.reply, Status.NO_MESSAGES);
        remove(before, request);
      } else {
        before = request;
      }
    }
  }

  @Override
  public void onTime(long now) {
    if (now < due) {
      return;
    }
    due = NEVER;
    PullRequest before = null;
    for (PullRequest request = first; request != null; request = request.next) {
      if (request.expires <= now) {
        expire(before, request, now);
        continue;
      }
      if (isDone(request)) { // unacknowledged messages keep it from more
        Status.send(outlet(request), request.reply, Status.NO_MESSAGES);
        remove(before, request);
        continue;
      }
      if (request.heartbeatAt <= now) {
        if (!hasClient(request)) {
          remove(before, request);
          continue;
        }
        Status.heartbeat(
            outlet(request), request.reply, state.deliveredNumber(), state.next() - 1, "");
        request.heartbeatAt = now + request.heartbeat;
      }
      before = request;
      due = Math.min(due, Math.min(request.expires, request.heartbeatAt));
    }
  }

  @Override
  public long due() {
    return due;
  }

  @Override
  public String waitsFor() {
    return first == null ? "a pull request" : "";
  }
}
