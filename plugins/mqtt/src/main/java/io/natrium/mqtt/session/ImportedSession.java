package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.ConnectProperties;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.topic.Topics;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A session that nats-server has stored, with a consumer for each subscription. Thread: any.
 *
 * @param fields the record of the session
 */
record ImportedSession(StreamApi api, JsonObject fields) {

  /** The start where no message waits. */
  static final long NOTHING = Long.MAX_VALUE;

  /** The session for the user who resumes it first; nats-server does not note whose it is. */
  StoredSession session(String user) throws PacketException {
    JsonObject subjects = fields.object("subs");
    List<TopicSubscription> subscriptions = new ArrayList<>();
    for (String subject : subjects.members().keySet()) {
      byte[] filter = filter(subject);
      subscriptions.add(TopicSubscription.of(filter, (int) subjects.number(subject), 0, 0));
    }
    String id = fields.text("id");
    long expiry = fields.flag("clean") ? 0 : ConnectProperties.FOR_EVER;
    return new StoredSession(
        id,
        SessionOwner.named(user),
        AccountHash.of(id),
        expiry,
        Presence.NEW,
        StoredSession.Progress.NONE,
        subscriptions);
  }

  static byte[] filter(String subject) {
    byte[] bytes =
        subject
            .replaceAll("(?<![^.])\\*(?![^.])", "+")
            .replaceAll("(?<![^.])>$", "#")
            .getBytes(UTF_8);
    return Topics.topicOf(bytes, 0, bytes.length);
  }

  private List<String> consumers() {
    JsonObject all = fields.object("cons");
    return all.members().keySet().stream()
        .map(key -> all.object(key).text("durable_name"))
        .toList();
  }

  /** The sequence of the first message that waits for any of its subscriptions. */
  CompletionStage<Long> start() {
    CompletionStage<Long> first = CompletableFuture.completedStage(NOTHING);
    for (String name : consumers()) {
      CompletionStage<JsonObject> info =
          api.fromLeader("CONSUMER.INFO." + MqttStreams.MESSAGES + '.' + name);
      first =
          first.thenCombine(
              StreamApi.unless(ApiError.CONSUMER_NOT_FOUND, info).thenCompose(this::firstWaiting),
              Math::min);
    }
    return first;
  }

  private CompletionStage<Long> firstWaiting(Optional<JsonObject> found) {
    if (found.isEmpty()
        || found.get().number("num_ack_pending") + found.get().number("num_pending") == 0) {
      return CompletableFuture.completedStage(NOTHING);
    }
    JsonObject info = found.get();
    long done =
        info.object(info.number("num_ack_pending") > 0 ? "ack_floor" : "delivered")
            .number("stream_seq");
    String filter = info.object("config").text("filter_subject");
    return api.request(
            "STREAM.MSG.GET." + MqttStreams.MESSAGES,
            out -> out.name("seq").value(done + 1).name("next_by_subj").value(filter))
        .thenApply(answer -> answer.object("message").number("seq"));
  }

  /** Creates its consumers as recorded, since a nats-server may still serve the session. */
  CompletionStage<Void> rebuild() {
    JsonObject all = fields.object("cons");
    return CompletableFuture.allOf(
        all.members().keySet().stream()
            .map(all::object)
            .filter(config -> Subjects.isValidLiteral(config.text("durable_name")))
            .map(
                config ->
                    StreamApi.unless(StreamException.CONSUMER_EXISTS, create(config))
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletionStage<JsonObject> create(JsonObject config) {
    return api.request(
        "CONSUMER.CREATE." + MqttStreams.MESSAGES + '.' + config.text("durable_name"),
        out -> {
          out.name("stream_name").value(MqttStreams.MESSAGES).name("action").value("create");
          out.name("config").tree(config.members());
        });
  }

  CompletionStage<Void> deleteConsumers() {
    return CompletableFuture.allOf(
        consumers().stream()
            .map(name -> SessionConsumer.delete(api, name).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }
}
