package io.natrium.http.route;

import io.natrium.http.jetstream.BucketKey;
import io.natrium.http.jetstream.BucketObject;
import io.natrium.http.jetstream.ChunkSweeper;
import io.natrium.http.jetstream.Download;
import io.natrium.http.jetstream.ObjectInfo;
import io.natrium.http.jetstream.Precondition;
import io.natrium.http.jetstream.Upload;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Response;
import io.natrium.http.wire.Stages;
import io.natrium.spi.json.JsonOut;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Map;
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
    BucketKey key = new BucketKey(request.caller(), bucket, Target.subject(name));
    Precondition condition = Precondition.of(request.exchange().request().headers());
    Response response = request.response();
    return switch (request.method()) {
      case "PUT" ->
          request
              .payload()
              .thenCompose(value -> key.put(request.headers(), value, condition))
              .thenCompose(
                  revision -> {
                    tag(response, Precondition.etag(revision));
                    return response.send(
                        200,
                        new JsonOut()
                            .beginObject()
                            .name("revision")
                            .value((long) revision)
                            .endObject());
                  });
      case "DELETE" -> key.delete(condition).thenCompose(revision -> response.send(204));
      default ->
          key.get()
              .thenCompose(
                  entry -> {
                    String etag = Precondition.etag(entry.sequence());
                    tag(response, etag);
                    return condition.isKnown(etag)
                        ? response.send(304)
                        : request.respond(entry.message());
                  });
    };
  }

  static CompletableFuture<Void> object(ApiRequest request, ChunkSweeper sweeper) {
    BucketObject object =
        new BucketObject(request.caller(), sweeper, request.names().get(0), request.names().get(1));
    Precondition condition = Precondition.of(request.exchange().request().headers());
    Response response = request.response();
    return switch (request.method()) {
      case "PUT" ->
          new Upload(object, condition)
              .run(HeaderMapping.byName(request.headers().toString()))
              .thenCompose(
                  stored -> {
                    Map<String, Object> fields = new TreeMap<>(stored.info().json().members());
                    fields.keySet().retainAll(Set.of("bucket", "name", "size", "chunks", "digest"));
                    tag(response, stored.info().etag());
                    return response.send(stored.isNew() ? 201 : 200, new JsonOut().tree(fields));
                  });
      case "DELETE" -> object.delete(condition).thenCompose(deleted -> response.send(204));
      default -> object.find().thenCompose(found -> download(found, condition, response));
    };
  }

  private static CompletableFuture<Void> download(
      BucketObject.Found found, Precondition condition, Response response) {
    ObjectInfo info = found.info();
    tag(response, info.etag());
    if (condition.isKnown(info.etag())) {
      return response.send(304);
    }
    Runnable begin =
        () ->
            response.begin(
                200, HeaderMapping.toResponse(info.headers(), response.headers()), info.size());
    return response.isHead() || info.size() == 0
        ? Stages.done().thenRun(begin)
        : new Download(found, begin).run();
  }

  private static void tag(Response response, String etag) {
    response.headers().set(HttpHeaderNames.ETAG, etag);
  }
}
