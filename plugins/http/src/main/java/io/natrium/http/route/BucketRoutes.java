package io.natrium.http.route;

import io.natrium.http.jetstream.BucketKey;
import io.natrium.http.jetstream.BucketObject;
import io.natrium.http.jetstream.ByteRange;
import io.natrium.http.jetstream.ChunkSweeper;
import io.natrium.http.jetstream.Download;
import io.natrium.http.jetstream.ObjectInfo;
import io.natrium.http.jetstream.Precondition;
import io.natrium.http.jetstream.Upload;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Response;
import io.natrium.http.wire.Stages;
import io.natrium.spi.json.JsonOut;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Keys and objects. */
final class BucketRoutes {
  private static final Pattern KEY = Pattern.compile("[\\w/=.-]+");

  private BucketRoutes() {}

  static CompletableFuture<Void> key(ApiRequest request) {
    String bucket = request.names().get(0);
    String name = request.names().get(1);
    BucketObject.checkBucket(bucket);
    if (!KEY.matcher(name).matches()) {
      throw new Problem(400, "a key has only letters, digits and -/_=.");
    }
    BucketKey key =
        new BucketKey(
            request.stream(BucketKey.STREAM_PREFIX + bucket),
            Target.subject(name),
            request.rules().uniqueIds());
    Precondition condition = Precondition.of(request.exchange().request().headers());
    Response response = request.response();
    return switch (request.method()) {
      case "PUT" ->
          request
              .payload()
              .thenCompose(value -> key.put(request.writeId(), request.headers(), value, condition))
              .thenCompose(
                  written -> {
                    written.etag().ifPresent(etag -> tag(response, etag));
                    return response.send(
                        200,
                        new JsonOut()
                            .beginObject()
                            .name("revision")
                            .value(written.revision())
                            .optional("duplicate", written.isDuplicate())
                            .endObject());
                  });
      case "DELETE" ->
          key.delete(request.writeId(), condition).thenCompose(written -> response.send(204));
      default ->
          key.get(condition)
              .thenCompose(
                  value -> {
                    tag(response, value.etag());
                    return value.isKnown()
                        ? response.send(304)
                        : request.respond(200, value.message());
                  });
    };
  }

  static CompletableFuture<Void> object(ApiRequest request, ChunkSweeper sweeper) {
    BucketObject.checkBucket(request.names().get(0));
    boolean writes = request.method().equals("PUT") || request.method().equals("DELETE");
    BucketObject object =
        new BucketObject(
            request.stream(BucketObject.STREAM_PREFIX + request.names().get(0)),
            request.names().get(1),
            writes ? request.writeId() : "");
    Precondition condition = Precondition.of(request.exchange().request().headers());
    Response response = request.response();
    return switch (request.method()) {
      case "PUT" ->
          new Upload(object, sweeper, condition)
              .run(HeaderMapping.byName(request.headers().toString()))
              .thenCompose(
                  stored -> {
                    Map<String, Object> fields = new TreeMap<>(stored.info().json().members());
                    fields.keySet().retainAll(Set.of("bucket", "name", "size", "chunks", "digest"));
                    if (stored.outcome() == Upload.Outcome.DUPLICATE) {
                      fields.put("duplicate", true);
                    }
                    if (!stored.info().nuid().isEmpty()) {
                      tag(response, stored.info().etag());
                    }
                    return response.send(
                        stored.outcome() == Upload.Outcome.CREATED ? 201 : 200,
                        new JsonOut().tree(fields));
                  });
      case "DELETE" -> object.delete(condition).thenCompose(deleted -> response.send(204));
      default -> object.find().thenCompose(found -> download(found, condition, request.exchange()));
    };
  }

  private static CompletableFuture<Void> download(
      BucketObject.Found found, Precondition condition, Exchange exchange) {
    Response response = exchange.response();
    ObjectInfo info = found.info();
    tag(response, info.etag());
    if (condition.isKnown(info.etag())) {
      return response.send(304);
    }
    response.headers().set(HttpHeaderNames.ACCEPT_RANGES, "bytes");
    String ifRange = exchange.header("If-Range");
    Optional<ByteRange> part =
        response.isHead() || (ifRange != null && !ifRange.equals(info.etag()))
            ? Optional.empty()
            : ByteRange.parse(
                String.join(",", exchange.request().headers().getAll(HttpHeaderNames.RANGE)),
                info.size());
    ByteRange range = part.orElse(new ByteRange(0, info.size()));
    if (part.isPresent() && range.length() == 0) {
      response.headers().set(HttpHeaderNames.CONTENT_RANGE, "bytes */" + info.size());
      throw new Problem(416, "the object has " + info.size() + " bytes");
    }
    Runnable begin =
        () -> {
          if (part.isPresent()) {
            response
                .headers()
                .set(
                    HttpHeaderNames.CONTENT_RANGE,
                    "bytes " + range.start() + '-' + (range.end() - 1) + '/' + info.size());
          }
          response.begin(
              part.isPresent() ? 206 : 200,
              HeaderMapping.toResponse(info.headers(), response.headers()),
              range.length());
        };
    return response.isHead() || info.size() == 0
        ? Stages.done().thenRun(begin)
        : new Download(found, range, begin).run();
  }

  private static void tag(Response response, String etag) {
    response.headers().set(HttpHeaderNames.ETAG, etag);
  }
}
