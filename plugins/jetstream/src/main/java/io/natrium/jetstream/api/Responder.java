package io.natrium.jetstream.api;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds the answers to requests. Thread: any; must not block. */
interface Responder {

  /** The endpoint of a subject without its prefix; empty if the account has none there. */
  Optional<Endpoints.Match> find(ApiAccount account, String subject);

  /** Begins to answer. A rejection is thrown, or fails the stage. */
  CompletionStage<Reply> answer(ApiAccount account, ApiRequest request, Endpoints.Match found);

  /** Makes a request of the server's own, which no read limit restricts. */
  default CompletionStage<JsonObject> ask(ApiAccount account, String subject, Map<String, ?> body) {
    return ask(account, subject, body, LargeAnswers.SMALL);
  }

  /** Likewise, with the {@linkplain ApiRequest#room room} of the request that it is made for. */
  default CompletionStage<JsonObject> ask(
      ApiAccount account, String subject, Map<String, ?> body, long room) {
    ApiRequest request =
        new ApiRequest(subject, null, "", new JsonOut().tree(body).text(), 0, room);
    return CompletableFuture.completedStage(find(account, subject).orElseThrow())
        .thenCompose(found -> answer(account, request, found))
        .thenApply(reply -> JsonObject.read(reply.whole()));
  }
}
