package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.PublishHooks;
import io.natrium.kernel.intercept.InterceptorRule;
import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.SubjectRule;
import io.natrium.kernel.permission.LimitedReads;
import io.natrium.kernel.permission.PublishGuard;
import io.natrium.kernel.permission.ReservedSubjects;
import io.natrium.kernel.permission.SenderRules;
import io.natrium.kernel.route.BatchMemory;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.subject.Origin;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.RoutingGate;
import io.natrium.spi.session.SenderHeaders;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of every publish of a network client, in the reference's order: trace headers,
 * mappings, reserved subjects, permissions, the sender, the limiter, interceptors, receivers. Owned
 * by the connection's loop; allocates nothing for an ordinary message.
 */
public final class PublishPipeline {

  private static final Logger LOG = LoggerFactory.getLogger(PublishPipeline.class);
  private static final String VIOLATION = "Permissions Violation for Publish to ";
  private static final String UNREADABLE = ": it could read beyond the subscribe permissions";
  private static final String TOO_LARGE = ": an interceptor made it exceed max_payload";

  /** Tells the client, in its protocol, the results of publishes. Thread: the loop. */
  public interface Peer {

    /** A message or its trace is not allowed; the text is the reference's. */
    default void denied(String error) {}

    /** A message is refused with a reason; the error has it in the form of {@link #denied}. */
    void refused(Message message, String reason, String error);

    /** As {@link #refused}, when a limiter has refused a message for JetStream. */
    default void overQuota(Message message, String reason, String error) {
      denied(error);
    }

    /** A message passed the checks and is routed next. */
    default void accepted() {}

    /** A message goes to its receivers, after mappings and interceptors. */
    default void routing(Message message) {}

    /** Whether the result of a publish must tell that a stream has not taken it. */
    default boolean acknowledges() {
      return false;
    }

    /** A stream has not taken a message; only if {@link #acknowledges}. */
    default void dropped(String reason) {}

    /** Nobody is subscribed to the subject of a message. */
    default void unheard(Message message) {}

    /** Interceptors have judged a message that was held. */
    default void judged(PublishResult result) {}

    /** No message is held any more. */
    default void released() {}
  }

  private final Session session;
  private final Peer peer;
  private final TracedPublishes traces;
  private final BatchMemory memory;
  private final MappedSubjects mapped;
  private final InterceptedPublishes held;
  private final PublishHooks hooks;
  private ClientLimit limit;
  private UploadWindow uploads; // null until the first chunk of an object
  private SenderStamp stamp; // null until verified_sender is on
  private GatedReceivers gate; // null unless the protocol has one
  private MatchResult receivers;
  private long messages;
  private long bytes;

  public PublishPipeline(Session session, Peer peer) {
    this.session = session;
    this.peer = peer;
    this.hooks = session.environment().accounts().hooks();
    this.memory = session.batchMemory();
    this.mapped = new MappedSubjects(memory);
    this.traces = new TracedPublishes(session);
    this.held = new InterceptedPublishes(session, this, peer);
  }

  /** Checks and routes a message, or holds a copy of it for interceptors. */
  public PublishResult publish(Publication given) {
    memory.pin(); // the peer's protocol or a limiter may end a batch
    try {
      return traceAndPublish(given);
    } finally {
      memory.unpin();
    }
  }

  private PublishResult traceAndPublish(Publication given) {
    count(given.message(), 1);
    receivers = null;
    boolean verifies = hooks.senders().isOn();
    Publication publication = verifies ? withoutSender(given) : given;
    if (!traces.mayBeAskedBy(publication.message())) {
      return publish(given, publication, null, verifies);
    }
    TracedPublishes.Decision decision = traces.decide(publication);
    if (decision.error() != null) {
      peer.denied(decision.error());
    }
    return decision.publication() == null
        ? PublishResult.DENIED
        : publish(given, decision.publication(), decision.trace(), verifies);
  }

  private PublishResult publish(
      Publication given, Publication published, MessageTrace traced, boolean verifies) {
    Publication routed = mapped.of(session.account(), published);
    Message message = routed.message();
    if (traced != null && routed != published) {
      traced.mapped(message.subject());
    }
    int verdict = judge(message, traced);
    if (verdict == PublishGuard.DENIED) {
      return PublishResult.DENIED;
    }
    ReadLimit reads = session.readLimit();
    if (reads != null) {
      Message allowed = LimitedReads.apply(reads, message, session.limits().maxPayload());
      if (allowed == null) {
        session.audit().refusedPublish(message.subject());
        deny(VIOLATION + Quoted.of(message.subject()) + UNREADABLE, traced);
        return PublishResult.DENIED;
      }
      if (allowed != message) {
        routed = new Publication();
        routed.encode(allowed);
        message = routed.message();
      }
    }
    if (verifies && !SenderRules.forgery(message).isEmpty()) {
      refuse(message, SenderRules.forgery(message), traced);
      return PublishResult.DENIED;
    }
    boolean isStamped =
        verifies
            && (stamp().covers(message)
                || (routed != published && stamp.covers(published.message())));
    if (isStamped) {
      if (!stamp.obstacle(message).isEmpty()) {
        return refuseUnstamped(message, traced);
      }
      routed = stamp.of(message);
      message = routed.message();
    }
    Origin origin =
        verdict == PublishGuard.ALLOWED
            ? Origin.SENDER
            : Origin.ofResponse(message.buffer(), message.subjectOffset(), message.subjectLength());
    if (held.awaitsLimiter()) {
      return held.putOff(message.copy(), origin, traced, Duration.ZERO);
    }
    boolean limited = isLimited();
    if (limited) {
      PublishLimiter.Verdict admitted = limit.admit(message);
      if (admitted != PublishLimiter.Verdict.PASS) {
        return restrain(message, origin, admitted, traced);
      }
    }
    peer.accepted();
    MatchResult match =
        session.match(message.buffer(), message.subjectOffset(), message.subjectLength());
    if (match.rules().length > 0 || !held.isEmpty()) {
      session.endRun();
      return held.judge(message.copy(), origin, match.rules(), traced, Duration.ZERO);
    }
    routed.origin(origin);
    PublishResult result = route(match, routed, traced);
    routed.origin(Origin.SENDER); // publishAgain gets the same flyweight
    if (isStamped) {
      return result; // its copy lasts until the end of the batch
    }
    if (routed != given) {
      session.endRun();
    } else if (verdict == PublishGuard.ALLOWED && traced == null && match.isLasting() && !limited) {
      receivers = match;
    }
    return result;
  }

  private static Publication withoutSender(Publication given) {
    Message message = SenderHeaders.without(given.message());
    if (message == given.message()) {
      return given;
    }
    Publication copy = new Publication();
    copy.encode(message);
    return copy;
  }

  private SenderStamp stamp() {
    if (stamp == null) {
      stamp = new SenderStamp(session);
    }
    return stamp;
  }

  private PublishResult refuseUnstamped(Message message, MessageTrace traced) {
    boolean isTooLarge = stamp.isTooLarge(message);
    refuse(message, stamp.obstacle(message), traced);
    return isTooLarge ? PublishResult.OVER_LIMIT : PublishResult.DENIED;
  }

  private void refuse(Message message, String reason, MessageTrace traced) {
    String error = violation(message, reason);
    peer.refused(message, reason, error);
    if (traced != null) {
      traces.refused(traced, error);
    }
  }

  private boolean isLimited() {
    if (hooks.limiters().isEmpty()) {
      return false;
    }
    if (limit == null) {
      limit = new ClientLimit(session, hooks);
    }
    return limit.applies();
  }

  private PublishResult restrain(
      Message message, Origin origin, PublishLimiter.Verdict verdict, MessageTrace traced) {
    if (!verdict.refusal().isEmpty()) {
      return overQuota(message, verdict.refusal(), traced);
    }
    session.endRun();
    return verdict.undecided()
        ? held.putOff(message.copy(), origin, traced, verdict.delay())
        : held.judge(message.copy(), origin, accept(message), traced, verdict.delay());
  }

  /** Asks the limiters about a message that was put off. */
  PublishLimiter.Verdict admit(Message message) {
    return limit.admit(message);
  }

  /** Takes a message that the limiters let pass; gives its interceptors. */
  SubjectRule[] accept(Message message) {
    peer.accepted();
    return session
        .match(message.buffer(), message.subjectOffset(), message.subjectLength())
        .rules();
  }

  PublishResult overQuota(Message message, String reason, MessageTrace traced) {
    String error = violation(message, reason);
    if (JetStreamRequests.isForJetStream(session, message)) {
      peer.overQuota(message, reason, error);
    } else {
      peer.denied(error);
    }
    if (traced != null) {
      traces.refused(traced, error);
    }
    return PublishResult.OVER_QUOTA;
  }

  /** Clients close their connection for good at an error that begins otherwise. */
  private static String violation(Message message, String reason) {
    byte[] text = reason.getBytes(UTF_8);
    return VIOLATION + Quoted.of(message.subject()) + ": " + Quoted.escaped(text, 0, text.length);
  }

  private int judge(Message message, MessageTrace traced) {
    byte[] buffer = message.buffer();
    int offset = message.subjectOffset();
    int length = message.subjectLength();
    int verdict =
        ReservedSubjects.refusesPublish(buffer, offset, length, session.binding().isInSystem())
            ? PublishGuard.DENIED
            : session.authorization().judgePublish(buffer, offset, length);
    if (verdict == PublishGuard.DENIED) {
      String subject = Quoted.of(buffer, offset, length);
      LOG.error("{} - Publish Violation - Subject {}", session.label(), subject);
      session.audit().refusedPublish(message.subject());
      deny(VIOLATION + subject, traced);
    } else if (message.replyLength() > 0
        && session
            .authorization()
            .refusesReply(buffer, message.replyOffset(), message.replyLength())) {
      String reply = Quoted.of(buffer, message.replyOffset(), message.replyLength());
      LOG.error("{} - Publish Violation - Reply {}", session.label(), reply);
      session.audit().refusedPublish(message.subject());
      deny("Permissions Violation for Publish with Reply of " + reply, traced);
      return PublishGuard.DENIED;
    }
    return verdict;
  }

  private void deny(String error, MessageTrace traced) {
    peer.denied(error);
    if (traced != null) {
      traces.refused(traced, error);
    }
  }

  void gate(RoutingGate newGate) {
    gate = new GatedReceivers(session, newGate);
  }

  private PublishResult route(MatchResult match, Publication publication, MessageTrace traced) {
    if (gate == null
        || (traced != null && traced.only())
        || !gate.defers(publication.message(), match)) {
      return deliver(match, publication, traced);
    }
    if (traced != null) {
      traces.end(traced);
    }
    return PublishResult.DEFERRED;
  }

  /** Routes a message that has passed the checks, and that the gate has kept since. */
  PublishResult routeDeferred(Publication publication) {
    Message message = publication.message();
    byte[] buffer = message.buffer();
    int offset = message.subjectOffset();
    int length = message.subjectLength();
    if (!session.authorization().mayPublish(Arrays.copyOfRange(buffer, offset, offset + length))) {
      publication.origin(Origin.ofResponse(buffer, offset, length));
    }
    memory.pin();
    try {
      return deliver(session.match(buffer, offset, length), publication, null);
    } finally {
      publication.origin(Origin.SENDER);
      memory.unpin();
    }
  }

  private PublishResult deliver(MatchResult match, Publication publication, MessageTrace traced) {
    peer.routing(publication.message());
    if (hooks.audit().wants(publication.message())) {
      hooks.audit().reportRequest(session.actor(), session.account().name(), publication.message());
    }
    session.pausable().takeDropped(); // of an earlier message that a sink has passed on
    if (UploadWindow.isChunk(publication.message()) && !match.isEmpty()) {
      uploads = uploads == null ? new UploadWindow(session) : uploads;
      uploads.add(publication.message());
    }
    boolean delivered;
    if (traced == null) {
      delivered = !match.isEmpty() && session.route(match, publication);
    } else {
      delivered = session.route(traced, publication);
      traces.end(traced);
    }
    if (delivered) {
      return peer.acknowledges() ? confirm(match) : PublishResult.DELIVERED;
    }
    peer.unheard(publication.message());
    return PublishResult.NO_INTEREST;
  }

  /** A stream gets the messages of a run at its end, which is too late for their results. */
  private PublishResult confirm(MatchResult match) {
    for (MatchResult.Target sink : match.sinks()) {
      if (sink.entry().feedsStream()) {
        session.endRun();
      }
    }
    String reason = session.pausable().takeDropped();
    if (reason.isEmpty()) {
      return PublishResult.DELIVERED;
    }
    peer.dropped(reason);
    return PublishResult.OVER_QUOTA;
  }

  /** Acts on the verdict of the interceptors; null rejects. */
  PublishResult settle(
      Message published, Interception verdict, Origin origin, MessageTrace traced) {
    if (verdict instanceof Interception.Drop) {
      if (traced != null) {
        traces.end(traced);
      }
      return PublishResult.DROPPED;
    }
    if (verdict instanceof Interception.Refuse refuse) {
      refuse(published, refuse.reason(), traced);
      return PublishResult.DENIED;
    }
    Message judged = InterceptorRule.passed(verdict, published);
    if (judged == null) {
      deny(VIOLATION + Quoted.of(published.subject()), traced);
      return PublishResult.DENIED;
    }
    if (size(judged) > Math.max(size(published), session.limits().maxPayload())) {
      // another server would close its link at such a message
      deny(VIOLATION + Quoted.of(published.subject()) + TOO_LARGE, traced);
      return PublishResult.DENIED;
    }
    if (hooks.senders().isOn()) { // an interceptor can neither name a sender nor remove one
      judged = SenderHeaders.without(judged);
      if (stamp().covers(judged) || SenderHeaders.without(published) != published) {
        if (!stamp.obstacle(judged).isEmpty()) {
          return refuseUnstamped(judged, traced);
        }
        judged = stamp.of(judged).message();
      }
    }
    Publication released = new Publication();
    released.encode(judged);
    released.origin(origin);
    Message message = released.message();
    PublishResult result =
        route(session.match(message.buffer(), 0, message.subjectLength()), released, traced);
    session.endRun();
    return result;
  }

  /** True while a message waits for the limiter or for interceptors. */
  public boolean holdsMessages() {
    return !held.isEmpty();
  }

  /** The receivers of the last publish, null if the next one needs the checks again. */
  public MatchResult receivers() {
    return receivers;
  }

  /** Counts messages of one form up to the first that may ask for a trace. */
  public int untraced(Message first, int times, int stride) {
    return traces.untraced(first, times, stride);
  }

  /**
   * Routes {@link #untraced} messages of one form without the checks; gives their number, which is
   * 0 if the first needs the checks. The stride is the distance from each message to the next.
   */
  public int publishAgain(MatchResult match, Publication publication, int times, int stride) {
    Message first = publication.message();
    if (isLimited() || mayRead(first) || mayNameSender(first) || hooks.audit().wants(first)) {
      return 0;
    }
    int routed = match.isEmpty() ? times : session.route(match, publication, times, stride);
    count(publication.message(), routed);
    return routed;
  }

  private boolean mayNameSender(Message message) {
    return hooks.senders().isOn()
        && (message.headerLength() > 0
            || !SenderRules.forgery(message).isEmpty()
            || stamp().covers(message));
  }

  /** Messages of one form differ in their headers and payloads, which decide what they read. */
  private boolean mayRead(Message message) {
    return session.readLimit() != null
        && (message.replyLength() > 0
            || message.headerLength() > 0
            || message.buffer()[message.subjectOffset()] == '$');
  }

  private void count(Message message, int times) {
    messages += times;
    bytes += (long) times * size(message);
  }

  private static int size(Message message) {
    return message.headerLength() + message.payloadLength();
  }

  /** Traces the error of a publish that is too long; only its beginning may have arrived. */
  public void refuseTooLong(Publication publication, int size) {
    traces.refuse(publication, size, "maximum payload exceeded");
  }

  /** Ends the batch of a read; active if the client sent more than answers to pings. */
  public void endBatch(boolean active) {
    session.endBatch(messages, bytes, active || messages > 0);
    receivers = null;
    messages = 0;
    bytes = 0;
  }
}
