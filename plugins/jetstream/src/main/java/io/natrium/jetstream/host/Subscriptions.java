package io.natrium.jetstream.host;

import io.natrium.jetstream.config.PersistMode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.direct.DirectGets;
import io.natrium.jetstream.ingest.OpenBatches;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.ingest.SchemaCheck;
import io.natrium.jetstream.ingest.SchemaService;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.shard.Junction;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.LeaderlessDrops;
import io.natrium.jetstream.stream.Replica;
import io.natrium.jetstream.stream.StandbyIntake;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.LastingSink;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Subscribes the streams of a shard to their subjects while they are there. Owner: the shard. */
final class Subscriptions implements StreamTable.Listener {

  private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);
  private static final String DIRECT_GET = "$JS.API.DIRECT.GET.";

  /** The queue group of the replicas and mirrors that answer direct gets. */
  private static final String READERS = "_sys_";

  /**
   * MQTT leaves the messages on a stream's subjects to that stream, so it must know them at once.
   */
  private static final String NEW_SUBJECTS = "$MQTT.sub.subjects";

  private static final MessageSink IGNORES = message -> {};

  private static final int MOST_MESSAGES = 100_000;
  private static final long MOST_BYTES = 128 << 20;

  /**
   * What a stream is subscribed to. Only a mirror has {@code originGets}. The {@code entrance}
   * takes the publishes that no other replica gets.
   */
  private record Interest(
      MessageSink entrance,
      MessageSink publishes,
      MessageSink gets,
      MessageSink originGets,
      Map<String, Subscription> bySubject,
      Map<String, Subscription> observing) {

    /** What is to be subscribed to with the configuration and the role of a stream. */
    Map<String, MessageSink> wanted(Stream stream) {
      StreamConfig config = stream.config();
      Replica replica = stream.replica();
      Map<String, MessageSink> wanted = new LinkedHashMap<>();
      if (stream.lifecycle().isStandby() && (replica == null || replica.takesPublishes())) {
        wanted.put(StandbyIntake.SUBJECT + config.name(), publishes);
      }
      if (!stream.lifecycle().servesClients()) {
        return wanted;
      }
      if (replica == null || replica.takesPublishes()) {
        if (!config.noAck()) {
          config
              .subjects()
              .forEach(subject -> wanted.put(Outbox.PUB_ACK_MARKER + subject, IGNORES));
        }
        config.subjects().forEach(subject -> wanted.put(subject, publishes));
      }
      if (config.allowDirect() && (replica == null || replica.takesGets())) {
        wanted.put(DIRECT_GET + config.name(), gets);
        wanted.put(DIRECT_GET + config.name() + ".>", gets);
      }
      if (config.mirrorDirect()
          && stream.copying().isCaughtUp()
          && (replica == null || replica.takesGets())) {
        // A mirror of some subjects would say that the others have no message.
        config
            .mirror()
            .filter(
                origin -> origin.filterSubject().isEmpty() && origin.subjectTransforms().isEmpty())
            .ifPresent(
                origin -> {
                  wanted.putIfAbsent(DIRECT_GET + origin.name(), originGets);
                  wanted.putIfAbsent(DIRECT_GET + origin.name() + ".>", originGets);
                });
      }
      return wanted;
    }
  }

  private final Shard shard;
  private final Function<String, LocalStreams> accounts;
  private final Supplier<JetStreamOptions> options;
  private final OpenBatches batches;
  private final SchemaService schemas;
  private final Runnable wake;
  private final Map<Stream, Interest> interests = new HashMap<>();

  Subscriptions(
      Shard shard,
      Function<String, LocalStreams> accounts,
      Supplier<JetStreamOptions> options,
      OpenBatches batches,
      SchemaService schemas) {
    this.schemas = schemas;
    wake = () -> shard.execute(() -> {});
    this.shard = shard;
    this.accounts = accounts;
    this.options = options;
    this.batches = batches;
  }

  @Override
  public Stream make(long number, StreamState state) {
    StorageUsage usage = accounts.apply(state.account()).bytes();
    Stream stream =
        new Stream(
            number,
            state,
            shard.log(),
            usage,
            batches,
            options.get().domain(),
            shard.clock(),
            shard.buffers());
    stream.validateWith(new SchemaCheck.Context(schemas, state.account(), wake));
    return stream;
  }

  @Override
  public void changed(Stream stream) {
    Interest interest = interests.computeIfAbsent(stream, this::interest);
    Outbox outbox = shard.outbox(stream.account());
    stream.outbox(outbox);
    subscribe(outbox.client(), stream, interest);
    if (stream.decides() && !stream.config().isStandby() && !stream.config().isIncomplete()) {
      shard.sources().changed(stream.copying());
    } else if (!stream.lifecycle().isEnding()) {
      shard.sources().paused(stream.copying());
    }
    accounts.apply(stream.account()).put(shard, stream, interest.entrance(), interest.gets());
  }

  private static void subscribe(InternalClient client, Stream stream, Interest interest) {
    Map<String, Subscription> present = interest.bySubject();
    Map<String, MessageSink> wanted = interest.wanted(stream);

    boolean hasNewSubject =
        stream.config().subjects().stream()
            .anyMatch(it -> wanted.containsKey(it) && !present.containsKey(it));
    // The new ones first, so that a subject of both configurations always has a subscription.
    wanted.forEach(
        (subject, sink) ->
            present.computeIfAbsent(
                subject,
                any ->
                    client.subscribe(
                        subject,
                        sink == interest.publishes() || sink == IGNORES ? null : READERS,
                        new LastingSink(sink))));
    if (hasNewSubject && client.hasLiteralInterest(NEW_SUBJECTS)) {
      JsonOut notice = new JsonOut().beginObject().optional("domain", stream.domain());
      StreamConfigJson.write(stream.config(), notice.name("config"));
      client.publish(NEW_SUBJECTS, notice.endObject().bytes());
    }
    // Between the two, so that each publish is either taken or counted.
    observe(client, stream, interest.observing());
    for (String subject : List.copyOf(present.keySet())) {
      if (!wanted.containsKey(subject)) {
        end(client, stream, present.remove(subject));
      }
    }
  }

  /** Watches the subjects of a stream that has no leader, so that its drops are counted. */
  private static void observe(
      InternalClient client, Stream stream, Map<String, Subscription> present) {
    Optional<LeaderlessDrops> drops =
        Optional.ofNullable(stream.replica())
            .filter(replica -> !replica.takesPublishes() && stream.lifecycle().servesClients())
            .flatMap(Replica::leaderless);
    List<String> wanted = drops.isPresent() ? stream.config().subjects() : List.of();
    for (String subject : List.copyOf(present.keySet())) {
      if (!wanted.contains(subject)) {
        client.unsubscribe(present.remove(subject));
      }
    }
    for (String subject : wanted) {
      present.computeIfAbsent(subject, any -> client.subscribe(subject, null, drops.get()));
    }
  }

  /**
   * A publish that comes after a change of leader gets no answer: the next leader may have it too.
   */
  private static void end(InternalClient client, Stream stream, Subscription subscription) {
    boolean keepsLeading =
        stream.lifecycle().isOpen()
            && (stream.replica() == null || stream.replica().takesPublishes());
    if (keepsLeading || stream.lifecycle().isEnding() || READERS.equals(subscription.queue())) {
      client.drain(subscription);
    } else {
      client.unsubscribe(subscription);
    }
  }

  private Interest interest(Stream stream) {
    int messages = options.get().maxBufferedMsgs();
    long bytes = options.get().maxBufferedSize();
    stream.copying().onCaughtUp(() -> shard.execute(() -> shard.table().announce(stream)));
    if (stream.config().persistMode() == PersistMode.ASYNC) {
      LOG.info(
          "Stream '{} > {}' may lose its last acknowledged messages with the power, as persist_mode says",
          stream.account(),
          stream.name());
    }
    MessageSink entrance =
        shard.entrance(
            stream, messages > 0 ? messages : MOST_MESSAGES, bytes > 0 ? bytes : MOST_BYTES);
    Junction junction = shard.queues().junction(stream.number());
    return new Interest(
        entrance,
        shard.replicas() == null ? entrance : junction.connect(Junction.Kind.PUBLISH, entrance),
        junction.connect(
            Junction.Kind.GET, shard.readerSink(stream.number(), new DirectGets(stream, shard))),
        stream.config().mirror().isPresent() || stream.config().isRestoring()
            ? originGets(stream)
            : null,
        new HashMap<>(),
        new HashMap<>());
  }

  /**
   * A mirror passes a get on to an origin on this server, which has the later messages (DGET-08).
   */
  private MessageSink originGets(Stream mirror) {
    LocalStreams streams = accounts.apply(mirror.account());
    Receiver own = new DirectGets(mirror, shard);
    return shard.sink(
        mirror.number(),
        (request, now) -> {
          String origin = mirror.config().mirror().map(StreamSource::name).orElse(mirror.name());
          if (!streams.directGet(origin, request)) {
            own.receive(request, now);
          }
        });
  }

  @Override
  public void rejected() {
    shard.sources().rejected();
  }

  @Override
  public void removed(Stream stream) {
    shard.sources().removed(stream.copying());
    accounts.apply(stream.account()).remove(stream);
    shard.queues().remove(stream);
    shard.buffers().transforms.clear();
    Interest interest = interests.remove(stream);
    if (interest != null) {
      interest.bySubject().values().forEach(each -> stream.outbox().client().drain(each));
      interest.observing().values().forEach(each -> stream.outbox().client().unsubscribe(each));
    }
  }

  @Override
  public void alarm(Stream stream, long time) {
    shard.alarm(stream, time);
  }
}
