package io.natrium.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.jetstream.StreamClient;
import io.natrium.http.jetstream.StreamReader;
import io.natrium.http.wire.Problem;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Headers;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Stores in a stream, and reads it as events. */
final class StreamRoutes {
  private static final Pattern NAME = Pattern.compile("[^\\p{Cntrl}\\p{Z}.*>/\\\\]+");
  private static final int MAX_NAME_BYTES = 255;
  private static final Instant MAX_TIME = Instant.EPOCH.plusNanos(Long.MAX_VALUE);

  private StreamRoutes() {}

  private static StreamClient stream(ApiRequest request) {
    String name = request.names().get(0);
    if (name.getBytes(UTF_8).length > MAX_NAME_BYTES || !NAME.matcher(name).matches()) {
      throw new Problem(400, "the stream's name is not valid");
    }
    return new StreamClient(request.caller(), name);
  }

  static CompletableFuture<Void> store(ApiRequest request) {
    StreamClient stream = stream(request);
    String subject = Target.subject(request.names().get(1));
    Headers headers = request.headersWithId().with("Nats-Expected-Stream", stream.name());
    return request
        .payload()
        .thenCompose(payload -> stream.store(subject, headers, payload))
        .thenCompose(ack -> request.response().send(200, new JsonOut().tree(ack.members())));
  }

  static CompletableFuture<Void> read(ApiRequest request) {
    String filter =
        Optional.ofNullable(request.query().get("filter")).map(Target::filter).orElse("");
    StreamReader.Start asked = start(request.query());
    String seen = request.exchange().header("Last-Event-ID");
    StreamReader.Start start =
        seen == null || seen.isEmpty()
            ? asked
            : StreamReader.Start.after(Target.sequence("Last-Event-ID", seen));
    StreamReader reader = new StreamReader(stream(request), filter, start);
    return reader.closeAfter(
        reader
            .open()
            .thenCompose(
                pending -> {
                  EventStream events = new EventStream(request.exchange());
                  if (start.equals(StreamReader.Start.NEW)) {
                    events.position(reader.cursor());
                  }
                  return events.run(
                      () ->
                          reader
                              .next()
                              .thenAccept(
                                  batch -> {
                                    if (!batch.isEmpty()) {
                                      reader.takeGap().ifPresent(events::gap);
                                    }
                                    batch.forEach(events::add);
                                  }));
                }));
  }

  private static StreamReader.Start start(Map<String, String> query) {
    String sequence = query.get("start_seq");
    String time = query.get("start_time");
    String onlyNew = query.getOrDefault("only_new", "false");
    if (!onlyNew.equals("true") && !onlyNew.equals("false")) {
      throw new Problem(400, "only_new must be true or false");
    }
    List<StreamReader.Start> starts = new ArrayList<>();
    if (sequence != null) {
      starts.add(StreamReader.Start.at(Math.max(1, Target.sequence("start_seq", sequence))));
    }
    if (time != null) {
      starts.add(StreamReader.Start.at(time(time)));
    }
    if (onlyNew.equals("true")) {
      starts.add(StreamReader.Start.NEW);
    }
    if (starts.size() > 1) {
      throw new Problem(400, "give only one of start_seq, start_time and only_new");
    }
    return starts.isEmpty() ? StreamReader.Start.at(1) : starts.get(0);
  }

  private static Instant time(String text) {
    try {
      Instant time = OffsetDateTime.parse(text).toInstant();
      return time.isBefore(Instant.EPOCH)
          ? Instant.EPOCH
          : time.isAfter(MAX_TIME) ? MAX_TIME : time;
    } catch (DateTimeParseException malformed) {
      throw new Problem(400, "start_time must be a time such as 2026-01-31T12:00:00Z");
    }
  }
}
