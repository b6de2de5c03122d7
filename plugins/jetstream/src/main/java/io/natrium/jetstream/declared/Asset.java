package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.spi.config.Position;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A declared stream or consumer, as the API takes it. Immutable.
 *
 * @param path its name in subjects
 * @param request the JSON that creates it
 * @param config the JSON that its info should have
 * @param after the other stream that should exist first, if it is declared
 */
record Asset(
    Kind kind,
    String account,
    String stream,
    String path,
    Position position,
    String request,
    String config,
    Optional<String> after) {

  enum Kind {
    STREAM(ErrorCode.STREAM_NOT_FOUND),
    CONSUMER(ErrorCode.CONSUMER_NOT_FOUND);

    final ErrorCode missing;

    Kind(ErrorCode missing) {
      this.missing = missing;
    }
  }

  /** Identifies an asset, because the name of a stream has no dot. */
  record Name(String account, String path) {}

  /** Consumers follow their stream at once, because an interest stream is closed until then. */
  static List<Asset> inOrder(List<DeclaredStream> streams) {
    List<Asset> all = new ArrayList<>();
    List<Asset> needOtherStreams = new ArrayList<>();
    for (DeclaredStream stream : streams) {
      all.add(of(stream));
      for (DeclaredStream.Consumer declared : stream.consumers()) {
        Asset consumer = of(stream, declared);
        (consumer.after().isEmpty() ? all : needOtherStreams).add(consumer);
      }
    }
    all.addAll(needOtherStreams);
    return List.copyOf(all);
  }

  static Asset of(DeclaredStream stream) {
    StreamConfig config = stream.config();
    String json = json(config);
    return new Asset(
        Kind.STREAM,
        stream.account(),
        config.name(),
        config.name(),
        stream.position(),
        json,
        json,
        config.mirror().filter(mirror -> mirror.external().isEmpty()).map(mirror -> mirror.name()));
  }

  static String json(StreamConfig config) {
    JsonOut out = new JsonOut();
    StreamConfigJson.write(config, out);
    return out.text();
  }

  private static Asset of(DeclaredStream stream, DeclaredStream.Consumer consumer) {
    String name = stream.config().name();
    JsonOut request = new JsonOut().beginObject().name("stream_name").value(name);
    ConsumerConfigJson.write(
        consumer.written(), request.name("action").value("create").name("config"));
    JsonOut config = new JsonOut();
    ConsumerConfigJson.write(consumer.config(), config);
    return new Asset(
        Kind.CONSUMER,
        stream.account(),
        name,
        nameOf(stream, consumer).path(),
        consumer.position(),
        request.endObject().text(),
        config.text(),
        Optional.of(consumer.config().deadLetterStream()).filter(letters -> !letters.isEmpty()));
  }

  static Name nameOf(DeclaredStream stream, DeclaredStream.Consumer consumer) {
    return new Name(stream.account(), stream.config().name() + '.' + consumer.config().name());
  }

  Name name() {
    return new Name(account, path);
  }

  /** The name of the stream that it is or belongs to. */
  Name streamName() {
    return new Name(account, stream);
  }

  /** The subject of a request about it, without the API's prefix. */
  String subject(String verb) {
    return kind.name() + '.' + verb + '.' + path;
  }

  @Override
  public String toString() {
    return "%s %s of account %s (%s)"
        .formatted(JsonFields.text(kind), Quoted.of(path), Quoted.of(account), position);
  }
}
