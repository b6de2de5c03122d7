package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.ErasureMark;
import io.natrium.jetstream.messages.Preparation;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.meta.AssignedConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.stream.ErasurePlan;
import io.natrium.jetstream.stream.ErasureStatus;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The streams of an account as code sees them that runs beside one of them: it knows the
 * configurations of the whole cluster, and reads and writes the replicas of this server. Only a
 * restore creates, updates and deletes by this way. Thread: any.
 */
record ClusterStreams(
    String account, Node node, Decisions decisions, StreamLeaders leaders, Access access)
    implements AccountStreams {

  private static final String PUBLISH = "publish";

  /** Takes what other servers publish to the streams that this server leads. */
  static void serve(Node node, StreamLeaders leaders) {
    leaders.serve(
        PUBLISH,
        fields -> {
          StreamId id = StreamId.read(fields);
          Base64.Decoder base64 = Base64.getDecoder();
          node.local()
              .streams(id.account())
              .publish(
                  id.name(),
                  Message.of(
                      fields.text("subject"),
                      fields.text("reply"),
                      base64.decode(fields.text("headers")),
                      base64.decode(fields.text("payload"))));
          return CompletableFuture.completedStage(Map.of());
        });
  }

  private AccountStreams local() {
    return node.local().streams(account).as(access);
  }

  @Override
  public AccountStreams as(Access other) {
    return new ClusterStreams(account, node, decisions, leaders, other);
  }

  private boolean exists(Assignment stream) {
    return access == Access.SERVER || !node.isBeingRestored(stream);
  }

  @Override
  public List<String> names() {
    return names(node.state().streams(account));
  }

  @Override
  public List<StreamConfig> configs() {
    return node.state().streams(account).stream()
        .filter(this::exists)
        .map(Assignment::config)
        .toList();
  }

  @Override
  public List<String> namesOverlapping(String subject) {
    return names(node.state().streamsOverlapping(account, subject));
  }

  private List<String> names(List<Assignment> streams) {
    return streams.stream().filter(this::exists).map(stream -> stream.id().name()).toList();
  }

  @Override
  public Optional<StreamConfig> config(String name) {
    return node.state().stream(new StreamId(account, name))
        .filter(this::exists)
        .map(Assignment::config)
        .or(() -> local().config(name));
  }

  @Override
  public CompletionStage<StreamInfo> create(StreamConfig config) {
    return assign(Decision.RESTORE, config);
  }

  @Override
  public CompletionStage<StreamInfo> update(StreamConfig config) {
    return assign(Decision.UPDATE, config);
  }

  private CompletionStage<StreamInfo> assign(Decision decision, StreamConfig config) {
    StreamId id = new StreamId(account, config.name());
    Map<String, Object> arguments = id.fields();
    arguments.putAll(Map.of("config", AssignedConfig.of(config).json(), "peer", node.self()));
    Deadline deadline = node.environment().requestDeadline();
    return decisions
        .ask(decision, arguments, deadline)
        .thenCompose(
            changed ->
                node.control()
                    .await(
                        () ->
                            node.isConfigured(node.state().require(id))
                                && node.state().require(id).change().isEmpty(),
                        deadline))
        .thenCompose(settled -> info(config.name()));
  }

  /** Deletes only this server's unfinished restore. An older meta leader would not check that. */
  @Override
  public CompletionStage<Void> delete(String name) {
    StreamId id = new StreamId(account, name);
    Map<String, Object> arguments = id.fields();
    arguments.put("peer", node.self());
    return node.meta()
        .sync(node.environment().requestDeadline())
        .thenCompose(
            current -> {
              ErrorCode.STREAM_NOT_FOUND.when(!node.state().require(id).isRestoredBy(node.self()));
              return decisions.ask(
                  Decision.DELETE, arguments, node.environment().requestDeadline());
            })
        .thenAccept(changed -> {});
  }

  /** A message that does not arrive gets no acknowledgement, and its publisher sends it again. */
  @Override
  public boolean publish(String name, Message message) {
    StreamId id = new StreamId(account, name);
    if (node.leads(id)) {
      return local().publish(name, message);
    }
    if (node.state().stream(id).filter(this::exists).isEmpty()) {
      return false;
    }
    Base64.Encoder base64 = Base64.getEncoder();
    Map<String, Object> fields =
        Map.of(
            "subject",
            message.subject(),
            "reply",
            Objects.toString(message.reply(), ""),
            "headers",
            message.headerLength() == 0 ? "" : base64.encodeToString(message.headers()),
            "payload",
            base64.encodeToString(message.payload()));
    leaders.call(
        id, PUBLISH, fields, StreamLeaders.Need.ONCE, node.environment().requestDeadline());
    return true;
  }

  @Override
  public String offline(String name) {
    return local().offline(name);
  }

  @Override
  public Usage usage() {
    return local().usage();
  }

  @Override
  public <T> CompletionStage<T> info(
      String name, Preparation preparation, BiFunction<StreamInfo, StoredMessages, T> body) {
    return local().info(name, preparation, body);
  }

  @Override
  public CompletionStage<Long> purge(String name, Purge purge) {
    return local().purge(name, purge);
  }

  @Override
  public CompletionStage<ErasurePlan> planErasure(String name, List<String> filters) {
    return local().planErasure(name, filters);
  }

  @Override
  public CompletionStage<Long> erase(String name, ErasurePlan plan, String id) {
    return local().erase(name, plan, id);
  }

  @Override
  public CompletionStage<Void> eraseCopy(String name, String origin, ErasureMark mark) {
    return local().eraseCopy(name, origin, mark);
  }

  @Override
  public CompletionStage<ErasureStatus> erasureStatus(String name) {
    return local().erasureStatus(name);
  }

  @Override
  public CompletionStage<Long> prune(String name, String origin, long[] ranges) {
    return local().prune(name, origin, ranges);
  }

  @Override
  public CompletionStage<Void> deleteMessage(String name, long sequence, boolean erase) {
    return local().deleteMessage(name, sequence, erase);
  }

  @Override
  public CompletionStage<Void> copy(String name, Consumer<CopyingStream> body) {
    return local().copy(name, body);
  }

  @Override
  public <T> CompletionStage<T> get(String name, Get get, Function<Record, T> reader) {
    return local().get(name, get, reader);
  }

  @Override
  public <T> CompletionStage<T> read(String name, Function<StoredMessages, T> body) {
    return local().read(name, body);
  }

  @Override
  public <T> CompletionStage<T> read(
      String name, Preparation preparation, Function<StoredMessages, T> body) {
    return local().read(name, preparation, body);
  }

  @Override
  public <T> CompletionStage<T> peek(String name, Function<StoredMessages, T> body) {
    return local().peek(name, body);
  }
}
