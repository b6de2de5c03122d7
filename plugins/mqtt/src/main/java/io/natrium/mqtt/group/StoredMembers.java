package io.natrium.mqtt.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The stored sessions that may be members of each group. Nobody is told when a record is deleted or
 * expires, so a member counts only once its record has been read. Owned by the plugin's thread.
 */
final class StoredMembers {
  /** Records that are read for one question. */
  private static final int MAX_READS = 256;

  private final GroupContext context;
  private final StreamApi api;
  private final Consumer<TopicSubscription> onGroup;

  /** By group and client, the sequence of the record. Those that were read last are at the end. */
  private final Map<String, Map<String, Long>> byGroup = new HashMap<>();

  /** The last record that was taken, and the last one that was then the end of the stream. */
  private long taken;

  private long completeAt;

  /** Tells {@code onGroup} of the first member of a group. */
  StoredMembers(GroupContext context, Consumer<TopicSubscription> onGroup) {
    this.context = context;
    this.onGroup = onGroup;
    api = context.api();
  }

  void onRestart() {
    taken = 0;
    completeAt = 0;
  }

  void onRecord(String client, StoredSession session, long sequence, boolean isLast) {
    add(client, session.subscriptions(), sequence);
    taken = sequence;
    completeAt = isLast ? sequence : completeAt;
  }

  private void add(String client, List<TopicSubscription> subscriptions, long sequence) {
    for (TopicSubscription each : subscriptions) {
      if (each.isShared()) {
        String group = GroupConsumer.nameOf(each.filter());
        if (!has(group)) {
          onGroup.accept(each);
        }
        byGroup.computeIfAbsent(group, first -> new LinkedHashMap<>()).put(client, sequence);
      }
    }
  }

  boolean has(String group) {
    return byGroup.containsKey(group);
  }

  /** Reads records until one is of a member; runs {@code onEnded} for each that is not. */
  CompletionStage<Boolean> confirmOne(String group, Runnable onEnded) {
    return confirmOne(group, onEnded, MAX_READS);
  }

  private CompletionStage<Boolean> confirmOne(String group, Runnable onEnded, int reads) {
    Map<String, Long> members = byGroup.get(group);
    if (members == null || reads == 0) {
      return CompletableFuture.completedStage(false);
    }
    Map.Entry<String, Long> first = Map.Entry.copyOf(members.entrySet().iterator().next());
    return StreamApi.unless(
            ApiError.STREAM_NOT_FOUND, api.last(MqttStreams.SESSIONS, prefix() + first.getKey()))
        .thenComposeAsync(
            found -> {
              if (found.flatMap(it -> it).filter(it -> isMember(it, group)).isPresent()) {
                members.put(first.getKey(), members.remove(first.getKey()));
                return CompletableFuture.completedStage(true);
              }
              members.remove(first.getKey(), first.getValue()); // unless it has subscribed again
              if (members.isEmpty()) {
                byGroup.remove(group);
              }
              onEnded.run();
              return confirmOne(group, onEnded, reads - 1);
            },
            context.thread());
  }

  private static boolean isMember(Stored record, String group) {
    return subscriptionsOf(record.message().payload()).stream()
        .anyMatch(each -> each.isShared() && GroupConsumer.nameOf(each.filter()).equals(group));
  }

  private static List<TopicSubscription> subscriptionsOf(byte[] record) {
    try {
      return StoredSession.read(JsonObject.read(new String(record, UTF_8))).subscriptions();
    } catch (PacketException | JsonException noSession) {
      return List.of(); // the watch of the stream logs a damaged record
    }
  }

  /** Gives true when it knows every session that was stored before the call. */
  CompletionStage<Boolean> catchUp() {
    return api.fromLeader("STREAM.INFO." + MqttStreams.SESSIONS)
        .thenApply(info -> info.object("state").number("last_seq"))
        .thenComposeAsync(last -> readAfter(taken, last, MAX_READS), context.thread());
  }

  /** It reads past {@code last}, because a session that is written again moves there. */
  private CompletionStage<Boolean> readAfter(long sequence, long last, int reads) {
    if (completeAt >= last || reads == 0) {
      return CompletableFuture.completedStage(completeAt >= last);
    }
    return api.next(MqttStreams.SESSIONS, sequence)
        .thenComposeAsync(
            found -> {
              if (found.isEmpty()) {
                return CompletableFuture.completedStage(true);
              }
              Stored record = found.get();
              add(
                  record.message().subject().substring(prefix().length()),
                  subscriptionsOf(record.message().payload()),
                  record.sequence());
              return readAfter(Math.max(taken, record.sequence()), last, reads - 1);
            },
            context.thread());
  }

  private String prefix() {
    return api.prefixOf(MqttStreams.SESSIONS);
  }
}
