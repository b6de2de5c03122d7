package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Subscribes the streams of a shard to their subjects while they are there. Owner: the shard. */
final class Subscriptions implements StreamTable.Listener {

  private static final String DIRECT_GET = "$JS.API.DIRECT.GET.";

  /** The queue group of the replicas that answer direct gets. */
  private static final String READERS = "_sys_";

  private static final long SECOND = 1_000_000_000;
  private static final int MOST_MESSAGES = 100_000;
  private static final long MOST_BYTES = 128 << 20;

  /** What a stream is subscribed to. */
  private record Interest(
      MessageSink publishes, MessageSink gets, Map<String, Subscription> bySubject) {

    /** What is to be subscribed to with the configuration and the role of a stream. */
    Map<String, MessageSink> wanted(Stream stream) {
      StreamConfig config = stream.config();
      StreamReplica replica = stream.replica();
      Map<String, MessageSink> wanted = new LinkedHashMap<>();
      if (replica == null || replica.takesPublishes()) {
        config.subjects().forEach(subject -> wanted.put(subject, publishes));
      }
      if (config.allowDirect() && (replica == null || replica.takesGets())) {
        wanted.put(DIRECT_GET + config.name(), gets);
        wanted.put(DIRECT_GET + config.name() + ".>", gets);
      }
      return wanted;
    }
  }

  private final Shard shard;
  private final Function<String, LocalStreams> accounts;
  private final Supplier<JetStreamOptions> options;
  private final OpenBatches batches;
  private final Map<Stream, Interest> interests = new HashMap<>();

  Subscriptions(
      Shard shard,
      Function<String, LocalStreams> accounts,
      Supplier<JetStreamOptions> options,
      OpenBatches batches) {
    this.shard = shard;
    this.accounts = accounts;
    this.options = options;
    this.batches = batches;
  }

  @Override
  public Stream make(long number, StreamState state) {
    StorageUsage usage = accounts.apply(state.account()).bytes();
    return new Stream(number, state, shard.log(), usage, batches, options.get().domain());
  }

  @Override
  public void changed(Stream stream) {
    Interest interest = interests.computeIfAbsent(stream, this::interest);
    Outbox outbox = shard.outbox(stream.account());
    if (outbox == null) {
      shard.alarm(stream, shard.now() + SECOND); // its account may come with a reload
    } else {
      stream.outbox(outbox);
      subscribe(outbox.client(), stream, interest);
      if (stream.decides()) {
        shard.sources().changed(stream.copying());
      } else {
        shard.sources().paused(stream.copying());
      }
    }
    accounts.apply(stream.account()).put(shard, stream, interest.publishes());
  }

  private void subscribe(InternalClient client, Stream stream, Interest interest) {
    Map<String, Subscription> present = interest.bySubject();
    Map<String, MessageSink> wanted = interest.wanted(stream);
    String readers = shard.replicas() == null ? null : READERS;
    for (String subject : List.copyOf(present.keySet())) {
      if (!wanted.containsKey(subject)) {
        client.unsubscribe(present.remove(subject));
      }
    }
    wanted.forEach(
        (subject, sink) ->
            present.computeIfAbsent(
                subject,
                any -> client.subscribe(subject, sink == interest.gets() ? readers : null, sink)));
  }

  private Interest interest(Stream stream) {
    int messages = options.get().maxBufferedMsgs();
    long bytes = options.get().maxBufferedSize();
    return new Interest(
        shard.entrance(
            stream, messages > 0 ? messages : MOST_MESSAGES, bytes > 0 ? bytes : MOST_BYTES),
        shard.directGets(stream),
        new HashMap<>());
  }

  @Override
  public void rejected() {
    shard.sources().rejected();
  }

  @Override
  public void removed(Stream stream) {
    shard.sources().removed(stream.copying());
    accounts.apply(stream.account()).remove(stream);
    Interest interest = interests.remove(stream);
    if (interest != null) {
      interest.bySubject().values().forEach(each -> stream.outbox().client().unsubscribe(each));
    }
  }

  @Override
  public void alarm(Stream stream, long time) {
    shard.alarm(stream, time);
  }
}
