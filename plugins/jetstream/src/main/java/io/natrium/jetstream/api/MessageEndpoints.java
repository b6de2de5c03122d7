package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.stream.AccountStreams.Get;
import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Requests about single messages of a stream. Thread: any. */
final class MessageEndpoints {

  static final String GET_TYPE = "stream_msg_get";

  private MessageEndpoints() {}

  static List<Endpoint> all() {
    return List.of(
        Endpoint.request("STREAM.MSG.GET", 1, GET_TYPE, MessageEndpoints::get),
        Endpoint.request("STREAM.MSG.DELETE", 1, "stream_msg_delete", MessageEndpoints::delete));
  }

  private static CompletionStage<Consumer<JsonOut>> delete(ApiCall call) {
    call.requireBody();
    record Request(long sequence, boolean keepData) {}
    Request request =
        call.read(fields -> new Request(fields.unsigned("seq"), fields.flag("no_erase")));
    StreamEndpoints.config(call).requireMessageDeletable();
    return call.served()
        .streams()
        .deleteMessage(call.stream(), request.sequence(), !request.keepData())
        .thenApply(deleted -> out -> out.name("success").value(true));
  }

  /** What a request asks for. */
  private record Request(
      long sequence, String lastOf, String nextOf, Optional<Instant> since, boolean withHeaders) {

    /** Whether it says in one way, and only one, which message is meant. */
    boolean isClear() {
      int starts = (sequence > 0 ? 1 : 0) + (since.isPresent() ? 1 : 0);
      return lastOf.isEmpty()
          ? starts == 1 || starts == 0 && !nextOf.isEmpty()
          : starts == 0 && nextOf.isEmpty();
    }

    Get get(long maxStallMillis) {
      return new Get(
          sequence, lastOf, nextOf, since.map(Request::nanos).orElse(0L), maxStallMillis);
    }

    private static long nanos(Instant time) {
      return Math.max(1, Timestamp.nanos(time));
    }
  }

  private static CompletionStage<Consumer<JsonOut>> get(ApiCall call) {
    call.requireBody();
    Request request =
        call.read(
            fields -> {
              ErrorCode.BAD_REQUEST.when(
                  fields.integer("batch") > 0 || fields.integer("max_bytes") > 0);
              fields.texts("multi_last");
              fields.unsigned("up_to_seq");
              fields.time("up_to_time");
              return new Request(
                  fields.unsigned("seq"),
                  fields.text("last_by_subj"),
                  fields.text("next_by_subj"),
                  fields.time("start_time"),
                  !fields.flag("no_hdr"));
            });
    ErrorCode.BAD_REQUEST.when(!request.isClear());
    StreamEndpoints.config(call);
    return call.served()
        .streams()
        .get(
            call.stream(),
            request.get(call.request().maxStallMillis()),
            record -> new Found(record, request.withHeaders(), call.request()))
        .thenApply(
            found -> {
              call.extras().data(found.payload);
              return found::write;
            });
  }

  /** A message that was found. */
  private static final class Found {
    final String subject;
    final byte[] headers;
    final byte[] payload;
    final long sequence;
    final long time;

    Found(Record record, boolean withHeaders, ApiRequest request) {
      Message message = record.message();
      LargeAnswers.requireRoom(request, (long) message.headerLength() + message.payloadLength());
      subject = message.subject();
      headers = withHeaders ? message.headers() : null;
      payload = message.payload();
      sequence = record.sequence();
      time = record.time();
    }

    void write(JsonOut out) {
      out.name("message").beginObject();
      out.name("subject").value(subject);
      out.name("seq").value(sequence);
      if (headers != null) {
        out.name("hdrs").value(Base64.getEncoder().encodeToString(headers));
      }
      if (payload.length > 0) {
        out.name("data").value(""); // filled in by Reply
      }
      out.name("time").value(StreamInfoJson.time(time)).endObject();
    }
  }
}
