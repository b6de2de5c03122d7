package io.natrium.kernel.route;

import static io.natrium.kernel.outbound.OutboundBuffer.COUNT_SHIFT;
import static io.natrium.kernel.outbound.OutboundBuffer.EXHAUSTED;
import static io.natrium.kernel.outbound.OutboundBuffer.FLUSH;
import static io.natrium.kernel.outbound.OutboundBuffer.OVERFLOW;
import static io.natrium.kernel.outbound.OutboundBuffer.PRESSED;
import static io.natrium.kernel.outbound.OutboundBuffer.STALLED;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.ReplyTracker;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.outbound.Backlog;
import io.natrium.kernel.outbound.Frame;
import io.natrium.kernel.outbound.MessageRun;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.subject.Origin;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings messages to their receivers.
 *
 * <p>Messages that follow each other to the same receivers form a <em>run</em>: they are only noted
 * at first, as ranges of the publisher's bytes, and appended receiver by receiver when the run
 * ends, so that a receiver's lock is taken once and its memory touched once for many messages. A
 * run ends before any message outside it is delivered, before any other frame of the publisher is
 * answered, and with the read; so no receiver sees two messages of one publisher out of order. Only
 * receivers that are in the result once may form a run; everything else goes message by message.
 * Sinks inside the server get the messages of a run after the frames are appended, so that whatever
 * they cause comes later.
 *
 * <p>Owned by one loop, or by one client inside the server. Allocates nothing in steady state.
 */
public final class FanOut {

  private static final Logger LOG = LoggerFactory.getLogger(FanOut.class);

  /** Messages up to this size are encoded on the heap first; larger ones are copied only once. */
  private static final int LARGEST_ENCODED = 1 << 10;

  private final Traffic traffic;
  private final SentCounts sent;
  private final OriginGuard origins;
  private final LoopContext context;
  private final ImportChain imports;
  private final TracedDelivery traced;
  private final MessageRun run = new MessageRun();
  private final BatchMemory memory;
  private final IntFunction<byte[]> runMemory;
  private final int longestRun;
  private final FrameWriter frames;
  private final SinkCalls sinks;
  private final Flushes flushes;
  private final SingleDelivery single;
  private final FrameRow row;
  private final QueueRow queueRow = new QueueRow(this);
  private SinkRun runSinks;
  private SinkRun spareSinks;
  private MatchResult runMatch;
  private Publisher runPublisher;
  private boolean runHeaders;
  private int random = (int) System.nanoTime() | 1;
  private Backlog behind;
  private boolean stalled;
  private int withheld;

  /** Whether deliveries are shown in the log; looked up once a batch. */
  private boolean logged = LOG.isTraceEnabled();

  FanOut(Traffic traffic, LoopContext context, LoopContext.Owner owner) {
    memory = context.memory();
    BatchMemory.Borrower ofRun = run::clear;
    runMemory = least -> memory.lend(least, ofRun);
    longestRun = owner.longestRun;
    imports = new ImportChain(memory);
    frames = new FrameWriter(memory);
    row = new FrameRow(memory);
    sinks = new SinkCalls(memory, owner.receivers);
    flushes = new Flushes(owner.receivers);
    this.traffic = traffic;
    this.sent = new SentCounts(traffic);
    this.origins = new OriginGuard(traffic);
    this.context = context;
    this.single = new SingleDelivery(this, context);
    this.traced = new TracedDelivery(this, context);
  }

  /** Delivers a message, or notes it for its run; true if it has receivers. */
  public boolean route(Publisher publisher, MatchResult match, Publication publication) {
    if (joinsRun(publisher, match, publication)) {
      context.expectPubAck(publisher, match, publication);
      note(publication, 1, 0);
      return true;
    }
    return deliver(publisher, match, publication);
  }

  /**
   * Notes or delivers all messages of one form, or delivers only the first; gives their number. The
   * stride is the distance from each message to the next.
   */
  public int route(
      Publisher publisher, MatchResult match, Publication publication, int times, int stride) {
    if (joinsRun(publisher, match, publication)) {
      context.expectPubAck(publisher, match, publication);
      note(publication, times, stride);
      return times;
    }
    if (!logged && QueueRow.isPossible(publisher, match, publication)) {
      queueRow.deliver(publisher, match.groups()[0], publication, times, stride);
      return times;
    }
    deliver(publisher, match, publication);
    return 1;
  }

  /**
   * Delivers a message to the only receiver of a subject, who is shown that of the message;
   * together with the next ones that go there. Gives false if that is not possible; nothing is done
   * then.
   */
  public boolean route(
      Publisher publisher,
      MatchResult match,
      Message message,
      byte[] reply,
      int replyOffset,
      int replyLength) {
    Target receiver = logged ? null : FrameRow.receiver(match, message);
    if (receiver == null) {
      return false;
    }
    ReadLimit limit = receiver.entry().owner().readLimit();
    if (limit != null
        && !limit.allows(message.buffer(), message.subjectOffset(), message.subjectLength())) {
      return false;
    }
    if (runMatch != null || row.isOver(receiver)) {
      endRun();
    }
    if (runPublisher != publisher) { // saves the write barrier
      runPublisher = publisher;
    }
    return row.add(receiver, message, reply, replyOffset, replyLength);
  }

  private void note(Publication publication, int times, int stride) {
    run.add(
        publication.tailOffset(),
        publication.tailLength(),
        publication.bodyLength(),
        times,
        stride);
    if (runSinks != null) {
      runSinks.add(publication.message(), times, stride);
    }
  }

  /** True if the message joins the current run, or begins one. */
  private boolean joinsRun(Publisher publisher, MatchResult match, Publication publication) {
    boolean headers = publication.hasHeaders();
    byte[] source = publication.message().buffer();
    boolean alone =
        publication.isReaddressed()
            || publication.exceedsOrigin()
            || publication.isForStreams()
            || (match.reachesGateway() && publication.message().replyLength() > 0);
    if (match.run() == runMatch
        && headers == runHeaders
        && publisher == runPublisher
        && source == run.source()
        && run.count() < longestRun
        && !alone) {
      return true;
    }
    endRun();
    if (alone || !formsRun(publisher, match, headers)) {
      return false;
    }
    if (match.sinks().length > 0) {
      runSinks = spareSinks == null ? new SinkRun() : spareSinks;
      spareSinks = null;
      runSinks.begin(source);
    }
    runMatch = match.run();
    runPublisher = publisher;
    runHeaders = headers;
    run.begin(source);
    return true;
  }

  private boolean formsRun(Publisher publisher, MatchResult match, boolean headers) {
    if (logged || !match.formsRuns() || (headers && !match.headersEverywhere())) {
      return false;
    }
    return publisher.echo() || isSameForAll(publisher, match);
  }

  /** True if no receiver is left out, and none gets a frame of another form. */
  private boolean isSameForAll(Publisher publisher, MatchResult match) {
    for (Target target : match.plain()) {
      if (isEcho(publisher, target.entry()) || imports.origin(publisher, target.entry()) != null) {
        return false;
      }
    }
    return true;
  }

  /** True if a message would return to where it is not wanted, or reach an isolated leaf node. */
  boolean isEcho(Publisher publisher, SubscriptionEntry entry) {
    return imports.isEcho(publisher, entry);
  }

  /** Appends the noted messages to their receivers. */
  public void endRun() {
    if (!row.isEmpty()) {
      long bytes = row.bodyBytes();
      SubscriptionEntry entry = row.entry();
      appended(row.append(), entry, bytes, runPublisher);
    }
    MatchResult match = runMatch;
    if (match == null) {
      return;
    }
    Publisher publisher = runPublisher;
    SinkRun noted = runSinks;
    runMatch = null;
    runPublisher = null;
    runSinks = null;
    appendRun(match, publisher);
    if (noted != null) {
      // A sink may publish in turn, which may begin a run with sinks of its own.
      for (Target target : match.sinks()) {
        deliverToSink(target, noted, publisher);
      }
      spareSinks = noted;
    }
  }

  private void appendRun(MatchResult match, Publisher publisher) {
    boolean headers = runHeaders;
    boolean small = run.bytes() / run.count() <= LARGEST_ENCODED;
    Target lone = match.lone();
    if (lone != null) {
      endRun(
          lone,
          publisher,
          headers,
          small && run.encode(lone.head(headers), lone.headOffset(headers), runMemory));
      return;
    }
    byte[] encodedHead = null;
    for (Target target : match.wires()) {
      byte[] head = target.head(headers);
      if (small && head != encodedHead) {
        encodedHead = run.encode(head, target.headOffset(headers), runMemory) ? head : null;
      }
      endRun(target, publisher, headers, head == encodedHead);
    }
  }

  private void endRun(Target target, Publisher publisher, boolean headers, boolean encoded) {
    SubscriptionEntry entry = target.entry();
    OutboundBuffer outbound = entry.outbound();
    if (publisher.dropsWhenStalled() && outbound.stalled()) {
      return;
    }
    int bits = encoded ? outbound.appendEncoded(entry, run) : 0;
    if (bits == 0) {
      bits = outbound.append(entry, target.head(headers), target.headOffset(headers), run);
    }
    appended(bits, entry, run.bodyBytes(bits >>> COUNT_SHIFT), publisher);
  }

  /** Counts the messages that a receiver's buffer took, and acts on its result bits. */
  void appended(int bits, SubscriptionEntry entry, long bodyBytes, Publisher publisher) {
    sent.add(entry, bits >>> COUNT_SHIFT, bodyBytes);
    settle(bits, entry, publisher);
  }

  private boolean deliver(Publisher publisher, MatchResult match, Publication publication) {
    List<byte[]> queues = match.groups().length == 0 ? List.of() : null;
    return single.deliver(publisher, match, publication, queues, false);
  }

  /**
   * Delivers a message of another server.
   *
   * @param queues the queue groups that are to get it here, null for all
   */
  public boolean routeNamed(
      Publisher publisher, MatchResult match, Publication publication, List<byte[]> queues) {
    endRun();
    return single.deliver(publisher, match, publication, queues, false);
  }

  /** Sends a message to one interest of another server, whatever its subject and its audience. */
  public boolean send(Publisher publisher, SubscriptionEntry link, Publication publication) {
    endRun();
    return append(
        publisher,
        link,
        publication,
        frames.write(link, publication, imports.origin(publisher, link)));
  }

  /** A random number from 0 to 2^32 - 1. */
  long nextRandom() {
    random ^= random << 13;
    random ^= random >>> 17;
    random ^= random << 5;
    return random & 0xFFFFFFFFL;
  }

  boolean deliverTo(Publisher publisher, Target target, Publication publication) {
    SubscriptionEntry entry = target.entry();
    if (isEcho(publisher, entry) || stops(publication, target)) {
      return false;
    }
    return entry.replyGate() instanceof PubAckBarrier barrier
        ? barrier.deliver(this, publisher, target, publication)
        : pass(publisher, target, publication);
  }

  private boolean stops(Publication publication, Target target) {
    return origins.stops(publication, target) || context.passesBy(target, publication);
  }

  /** Delivers a message that may go to a receiver, and may go now. */
  boolean pass(Publisher publisher, Target target, Publication publication) {
    SubscriptionEntry entry = target.entry();
    if (!entry.isWire()) {
      return entry.importTarget() instanceof ImportRoute route
          ? imports.cross(this, route, publisher, publication)
          : !withholds(entry, publication) && deliverToSink(target, publication, publisher);
    }
    if (publisher.dropsWhenStalled() && entry.outbound().stalled()) {
      return false;
    }
    return append(
        publisher,
        entry,
        publication,
        frames.write(target, publication, imports.origin(publisher, target.entry())));
  }

  /**
   * Delivers to another server that is to pick members of queue groups; a blank follows each name.
   */
  boolean deliverTo(
      Publisher publisher, Target link, Publication publication, byte[] names, int namesLength) {
    return !stops(publication, link)
        && append(
            publisher,
            link.entry(),
            publication,
            frames.write(
                link, publication, imports.origin(publisher, link.entry()), names, namesLength));
  }

  private boolean append(
      Publisher publisher, SubscriptionEntry entry, Publication publication, Frame frame) {
    Message message = publication.message();
    int bits = withholds(entry, publication) ? 0 : entry.outbound().append(entry, frame);
    if (bits == 0) {
      return false;
    }
    sent.add(entry, 1, publication.bodyLength());
    ReplyTracker replies = entry.replies();
    if (replies != null && message.replyLength() > 0) {
      replies.delivered(message.buffer(), message.replyOffset(), message.replyLength());
    }
    if (logged) {
      log(entry, message, frame);
    }
    settle(bits, entry, publisher);
    return true;
  }

  /** True if a consumer delivers a message whose own subject the receiver may not read. */
  private boolean withholds(SubscriptionEntry entry, Publication publication) {
    if (publication.isReaddressed()
        && publication.isBeyond(
            entry.link() == null ? entry.owner().readLimit() : entry.link().readLimit())) {
      withheld++;
      return true;
    }
    return false;
  }

  /** Counts the deliveries that read limits have stopped. It wraps around. */
  public int withheld() {
    return withheld;
  }

  private static void log(SubscriptionEntry entry, Message message, Frame frame) {
    boolean headers = message.headerLength() > 0 && entry.outbound().headers();
    int shown = headers ? message.headerLength() : 0;
    int size = shown + message.payloadLength();
    String line =
        frame.headText()
            + (message.replyLength() > 0 ? message.reply() + ' ' : "")
            + (headers ? shown + " " : "")
            + size;
    int start = message.payloadOffset() - shown;
    entry.owner().logDelivery(line, message.buffer(), start, shown, size);
  }

  /** The route by which the message came to the current one, null for none. */
  public ImportRoute outer() {
    return imports.outer();
  }

  /** Delivers a traced message in an account at once; true if it has receivers. */
  public boolean routeTraced(
      Publisher publisher, Account account, Publication publication, MessageTrace trace) {
    endRun();
    MessageTrace former = traced.swap(trace);
    try {
      return traced.deliver(account, publisher, publication, false);
    } finally {
      traced.swap(former);
    }
  }

  /** Delivers a traced message of another server, see {@link #routeNamed}. */
  public boolean routeTraced(
      Publisher publisher,
      MatchCache cache,
      Publication publication,
      List<byte[]> queues,
      MessageTrace trace) {
    endRun();
    MessageTrace former = traced.swap(trace);
    try {
      return traced.deliver(cache, publisher, publication, queues);
    } finally {
      traced.swap(former);
    }
  }

  /** The current trace, null for none. */
  public MessageTrace trace() {
    return traced.current();
  }

  /** Delivers a message of the server in an account at once; true if it has receivers. */
  public boolean deliverIn(Account account, Publisher publisher, Publication publication) {
    publication.origin(Origin.ON_BEHALF);
    MessageTrace former = traced.swap(null);
    try {
      return deliver(publisher, match(account, publication.message()), publication);
    } finally {
      traced.swap(former);
    }
  }

  /** Delivers a message of a service in another account, past the streams that it exports. */
  public boolean passOn(
      Account account, Publisher publisher, Publication publication, MessageTrace trace) {
    MessageTrace former = traced.swap(trace);
    try {
      return trace == null
          ? single.deliver(
              publisher, match(account, publication.message()), publication, null, true)
          : traced.deliver(account, publisher, publication, true);
    } finally {
      traced.swap(former);
    }
  }

  private MatchResult match(Account account, Message message) {
    return context
        .cache(account)
        .match(message.buffer(), message.subjectOffset(), message.subjectLength());
  }

  private boolean deliverToSink(Target target, Publication publication, Publisher publisher) {
    SubscriptionEntry entry = target.entry();
    int bits = admit(entry, 1, publication.bodyLength());
    if (bits == 0) {
      return false;
    }
    Pausable peer = publisher.pausable();
    Pausable former = peer == null ? null : peer.swapCurrent(peer);
    try {
      sinks.pass(target, publication);
    } finally {
      leave(peer, former);
    }
    settle(bits, entry, publisher);
    return !entry.isObserver();
  }

  private void deliverToSink(Target target, SinkRun messages, Publisher publisher) {
    SubscriptionEntry entry = target.entry();
    int bits = admit(entry, messages.count(), messages.bodyBytes());
    if (bits != 0) {
      Pausable peer = publisher.pausable();
      Pausable former = peer == null ? null : peer.swapCurrent(peer);
      try {
        messages.deliver(sinks, target, bits >>> COUNT_SHIFT);
      } finally {
        leave(peer, former);
      }
      settle(bits, entry, publisher);
    }
  }

  private static void leave(Pausable peer, Pausable former) {
    if (peer != null) {
      peer.swapCurrent(former);
    }
  }

  private int admit(SubscriptionEntry entry, int count, long body) {
    int bits = entry.sink() == null ? 0 : entry.outbound().admit(entry, count, body);
    if (bits != 0 && entry.outbound().hasChannel()) {
      sent.add(entry, bits >>> COUNT_SHIFT, body);
    }
    return bits;
  }

  private void settle(int bits, SubscriptionEntry entry, Publisher publisher) {
    if ((bits & FLUSH) != 0) {
      touch(entry.outbound());
    }
    if ((bits & (STALLED | PRESSED | OVERFLOW | EXHAUSTED)) == 0) {
      return;
    }
    if ((bits & (STALLED | PRESSED)) != 0
        && entry.outbound() != publisher.outbound()
        && !publisher.dropsWhenStalled()) {
      behind = entry.outbound();
      stalled |= (bits & STALLED) != 0;
    }
    memory.pin();
    try {
      if ((bits & OVERFLOW) != 0) {
        entry.owner().onOverflow(entry.outbound());
      }
      if ((bits & EXHAUSTED) != 0) {
        entry.owner().onExhausted(entry);
      }
    } finally {
      memory.unpin();
    }
  }

  public void touch(OutboundBuffer outbound) {
    flushes.add(outbound);
  }

  /** Ends the run and takes back the memory of the batch, unless a message is still under way. */
  public void freeMemory() {
    endRun();
    if (!memory.isPinned() && runMatch == null && row.isEmpty()) {
      memory.takeBack();
      run.clear();
      frames.clear();
      if (spareSinks != null) {
        spareSinks.clear();
      }
    }
  }

  /**
   * Ends the batch: appends the run, tells the sinks, and flushes every touched connection. Gives a
   * receiver that the publisher should wait for, or null.
   */
  public Backlog endBatch() {
    freeMemory();
    Backlog slowSink = sinks.endBatch();
    flushes.request();
    sent.flush();
    logged = LOG.isTraceEnabled();
    Backlog waitFor = behind == null ? slowSink : behind;
    behind = null;
    if (stalled) {
      stalled = false;
      traffic.stalled();
    }
    return waitFor;
  }
}
