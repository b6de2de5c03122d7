package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.PendingReplies;
import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.memory.Charge;
import io.natrium.kernel.outbound.Backlog;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.route.FanOut;
import io.natrium.kernel.route.LoopContext;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.route.Publisher;
import io.natrium.kernel.subject.Origin;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.kernel.trace.PeerKind;
import io.natrium.kernel.trace.TracePeer;
import io.natrium.kernel.trace.TraceRequest;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.SenderHeaders;
import io.natrium.spi.subject.Subjects;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Publishes for a client inside the server. Owned by one thread; {@link #close} may come from any.
 */
final class InternalPublisher implements MessagePublisher, Publisher {

  /** Bytes of heap of an idle one with its context, roughly. */
  private static final int BYTES = 4 << 10;

  /** A larger message gains nothing from a run, and a thread may fill many publishers at once. */
  private static final int LARGEST_HELD = 1 << 14;

  private final Accounts accounts;
  private final Account account;
  private final OutboundBuffer gate;
  private final LoopContext context;
  private final MatchCache cache;
  private final MappedSubjects mapped;
  private final Function<Message, Origin> origins;
  private final boolean keepsSenders;
  private final Publication publication;
  private final Charge heap;
  private final ByteKey probe = ByteKey.probe();
  private byte[] latest;
  private MatchResult latestMatch;
  private Backlog behind;
  private volatile boolean closed;

  InternalPublisher(
      LoopContext context,
      Accounts accounts,
      Account account,
      boolean isMapped,
      OutboundBuffer gate,
      Function<Message, Origin> origins,
      boolean keepsSenders) {
    this.origins = origins;
    this.keepsSenders = keepsSenders;
    this.accounts = accounts;
    this.account = account;
    this.gate = gate;
    this.context = context;
    this.cache = context.cache(account);
    this.mapped = isMapped ? new MappedSubjects(context.memory()) : null;
    this.publication = new Publication(context.memory());
    this.heap = new Charge(accounts.heap());
    heap.set(BYTES);
  }

  @Override
  public OutboundBuffer outbound() {
    return gate;
  }

  @Override
  public PublishResult publish(Message message) {
    return message.hasSendableSubjects() ? publish(null, message) : PublishResult.OVER_LIMIT;
  }

  @Override
  public PublishResult publish(byte[] to, Message message) {
    return publish(to, message, message.buffer(), message.replyOffset(), message.replyLength());
  }

  @Override
  public PublishResult publish(
      byte[] to, Message sent, byte[] reply, int replyOffset, int replyLength) {
    if (closed) {
      return PublishResult.DENIED;
    }
    Message message =
        keepsSenders || !account.hooks().senders().isOn() ? sent : SenderHeaders.without(sent);
    if (message.headerLength() > 0
        && to != null
        && replyLength > 0
        && account.hooks().isObserved()) {
      traceConsumed(message, reply, replyOffset, replyLength);
    }
    FanOut fanOut = context.fanOut();
    if (to != null
        && (mapped == null || account.mappings() == null)
        && Origin.ON_BEHALF.reaches(to, 0, to.length)) {
      MatchResult match = match(to);
      if (match.isEmpty()) {
        return PublishResult.NO_INTEREST;
      }
      if (Subjects.isWellFormed(message.buffer(), message.subjectOffset(), message.subjectLength())
          && fanOut.route(this, match, message, reply, replyOffset, replyLength)) {
        return PublishResult.DELIVERED;
      }
    }
    if (!publication.fits(to, message, replyLength)) {
      fanOut.endRun();
      publication.rewind();
    }
    publication.add(to, message, reply, replyOffset, replyLength);
    Message copy = publication.message();
    if (!Subjects.isWellFormed(copy.buffer(), copy.subjectOffset(), copy.subjectLength())) {
      return PublishResult.OVER_LIMIT;
    }
    Publication routed = mapped == null ? publication : mapped.of(account, publication);
    routed.origin(origins.apply(copy));
    Message named = routed.message();
    MatchResult match = cache.match(named.buffer(), named.subjectOffset(), named.subjectLength());
    int withheld = fanOut.withheld();
    boolean delivered = !match.isEmpty() && fanOut.route(this, match, routed);
    // A consumer goes on behind a withheld message, as it does if another server withholds it.
    delivered |= fanOut.withheld() != withheld;
    if (copy.payloadLength() > LARGEST_HELD) {
      fanOut.freeMemory();
    } else if (routed != publication) {
      fanOut.endRun();
    }
    return delivered ? PublishResult.DELIVERED : PublishResult.NO_INTEREST;
  }

  @Override
  public void answerNoResponders(Message request) {
    MatchResult others =
        cache.match(request.buffer(), request.subjectOffset(), request.subjectLength());
    for (MatchResult.Target other : others.plain()) {
      if (other.entry().isBehindLeafLink() || other.entry().isGateway()) {
        return;
      }
    }
    if (closed || !Subjects.isValidLiteral(request.reply())) {
      return;
    }
    Publication status = new Publication();
    status.encode(Message.noResponders(request));
    Message copy = status.message();
    status.origin(origins.apply(copy));
    MatchResult requesters =
        cache.matchAmong(
            entry -> !entry.isBehindLeafLink(), copy.buffer(), 0, copy.subjectLength());
    context.fanOut().route(this, requesters, status);
    context.fanOut().endRun();
  }

  private void traceConsumed(Message message, byte[] reply, int replyOffset, int replyLength) {
    if (TraceRequest.glance(message) != TraceRequest.Glance.PARENT) {
      return;
    }
    TracePeer server = new TracePeer(PeerKind.SYSTEM, 0, "", account.name());
    MessageTrace trace =
        account.hooks().sample(server, message, message.headerLength() + message.payloadLength());
    if (trace != null) {
      trace.consumed(new String(reply, replyOffset, replyLength, UTF_8));
      account.hooks().traced(trace);
    }
  }

  /** Messages to one subject mostly come one after another. */
  private MatchResult match(byte[] to) {
    if (to != latest || !latestMatch.isLasting() || !latestMatch.holds(cache.index())) {
      latestMatch = cache.match(to, 0, to.length);
      latest = to;
    }
    return latestMatch;
  }

  @Override
  public boolean hasInterest(byte[] subject) {
    return follow(account, subject, MatchResult::hasReceivers, true);
  }

  @Override
  public boolean hasInterest(String name, byte[] subject) {
    Account other = accounts.byName(name).orElse(null);
    return other != null && follow(other, subject, MatchResult::hasReceivers, true);
  }

  @Override
  public boolean isCongested(byte[] subject) {
    return follow(account, subject, MatchResult::isCongested, false);
  }

  /**
   * Tests the receivers at the end of a reply's way through service imports. Each step leads to an
   * older reply, so it ends.
   *
   * @param ifMapped the result for a mapping on the way, which may lead elsewhere each time
   */
  private boolean follow(
      Account first, byte[] subject, Predicate<MatchResult> test, boolean ifMapped) {
    Account at = first;
    byte[] there = subject;
    while (at.replies().hasMade(there)) {
      PendingReplies.Route route = at.replies().find(there, 0, there.length);
      if (route == null) {
        return false;
      }
      at = route.requester();
      there = route.subject();
      if (at.mappings() != null && at.mappings().map(there, 0, there.length, probe) != null) {
        return ifMapped;
      }
    }
    return test.test((at == account ? cache : context.cache(at)).match(there, 0, there.length));
  }

  @Override
  public boolean hasSubscriber(byte[] subject, byte[] queue) {
    return cache.hasSubscriber(subject, queue);
  }

  int receivers(byte[] subject) {
    MatchResult match = cache.match(subject, 0, subject.length);
    return match.plain().length + match.groups().length;
  }

  boolean hasLiteralInterest(byte[] subject) {
    for (MatchResult.Target each : cache.match(subject, 0, subject.length).plain()) {
      if (Arrays.equals(each.entry().subjectBytes(), subject)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean hasSpecificInterest(byte[] subject) {
    MatchResult match = cache.match(subject, 0, subject.length);
    for (MatchResult.Target target : match.plain()) {
      if (target.isSpecific()) {
        return true;
      }
    }
    return match.groups().length > 0;
  }

  @Override
  public boolean flush() {
    behind = context.endBatch();
    latest = null;
    latestMatch = null;
    return behind == null;
  }

  @Override
  public boolean awaitRoom(Runnable resume) {
    Backlog receiver = behind;
    return receiver != null && receiver.await(resume);
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    heap.end();
    cache.drop();
  }
}
