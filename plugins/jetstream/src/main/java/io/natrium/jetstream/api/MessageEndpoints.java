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
        .get(call.stream(), request.get(call.request().maxStallMillis()), Found::new)
        .thenApply(found -> out -> found.write(request.withHeaders(), out));
  }

  /** A message that was found. */
  private record Found(Message message, long sequence, long time) {

    Found(Record record) {
      this(record.message().copy(), record.sequence(), record.time());
    }

    void write(boolean withHeaders, JsonOut out) {
      Base64.Encoder base64 = Base64.getEncoder();
      out.name("message").beginObject();
      out.name("subject").value(message.subject());
      out.name("seq").value(sequence);
      if (withHeaders && message.headerLength() > 0) {
        out.name("hdrs").value(base64.encodeToString(message.headers()));
      }
      if (message.payloadLength() > 0) {
        out.name("data").value(base64.encodeToString(message.payload()));
      }
      out.name("time").value(StreamInfoJson.time(time)).endObject();
    }
  }
}
