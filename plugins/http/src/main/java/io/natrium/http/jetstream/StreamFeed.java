package io.natrium.http.jetstream;

import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.Leadership;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A stream for a reader that must miss nothing unawares. Each sequence after its start is
 * delivered, is told as a gap, or is a stored message that its filter excludes. Owner: the
 * request's loop.
 */
public final class StreamFeed {
  /** How often an idle reader looks for messages that came and went without a delivery. */
  private static final long IDLE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** A stream with more holes is not asked for their list. */
  private static final int MAX_LISTED = 1024;

  /**
   * Sequences that left the stream before they were read.
   *
   * @param isUncertain whether they may all have had other subjects than the reader's filter
   */
  public record Gap(long first, long last, boolean isUncertain) {}

  /** Takes what happens, in order. */
  public interface Listener {
    void message(MessageId id, Stored message);

    void gap(Gap gap);

    /** The reader may resume here, although it has got no such message. */
    void passed(MessageId id);
  }

  private final StreamClient stream;
  private final String filter;
  private final boolean uniqueIds;

  /** That of the client's last ID, empty for none. */
  private final String knownMark;

  private StreamReader reader;
  private Holes holes = Holes.ANY;
  private String mark = "";

  /** Nothing up to this sequence is left to tell. */
  private long told = StreamReader.UNKNOWN;

  /** Where the client would resume. */
  private long lastId = StreamReader.UNKNOWN;

  /** By when the last known state of the stream was reached, in microseconds. */
  private long stateTime;

  /**
   * The stream has reached this sequence, and the reader has yet to look at what lies before it.
   */
  private long end;

  private long nextIdleCheck = System.nanoTime() + IDLE_CHECK_NANOS;

  /** The filter is empty for none. */
  public StreamFeed(
      StreamClient stream,
      String filter,
      StreamReader.Start asked,
      Optional<MessageId> seen,
      boolean uniqueIds) {
    this.stream = stream;
    this.filter = filter;
    this.uniqueIds = uniqueIds;
    knownMark = seen.map(MessageId::mark).orElse("");
    reader =
        new StreamReader(
            stream,
            filter,
            seen.map(id -> StreamReader.Start.after(id.sequence())).orElse(asked),
            seen.map(MessageId::time).orElse(0L));
  }

  /**
   * Fails if the user may not read. Gives true if the stream is another one than the client has
   * read, and is therefore read from its start.
   */
  public CompletableFuture<Boolean> open() {
    CompletableFuture<Boolean> replaced =
        Stages.recover(
            reader
                .open()
                .thenApply(
                    pending ->
                        !knownMark.isEmpty() && !knownMark.equals(MessageId.markOf(reader.info()))),
            problem ->
                problem.status() == 409 && reader.info().isPresent() && !knownMark.isEmpty()
                    ? CompletableFuture.completedFuture(true)
                    : CompletableFuture.failedFuture(problem));
    return replaced.thenCompose(
        isReplaced ->
            (isReplaced ? startOver() : Stages.done())
                .thenApply(
                    opened -> {
                      begin(pending());
                      return isReplaced;
                    }));
  }

  private CompletableFuture<Void> startOver() {
    StreamReader former = reader;
    reader = new StreamReader(stream, filter, StreamReader.Start.after(0), 0);
    return former.close().thenCompose(closed -> reader.open()).thenRun(() -> {});
  }

  private void begin(long pending) {
    mark = uniqueIds ? MessageId.markOf(reader.info()) : "";
    learn(reader.info());
    end = holes.last();
    told = reader.cursor();
    // What was gone before a reader asked for "the first message" is no gap.
    if (told == StreamReader.UNKNOWN && pending == 0 && reader.info().isPresent()) {
      told = end;
    } else if (told == StreamReader.UNKNOWN && filter.isEmpty()) {
      told = Math.max(reader.consumer().orElseThrow().start(), holes.first() - 1);
    }
  }

  /** The ID before the first event, for a client that has asked for new messages or resumes. */
  public MessageId start() {
    return idOf(told, () -> stateTime);
  }

  private MessageId idOf(long sequence, LongSupplier storedBy) {
    lastId = sequence;
    long time = MessageId.mayStartOver(reader.info()) ? storedBy.getAsLong() : 0;
    reader.passed(sequence, time);
    return new MessageId(sequence, mark, time);
  }

  /** Tells what has happened since the last step; nothing after some quiet seconds. */
  public CompletableFuture<Void> step(Listener listener) {
    if (pending() == 0 && isBehind()) {
      return tellEnd(listener);
    }
    return reader
        .next()
        .thenCompose(
            batch -> {
              if (!batch.isEmpty()) {
                long last = batch.get(batch.size() - 1).sequence();
                long from = told == StreamReader.UNKNOWN ? batch.get(0).sequence() - 1 : told;
                boolean skips = last - from > batch.size() && !seesAll();
                return (skips ? findHoles(from) : Stages.done())
                    .thenRun(() -> batch.forEach(each -> tell(each, listener)));
              }
              end =
                  Math.max(
                      end,
                      reader
                          .info()
                          .map(info -> info.object("state").number("last_seq"))
                          .orElse(0L));
              return pending() > 0 || System.nanoTime() - nextIdleCheck > 0
                  ? tellEnd(listener)
                  : Stages.done();
            });
  }

  private long pending() {
    return reader.consumer().map(OrderedConsumer::pending).orElse(-1L);
  }

  private boolean isBehind() {
    return end > lastId && end >= told;
  }

  private void tell(Stored message, Listener listener) {
    tellGap(message.sequence() - 1, listener);
    told = Math.max(told, message.sequence());
    listener.message(idOf(message.sequence(), () -> MessageId.micros(message.time())), message);
  }

  private void tellGap(long upTo, Listener listener) {
    if (told != StreamReader.UNKNOWN && upTo > told) {
      (seesAll() ? Optional.of(new Gap(told + 1, upTo, false)) : holes.within(told + 1, upTo))
          .ifPresent(listener::gap);
    }
  }

  private boolean seesAll() {
    return filter.isEmpty() || filter.equals(">");
  }

  /** No message follows a gap at the end of the stream, so only the stream's state reveals it. */
  private CompletableFuture<Void> tellEnd(Listener listener) {
    nextIdleCheck = System.nanoTime() + IDLE_CHECK_NANOS;
    return inspect(Map.of())
        .thenCompose(
            inspected -> {
              end = holes.last();
              long last = end;
              CompletableFuture<Boolean> drained =
                  reader
                      .consumer()
                      .filter(any -> isBehind() || pending() > 0)
                      .map(OrderedConsumer::isDrained)
                      .orElse(CompletableFuture.completedFuture(false));
              return drained.thenCompose(
                  isDrained ->
                      !isDrained || !isBehind()
                          ? Stages.done()
                          : (seesAll() ? Stages.done() : findHoles(told))
                              .thenRun(
                                  () -> {
                                    tellGap(last, listener);
                                    told = last;
                                    listener.passed(idOf(last, () -> stateTime));
                                  }));
            })
        .thenRun(() -> end = StreamReader.UNKNOWN);
  }

  /** Looks after the consumer has passed: what is stored now was stored then. */
  private CompletableFuture<Void> findHoles(long after) {
    return inspect(Map.of())
        .thenCompose(
            inspected ->
                holes.unknownUpTo() > after && holes.inner() > 0 && holes.inner() <= MAX_LISTED
                    ? inspect(Map.of("deleted_details", true))
                    : Stages.done());
  }

  private CompletableFuture<Void> inspect(Map<String, ?> request) {
    return StreamClient.orNothing(stream.inspect(request))
        .thenAccept(
            info ->
                learn(
                    info.filter(now -> !Leadership.isLeaderless(now) && reader.isSameStream(now))));
  }

  private void learn(Optional<JsonObject> info) {
    info.ifPresent(
        now ->
            stateTime =
                Math.max(
                    MessageId.micros(now.text("ts")),
                    MessageId.micros(now.object("state").text("last_ts"))));
    holes = info.map(now -> holes.next(now.object("state"))).orElse(Holes.ANY);
  }

  /** Deletes the consumer. */
  public CompletableFuture<Void> close() {
    return reader.close();
  }
}
