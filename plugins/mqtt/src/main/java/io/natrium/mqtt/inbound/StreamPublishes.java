package io.natrium.mqtt.inbound;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.stream.ApplicationStreams;
import io.natrium.mqtt.stream.ListeningStream;
import io.natrium.mqtt.stream.RejectedPublishes;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.stream.StreamPubAcks;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.RoutingGate;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The publishes of a client that wait for an application's stream, and those behind them, in order.
 * Each goes to its stream first, and to all other subscribers once that has it. So the retries of a
 * refused one reach nobody. Owned by the loop.
 */
@NullMarked
final class StreamPublishes {

  private static final Logger LOG = LoggerFactory.getLogger(StreamPublishes.class);

  /** The pause before a stream without a leader is asked again. */
  private static final long SEARCH_MILLIS = 200;

  /** Bytes that the headers for the stream take at most, beside its name and its domain. */
  private static final int HEADER_BYTES = 128;

  /**
   * Why a publish reaches no subscriber.
   *
   * @param isCertain false if the stream may have stored it all the same
   * @param isPermanent whether the stream will never take it
   */
  record Refusal(String stream, String reason, boolean isCertain, boolean isPermanent) {
    String text() {
      return "stream " + stream + " has not stored the message: " + reason;
    }
  }

  /** What follows one publish. Exactly one method is called, unless the connection ends first. */
  interface Outcome {
    /** Subscribers have the message, and so has its stream unless it can never take it. */
    void routed(Message message);

    void refused(Refusal refusal);
  }

  /** Which stream the router knows among the receivers of a publish. */
  enum Reach {
    NONE,
    STREAM,
    /** One of another account, behind a service import. */
    IMPORT;

    static Reach of(RoutingGate.Receivers receivers) {
      return receivers.hasStream() ? STREAM : receivers.hasImportedStream() ? IMPORT : NONE;
    }
  }

  /** A publish moves through these in order, and may skip any but the first. */
  private enum State {
    NEW,
    /** It waits for its stream's PubAck. */
    OFFERED,
    /** It waits to be stored among the rejected publishes. */
    REJECTED,
    /** It waits only for the publishes before it. */
    SETTLED
  }

  private final MqttClient client;
  private final ClientSession session;
  private final ApplicationStreams streams;
  private final ArrayDeque<Publish> unoffered = new ArrayDeque<>(0);
  private final ArrayDeque<Publish> offered = new ArrayDeque<>(0);
  private boolean isSearching;
  private boolean isDue;
  private boolean hasLoggedReject;

  StreamPublishes(MqttClient client) {
    this.client = client;
    session = client.connection().session();
    streams = client.account().applicationStreams();
  }

  boolean isEmpty() {
    return unoffered.isEmpty() && offered.isEmpty();
  }

  /**
   * Adds a publish that has passed the server's checks.
   *
   * @param message becomes its own
   * @param messageId by which the stream knows the repeated release of a message with QoS 2, empty
   *     for any other publish
   */
  void add(Message message, int qos, Reach reach, String messageId, Outcome outcome) {
    unoffered.add(new Publish(message, qos > 0, reach, messageId, outcome));
    advance();
  }

  private void advance() {
    isDue = false;
    while (!isSearching && !unoffered.isEmpty() && unoffered.element().offer()) {
      offered.add(unoffered.remove());
    }
    while (!offered.isEmpty() && offered.element().state == State.SETTLED) {
      offered.remove().release();
    }
  }

  private void advanceLater() {
    if (!isDue) {
      isDue = true;
      client.connection().later(this::advance);
    }
  }

  /**
   * The connection has ended. Subscribers get what a stream may have, since the client need not
   * send it again. A released message with QoS 2 stays where it is kept, for the next release.
   */
  void end() {
    while (!isEmpty()) {
      Publish next = offered.isEmpty() ? unoffered.remove() : offered.remove();
      boolean mayBeStored = next.state == State.OFFERED && next.messageId.isEmpty();
      boolean needsNoStream = next.state == State.NEW && !next.isAcknowledged;
      if (next.refusal == null && (next.state == State.SETTLED || mayBeStored || needsNoStream)) {
        next.release();
      }
    }
  }

  private final class Publish implements StreamPubAcks.Listener {
    private final Message message;
    private final boolean isAcknowledged;
    private final String messageId;
    private final Outcome outcome;
    private final long since = Monotonic.nanos();
    private Reach reach;
    private boolean hasSearched;
    private State state = State.NEW;

    /** The stream that has had it, and will get it again with all subscribers. */
    private @Nullable ListeningStream stream;

    /** Whether subscribers have got it together with the stream. */
    private boolean isRouted;

    private long sequence;
    private @Nullable Refusal refusal;

    Publish(
        Message message, boolean isAcknowledged, Reach reach, String messageId, Outcome outcome) {
      this.message = message;
      this.isAcknowledged = isAcknowledged;
      this.reach = reach;
      this.messageId = messageId;
      this.outcome = outcome;
    }

    private void become(State next) {
      if (next.compareTo(state) <= 0) {
        throw new IllegalStateException(state + " cannot become " + next);
      }
      state = next;
    }

    /** Sends it to its stream, if it has one; false if it has to wait for a search. */
    boolean offer() {
      if (state != State.NEW) {
        return true;
      }
      ListeningStream found = streams.find(message);
      if (found != null && hasRoomForHeaders(found) && send(found, true)) {
        return true;
      }
      if (found == null && reach == Reach.IMPORT) {
        sendToAll(ListeningStream.IMPORTED);
        return true;
      }
      if (!isAcknowledged || !streams.mayListen(message, reach == Reach.STREAM)) {
        become(State.SETTLED);
        return true;
      }
      if (found == null || !(hasSearched || found.isUnmarked())) {
        search();
        return false;
      }
      if (hasSearched) {
        found.onUnmarked();
      }
      sendToAll(found);
      return true;
    }

    /** Another server would close its link at a larger message. */
    private boolean hasRoomForHeaders(ListeningStream to) {
      long size = (long) message.headerLength() + message.payloadLength() + HEADER_BYTES;
      return MessageOrigin.isOriginal(message)
          && size + 3L * to.address().length() + messageId.length() <= client.rights().maxPayload();
    }

    /** The routers cannot reach this stream alone, so the reply subject must be free. */
    private void sendToAll(ListeningStream to) {
      if (message.replyLength() == 0) {
        isRouted = true;
        if (!send(to, false)) {
          stream = to;
          become(State.OFFERED);
          missed("it takes no messages");
        }
      } else if (hasRoomForHeaders(to)) {
        become(State.SETTLED); // its PubAck goes to the response topic
      } else {
        refuse(new Refusal(to.name(), "the message is too close to max_payload", true, true));
      }
    }

    private boolean send(ListeningStream to, boolean isForStreamsOnly) {
      StreamPubAcks acks = client.account().pubAcks(client.connection().loop());
      byte[] headers = message.headers();
      if (isForStreamsOnly) {
        byte[] named = messageId.isEmpty() ? headers : with(headers, "Nats-Msg-Id", messageId);
        // A repetition after a crash is better than a refusal for the server's own header.
        headers = to.fits((long) named.length + message.payloadLength()) ? named : headers;
        headers = with(headers, "Nats-Expected-Address", to.address());
      }
      String reply = acks.nextReply(isForStreamsOnly);
      if (session.input().route(message.copyAs(message.subject(), reply, headers))
          == PublishResult.NO_INTEREST) {
        return false;
      }
      stream = to;
      become(State.OFFERED);
      acks.await(this);
      return true;
    }

    private void search() {
      isSearching = true;
      streams
          .search(message)
          .whenComplete((done, failure) -> client.connection().later(() -> onSearched(failure)));
    }

    private void onSearched(@Nullable Throwable failure) {
      long patience = client.accounts().options().sessions().apiTimeout().toNanos();
      if (failure != null && Monotonic.nanos() - since < patience) {
        client
            .connection()
            .loop()
            .schedule(
                () -> client.connection().later(() -> onSearchEnd(false)),
                SEARCH_MILLIS,
                TimeUnit.MILLISECONDS);
        return;
      }
      if (failure != null) {
        ListeningStream found = streams.find(message);
        String name = found == null ? "of its subject" : found.name();
        refuse(new Refusal(name, StreamException.reasonOf(failure), false, false));
      }
      onSearchEnd(true);
    }

    private void onSearchEnd(boolean isAnswered) {
      isSearching = false;
      hasSearched = isAnswered;
      reach = isAnswered && reach == Reach.STREAM ? Reach.NONE : reach;
      advance();
    }

    @Override
    public ListeningStream stream() {
      return requireNonNull(stream);
    }

    @Override
    public void stored(Message pubAck) {
      if (message.replyLength() > 0) {
        sequence = PubAck.read(pubAck.payload()).map(PubAck::sequence).orElse(0L);
      }
      become(State.SETTLED);
      advanceLater();
    }

    @Override
    public void refused(PubAck pubAck) {
      ApiError error = pubAck.error().orElseThrow();
      boolean isPermanent = stream().refusesForEver(message, error);
      boolean hasReasonCode = client.version() == 5 && messageId.isEmpty();
      if (isPermanent && !hasReasonCode) {
        reject(pubAck.stream(), error.description());
        return;
      }
      Refusal why =
          new Refusal(pubAck.stream(), error.description(), isCertain(error), isPermanent);
      if (error.errCode() == ApiError.STREAM_NOT_FOUND) {
        settleIfDeleted(() -> refuse(why));
      } else {
        refuse(why);
      }
    }

    private void reject(String by, String reason) {
      become(State.REJECTED);
      client
          .account()
          .rejects()
          .store(message, by, reason)
          .whenComplete(
              (stored, failure) ->
                  client.connection().later(() -> onRejected(by, reason, failure)));
    }

    private void onRejected(String by, String reason, @Nullable Throwable failure) {
      if (failure == null) {
        if (!hasLoggedReject) {
          hasLoggedReject = true;
          LOG.warn(
              "{} - {}; such messages are kept in {}",
              client.connection().name(),
              new Refusal(by, reason, true, true).text(),
              RejectedPublishes.STREAM);
        }
        become(State.SETTLED);
        advance();
      } else {
        String both = reason + "; nor can it be kept: " + StreamException.reasonOf(failure);
        refuse(new Refusal(by, both, true, true));
      }
    }

    @Override
    public void unanswered(String why) {
      refuse(new Refusal(stream().name(), why, false, false));
    }

    @Override
    public void missed(String why) {
      settleIfDeleted(() -> unanswered(why));
    }

    /** The first search asks for this stream, and the second one for another on the subject. */
    private void settleIfDeleted(Runnable otherwise) {
      if (!isAcknowledged || stream().equals(ListeningStream.IMPORTED)) {
        otherwise.run();
        return;
      }
      streams
          .search(message)
          .thenCompose(
              done ->
                  streams.find(message) == null
                      ? streams.search(message)
                      : CompletableFuture.completedStage(null))
          .whenComplete(
              (done, failure) ->
                  client
                      .connection()
                      .later(
                          () -> {
                            if (failure == null && streams.find(message) == null) {
                              become(State.SETTLED);
                              advance();
                            } else {
                              otherwise.run();
                            }
                          }));
    }

    /** It may have missed its stream, and needs none unless another has taken the subject. */
    @Override
    public void onStreamDeleted(BooleanSupplier endWait) {
      Runnable settle =
          () -> {
            if (streams.find(message) == null && endWait.getAsBoolean()) {
              become(State.SETTLED);
              advance();
            }
          };
      streams.search(message).thenRun(() -> client.connection().later(settle));
    }

    /** A message with QoS 0 goes on as if it had not waited, so that the stream counts the drop. */
    private void refuse(Refusal why) {
      if (isAcknowledged) {
        refusal = why;
      } else if (why.isCertain()) {
        stream = null;
      }
      become(State.SETTLED);
      advanceLater();
    }

    void release() {
      if (refusal != null) {
        outcome.refused(refusal);
        return;
      }
      if (stream == null) {
        session.input().route(message);
      } else if (!isRouted) {
        byte[] headers = with(message.headers(), "Nats-Expected-Stored", stream.stored(sequence));
        String reply = message.replyLength() == 0 ? null : message.reply();
        session.input().route(message.copyAs(message.subject(), reply, headers));
      }
      outcome.routed(message);
    }
  }

  /** A leader that steps down fails what is in flight, which the next one may still commit. */
  private static boolean isCertain(ApiError error) {
    return !error.isTemporary() || error.code() == 429;
  }

  private static byte[] with(byte[] headers, String name, String value) {
    return HeaderBlock.with(new String(headers, ISO_8859_1), name, value);
  }
}
