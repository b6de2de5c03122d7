package io.natrium.tools.migrate.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.shared.jetstream.Leadership;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import io.natrium.tools.migrate.client.Client;
import io.natrium.tools.migrate.client.Inbox;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.NoRoomException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.Reply;
import io.natrium.tools.migrate.client.Setting;
import io.natrium.tools.migrate.client.Settings;
import io.natrium.tools.migrate.client.UnavailableException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The API of one side. Requests are repeated, so each must be idempotent. Thread: any. */
public final class JetStream {
  private static final Duration PROBE_TIME = Duration.ofSeconds(3);
  private static final int NO_ROOM = 10023;

  /** A longer list of deleted sequences does not fit into the heap, or into a server's answer. */
  private static final long MAX_DELETED =
      Math.min(4_000_000, Math.max(500_000, Runtime.getRuntime().maxMemory() / 128));

  /**
   * Natrium publishes no audit event for a read with this header, which would have to be copied.
   */
  private static final String OWN_REQUEST = "Natrium-Migrate: 1";

  private static final int FEW_DELETED = 20_000;

  /** Only one long list is read at a time. */
  private static final Object LONG_LIST = new Object();

  private final Client client;
  private final ApiPrefix prefix;
  private final Duration timeout;
  private final UnaryOperator<StreamInfo> identity;

  /** Gives up on a request after a time without an answer. */
  public JetStream(Client client, Settings settings, Duration timeout) {
    this.client = client;
    this.timeout = timeout;
    identity = UnaryOperator.identity();
    Setting setting = settings.has(Setting.JS_DOMAIN) ? Setting.JS_DOMAIN : Setting.JS_API_PREFIX;
    prefix =
        setting == Setting.JS_DOMAIN
            ? ApiPrefix.ofDomain(settings.get(setting))
            : ApiPrefix.of(settings.get(setting));
    if (!Subjects.isValidLiteral(prefix.text())) {
      throw settings.invalid(setting, "it does not make a valid subject");
    }
  }

  private JetStream(JetStream side, UnaryOperator<StreamInfo> identity) {
    client = side.client;
    prefix = side.prefix;
    timeout = side.timeout;
    this.identity = identity;
  }

  /** The same side, whose descriptions of streams pass through a function. */
  public JetStream identifiedBy(UnaryOperator<StreamInfo> function) {
    return new JetStream(this, function);
  }

  StreamInfo identify(StreamInfo stream) {
    return identity.apply(stream);
  }

  public boolean isNatrium() {
    return serverInfo().has("natrium");
  }

  /** Throws unless the connected server knows the requests of erasures. Others do not answer. */
  public void requireErasure() {
    if (!isNatrium() || serverInfo().text("natrium").matches("0\\.[0-7]\\..*")) {
      throw new RejectedException(
          RejectedException.PURGE_FAILED,
          "the " + client.side() + " cannot erase; that needs Natrium 0.8.0 or later");
    }
  }

  public Client client() {
    return client;
  }

  /** Whether it is the API of the user's own account and domain. */
  public boolean isLocal() {
    return prefix.isLocal();
  }

  public Retry retry() {
    return new Retry(timeout);
  }

  public JsonObject serverInfo() {
    return retry().run(any -> client.info());
  }

  public String subject(String request) {
    return prefix.subject(request);
  }

  /** Sends a message to any subject once, and waits for the answer. */
  public JsonObject exchange(
      String subject, String header, String body, Duration answerTime, Predicate<Reply> isAnswer) {
    try (Inbox inbox = client.inbox()) {
      send(inbox, subject, 0, header, body);
      return answer(subject, inbox.take(answerTime, isAnswer));
    }
  }

  /** Sends a request of the API, whose answer will have a tag. */
  public void send(Inbox inbox, String subject, int tag, String body) {
    send(inbox, subject, tag, OWN_REQUEST, body);
  }

  private static void send(Inbox inbox, String subject, int tag, String header, String body) {
    inbox.send(
        subject, tag, "NATS/1.0\r\n" + header + "\r\n\r\n", ByteBuffer.wrap(body.getBytes(UTF_8)));
  }

  /** Reads an answer, and throws its error. */
  public JsonObject answer(String subject, Reply reply) {
    if (!reply.status().isEmpty()) {
      throw new UnavailableException("the " + client.side() + " has no responders for " + subject);
    }
    JsonObject answer = reply.json();
    ApiError error = ApiError.in(answer).orElse(null);
    if (error == null) {
      return answer;
    }
    int code = error.errCode();
    String reason =
        "the "
            + client.side()
            + " rejects "
            + subject.replace(prefix.subject(""), "")
            + " ("
            + code
            + "): "
            + error.description();
    if (code == NO_ROOM) {
      throw new NoRoomException(reason + "; its store or heap is full");
    }
    throw error.isTemporary() || RejectedException.isOverRate(error.description())
        ? new UnavailableException(reason)
        : new RejectedException(code, reason);
  }

  public JsonObject attempt(String request, Map<String, ?> body, Duration answerTime) {
    return exchange(
        subject(request),
        OWN_REQUEST,
        body.isEmpty() ? "" : Json.text(body),
        answerTime,
        Reply::isOfApi);
  }

  public JsonObject request(String request, Map<String, ?> body) {
    return retry().run(answerTime -> attempt(request, body, answerTime));
  }

  /** Empty if the answer is the error which says that something does not exist. */
  public Optional<JsonObject> request(String request, Map<String, ?> body, int absent) {
    try {
      return Optional.of(request(request, body));
    } catch (RejectedException e) {
      e.expect(absent);
      return Optional.empty();
    }
  }

  /** Asks once for something that need not exist, be reachable or be permitted. */
  public Optional<JsonObject> probe(String subject) {
    return probe(subject, Reply::isOfApi);
  }

  private Optional<JsonObject> probe(String subject, Predicate<Reply> isAnswer) {
    try {
      return Optional.of(exchange(subject, OWN_REQUEST, "", PROBE_TIME, isAnswer));
    } catch (MigrationException | JsonException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** The user and its account; empty if the server does not say. */
  public JsonObject user() {
    serverInfo(); // a failure to connect is not a missing permission
    return probe("$SYS.REQ.USER.INFO", Reply::isOfSystem).orElse(Json.EMPTY).object("data");
  }

  /** What people call the user's account; empty if the server does not say. */
  public String accountName() {
    JsonObject user = user();
    return user.text("account_name", user.text("account"));
  }

  /** The stream that a mirror or source names, if it answers. */
  public Optional<StreamInfo> upstream(JsonObject source) {
    long askedAt = System.nanoTime();
    String subject = prefix.ofOrigin(source).subject("STREAM.INFO." + source.text("name"));
    return Optional.of(subject)
        .filter(Subjects::isValidLiteral)
        .flatMap(this::probe)
        .filter(info -> info.has("created"))
        .map(info -> new StreamInfo(info, askedAt));
  }

  /** Whether stream info says how far a source is, as from nats-server 2.15 on. */
  public boolean reportsPositions() {
    return !serverInfo().text("version").matches("2\\.1[0-4]\\..*");
  }

  public List<String> streamNames() {
    return pages("STREAM.NAMES", page -> page.texts("streams"));
  }

  /** A server that has just started may deny a stream that its cluster has. */
  public Optional<StreamInfo> findStream(String name, Map<String, ?> question) {
    return retry()
        .run(
            answerTime -> {
              long askedAt = System.nanoTime();
              try {
                JsonObject info = attempt("STREAM.INFO." + name, question, answerTime);
                return Optional.of(new StreamInfo(fromLeader(name, info), askedAt));
              } catch (RejectedException e) {
                e.expect(ApiError.STREAM_NOT_FOUND);
                if (streamNames().contains(name)) {
                  throw new UnavailableException(e.reason());
                }
                return Optional.<StreamInfo>empty();
              }
            })
        .map(identity);
  }

  /** A new description with {@link StreamInfo#deleted}; empty if there are too many. */
  public Optional<StreamInfo> withDeleted(StreamInfo known) {
    if (known.gaps() > MAX_DELETED) {
      return Optional.empty();
    }
    synchronized (known.gaps() > FEW_DELETED ? LONG_LIST : new Object()) {
      return Optional.of(stream(known.name(), Map.of("deleted_details", true)));
    }
  }

  public Optional<StreamInfo> findStream(String name) {
    return findStream(name, Map.of());
  }

  public StreamInfo stream(String name) {
    return stream(name, Map.of());
  }

  public StreamInfo stream(String name, Map<String, ?> question) {
    return findStream(name, question)
        .orElseThrow(
            () ->
                new RejectedException(
                    ApiError.STREAM_NOT_FOUND,
                    "stream " + name + " was deleted at the " + client.side()));
  }

  private JsonObject fromLeader(String name, JsonObject info) {
    if (Leadership.isLeaderless(info)) {
      throw new UnavailableException(name + " has no leader at the " + client.side());
    }
    return info;
  }

  public void update(JsonObject config) {
    request("STREAM.UPDATE." + config.text("name"), config.members());
  }

  public List<String> consumerNames(String stream) {
    return pages("CONSUMER.NAMES." + stream, page -> page.texts("consumers"));
  }

  /** The consumers of a stream, without those of this command. */
  public List<ConsumerInfo> consumers(StreamInfo of) {
    return consumers(of, any -> {});
  }

  /** Likewise, and passes each one on at once, even if another one does not answer. */
  public List<ConsumerInfo> consumers(StreamInfo of, Consumer<ConsumerInfo> onFound) {
    String stream = of.name();
    boolean isReplicated = of.json().object("cluster").has("replicas");
    // A list would wait for seconds for a reader whose server has been lost.
    List<String> names =
        consumerNames(stream).stream()
            .filter(name -> !name.startsWith(ConsumerInfo.READER))
            .toList();
    return Workers.map(
            names,
            name -> {
              Optional<ConsumerInfo> found = consumer(stream, name, isReplicated);
              found.ifPresent(onFound);
              return found;
            })
        .stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<ConsumerInfo> consumer(String stream, String name, boolean isReplicated) {
    return retry()
        .run(
            answerTime -> {
              try {
                JsonObject info =
                    attempt("CONSUMER.INFO." + stream + '.' + name, Map.of(), answerTime);
                // A member that has not started the consumer yet answers with its configuration
                // alone.
                if (!info.has("cluster") && isReplicated) {
                  throw new UnavailableException(
                      "consumer " + name + " of " + stream + " is not running");
                }
                return Optional.of(new ConsumerInfo(fromLeader(stream + " > " + name, info)));
              } catch (RejectedException e) {
                if (consumerNames(stream).contains(name) && e.code() != RejectedException.DENIED) {
                  throw new UnavailableException(e.reason());
                }
                e.expect(ApiError.CONSUMER_NOT_FOUND);
                return Optional.empty();
              }
            });
  }

  private List<String> pages(String request, Function<JsonObject, List<String>> names) {
    Set<String> all = new TreeSet<>();
    pages(request, names, all::addAll);
    return List.copyOf(all);
  }

  /** Pages overlap, so that no name is skipped when an earlier one is removed in between. */
  <T> long pages(String request, Function<JsonObject, List<T>> entries, Consumer<List<T>> onPage) {
    long offset = 0;
    while (true) {
      JsonObject page = request(request, Map.of("offset", offset));
      List<T> found = entries.apply(page);
      onPage.accept(found);
      if (found.isEmpty() || offset + found.size() >= page.number("total")) {
        return Math.max(offset + found.size(), page.number("total"));
      }
      offset += (found.size() + 1) / 2;
    }
  }

  /** The message that a get asks for, from the leader. */
  public Optional<StoredMessage> get(String stream, Map<String, ?> which) {
    return request("STREAM.MSG.GET." + stream, which, ApiError.NO_MESSAGE).map(StoredMessage::of);
  }

  /** The sequence of the last message up to another one; 0 if there is none. */
  public long lastUpTo(StreamInfo stream, long limit) {
    long found = 0;
    long low = stream.first();
    long high = limit;
    for (long probe = high; low <= high; probe = (low + high) >>> 1) {
      long next =
          next(stream.name(), probe - 1).map(StoredMessage::sequence).orElse(Long.MAX_VALUE);
      if (next > high) {
        high = probe - 1;
      } else {
        found = next;
        low = next + 1;
      }
    }
    return found;
  }

  /** The first message that was stored after a time. */
  public Optional<StoredMessage> firstAfter(String stream, Instant time) {
    return get(stream, Map.of("start_time", time.plusNanos(1).toString(), "next_by_subj", ">"));
  }

  /** The first message behind a sequence. Fails if the stream has one that it cannot read. */
  public Optional<StoredMessage> next(String stream, long after) {
    return getNext(stream, after).or(() -> nextAfterMiss(stream, after));
  }

  /**
   * Likewise, after a get has found none. nats-server gives that answer for any error of its store,
   * and while it shuts down, so only the stream's state can confirm it.
   */
  public Optional<StoredMessage> nextAfterMiss(String stream, long after) {
    StreamInfo before = stream(stream);
    if (before.messages() == 0 || before.last() <= after) {
      return Optional.empty();
    }
    Optional<StoredMessage> next = getNext(stream, after);
    if (next.isEmpty() && !hasRemoved(before, after)) {
      throw new UnavailableException(
          "the %s cannot read the messages of %s after sequence %d"
              .formatted(client.side(), stream, after));
    }
    return next;
  }

  private Optional<StoredMessage> getNext(String stream, long after) {
    return get(stream, Map.of("seq", after + 1, "next_by_subj", ">"));
  }

  /** Whether the messages of a description that are behind a sequence count as removed by now. */
  private boolean hasRemoved(StreamInfo before, long after) {
    // Natrium has an error of its own for a failed read, which spares it a long list.
    Optional<StreamInfo> detailed =
        isNatrium() && before.gaps() > FEW_DELETED ? Optional.empty() : withDeleted(before);
    StreamInfo now = detailed.orElseGet(() -> stream(before.name()));
    long from = Math.max(after + 1, now.first());
    long[] deleted = now.deleted();
    long removed =
        deleted.length < now.gaps()
            ? now.gaps()
            : Arrays.stream(deleted).filter(each -> each >= from && each <= before.last()).count();
    return removed >= before.last() + 1 - from;
  }
}
