package io.natrium.http.route;

import io.natrium.http.jetstream.MessageId;
import io.natrium.http.jetstream.StreamClient;
import io.natrium.http.jetstream.StreamFeed;
import io.natrium.http.jetstream.StreamReader;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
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

/** Stores in a stream, and reads it as events. */
final class StreamRoutes {

  private static final Instant MAX_TIME = Instant.EPOCH.plusNanos(Long.MAX_VALUE);

  private StreamRoutes() {}

  private static StreamClient stream(ApiRequest request) {
    return request.stream(ApiRequest.checked("the stream's name", request.names().get(0)));
  }

  static CompletableFuture<Void> store(ApiRequest request) {
    StreamClient stream = stream(request);
    String subject = Target.subject(request.names().get(1));
    Headers headers = request.headersWithId();
    return request
        .payload()
        .thenCompose(payload -> stream.post(subject, headers, payload))
        .thenCompose(
            ack ->
                request
                    .response()
                    .send(
                        ack.isPresent() ? 200 : 202,
                        new JsonOut()
                            .tree(ack.map(stored -> stored.json().members()).orElse(Map.of()))));
  }

  /** Where a reader resumes. Polyfills of EventSource say it in a parameter. */
  static Optional<MessageId> lastEventId(Exchange exchange, Map<String, String> query) {
    String header = exchange.header("Last-Event-ID");
    String text =
        header == null || header.isEmpty() ? query.getOrDefault("lastEventId", "") : header;
    return text.isEmpty()
        ? Optional.empty()
        : Optional.of(
            MessageId.parse(text)
                .orElseThrow(
                    () ->
                        new Problem(
                            400, "Last-Event-ID must be a sequence number or the ID of an event")));
  }

  static CompletableFuture<Void> read(ApiRequest request) {
    String filter =
        Optional.ofNullable(request.query().get("filter")).map(Target::filter).orElse("");
    StreamReader.Start asked = start(request.query());
    Optional<MessageId> seen = lastEventId(request.exchange(), request.query());

    StreamFeed feed =
        new StreamFeed(stream(request), filter, asked, seen, request.rules().uniqueIds());
    return Stages.andFinally(
        feed.open()
            .thenCompose(
                isReset -> {
                  EventStream events =
                      new EventStream(
                          request.exchange(), isReset ? seen : seen.map(any -> feed.start()));
                  if (isReset) {
                    events.reset(feed.start());
                  } else if (seen.isEmpty() && asked.equals(StreamReader.Start.NEW)) {
                    events.position(feed.start());
                  }
                  return events.run(() -> feed.step(events));
                }),
        feed::close);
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
      long first = Target.sequence("start_seq", sequence);
      starts.add(first == 0 ? StreamReader.Start.FIRST : StreamReader.Start.at(first));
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
    return starts.isEmpty() ? StreamReader.Start.FIRST : starts.get(0);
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
