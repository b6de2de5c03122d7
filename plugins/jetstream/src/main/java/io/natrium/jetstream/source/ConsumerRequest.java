package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.stream.SourcePosition;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.AccountHash;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Asks an origin for the consumer that a copy takes. Immutable; any thread.
 *
 * @param copying the stream that copies
 * @param domain of this server, empty for none
 */
record ConsumerRequest(CopyingStream copying, Origin origin, String domain) {

  /** The API level with consumers for this, and with identities of streams. */
  static final int LEVEL = 5;

  private static final int LEVEL_OF_SOURCING = 4;

  /** The router keeps deliveries on {@code $JS.S._…} from subscriptions with wildcards. */
  private static final String PRIVATE = "_";

  static final Duration HEARTBEAT = Duration.ofSeconds(1);
  private static final Duration NEVER_AGAIN = Duration.ofHours(22);

  /** No stream has this name, and it is no sequence. The origin's audit events show it. */
  private static final String PROBE = "are you there";

  /**
   * Makes the request.
   *
   * @param position last message that was copied
   * @param level what the origin's server is expected to know, 0 for one that knows none of it
   * @param inactive how long the consumer is to wait for the subscription
   */
  Message message(SourcePosition position, int level, Duration inactive) {
    StreamSource source = origin.source();
    StringBuilder headers = new StringBuilder("NATS/1.0\r\n");
    if (level > 0) {
      headers.append("Nats-Required-Api-Level: ").append(level).append("\r\n");
    }
    if (level >= LEVEL) {
      headers.append("Nats-Stream-Identity: ").append(position.identity()).append("\r\n");
    }
    byte[] block = level == 0 ? null : headers.append("\r\n").toString().getBytes(UTF_8);
    if (!source.consumerName().isEmpty()) {
      return Message.of(reset(), null, block, new byte[0]);
    }
    ConsumerConfig config = config(position, level >= LEVEL_OF_SOURCING, inactive);
    JsonOut json = new JsonOut().beginObject().name("stream_name").value(source.name());
    ConsumerConfigJson.write(config, json.name("config"));
    return Message.of(create(config.name()), null, block, json.endObject().bytes());
  }

  /**
   * Makes a request that every server refuses. It has the subject of the real one, since no other
   * need be permitted or exported. With {@code direct}, nats-server has the stream's leader answer,
   * so the answer takes the way of the deliveries.
   */
  Message probe() {
    JsonOut json = new JsonOut().beginObject();
    if (!origin.source().consumerName().isEmpty()) {
      return Message.of(reset(), null, null, json.name("seq").value(PROBE).endObject().bytes());
    }
    json.name("stream_name").value(PROBE);
    json.name("config").beginObject().name("direct").value(true).endObject();
    String name = origin.consumer(copying.config(), copying.account(), domain);
    return Message.of(create(name), null, null, json.endObject().bytes());
  }

  private String reset() {
    StreamSource source = origin.source();
    return origin.api("CONSUMER.RESET." + source.name() + '.' + source.consumerName());
  }

  private String create(String name) {
    String create = "CONSUMER.CREATE." + origin.source().name();
    return origin.api(filter().isEmpty() ? create : create + '.' + name + '.' + filter());
  }

  /** Empty if there is none, or several. */
  private String filter() {
    if (origin.source().subjectTransforms().isEmpty()) {
      return origin.source().filterSubject();
    }
    List<String> filters = origin.eachFilter();
    return filters.size() == 1 ? filters.get(0) : "";
  }

  private ConsumerConfig config(SourcePosition position, boolean isKnown, Duration inactive) {
    String name = origin.consumer(copying.config(), copying.account(), domain);
    String id = AccountHash.of(UUID.randomUUID().toString());
    boolean isOfMqtt =
        copying.config().name().equals(MqttQueues.STREAM) && MqttQueues.isOwn(origin.source());
    String mark = isOfMqtt ? PRIVATE : "";
    ConsumerConfig.Builder config =
        ConsumerConfig.builder()
            .name(isKnown ? name : name + '_' + id)
            .deliverSubject(origin.deliverSubject(mark + id))
            .ackPolicy(AckPolicy.NONE)
            .ackWait(NEVER_AGAIN)
            .maxDeliver(1)
            .idleHeartbeat(HEARTBEAT)
            .flowControl(true)
            .direct(true)
            .sourcing(isKnown)
            .inactiveThreshold(inactive)
            .metadata(metadata());
    start(position, config);
    List<String> filters = origin.eachFilter();
    if (filters.size() > 1) {
      config.filterSubjects(filters);
    } else {
      config.filterSubject(filter());
    }
    return config.build();
  }

  private Map<String, String> metadata() {
    String prefix = origin.isMirror() ? "_nats.mirror." : "_nats.src.";
    Map<String, String> metadata = new LinkedHashMap<>();
    metadata.put(prefix + "stream", copying.config().name());
    metadata.put(prefix + "acc", copying.account());
    if (!domain.isEmpty()) {
      metadata.put(prefix + "domain", domain);
    }
    return metadata;
  }

  /** What the configuration says of the start holds for the first message only. */
  private void start(SourcePosition position, ConsumerConfig.Builder config) {
    StreamSource source = origin.source();
    long first = position.sequence() > 0 ? position.sequence() + 1 : source.optStartSeq();
    if (first > 0) {
      config.deliverPolicy(DeliverPolicy.BY_START_SEQUENCE).optStartSeq(first);
    } else if (source.optStartTime().isPresent()) {
      config.deliverPolicy(DeliverPolicy.BY_START_TIME).optStartTime(source.optStartTime());
    } else {
      config.deliverPolicy(DeliverPolicy.ALL);
    }
  }
}
