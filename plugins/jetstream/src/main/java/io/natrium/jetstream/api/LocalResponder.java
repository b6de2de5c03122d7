package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.options.JetStreamOptions;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers requests on this server. Thread: any.
 *
 * @param served gives an account's streams and consumers, empty if it may not use JetStream
 * @param executor writes the answers
 */
record LocalResponder(
    Endpoints endpoints,
    Function<String, Optional<JetStreamAccount>> served,
    Supplier<JetStreamOptions> options,
    Executor executor)
    implements Responder {

  @Override
  public Optional<Endpoints.Match> find(ApiAccount account, String subject) {
    return endpoints.find(subject);
  }

  @Override
  public CompletionStage<Reply> answer(
      ApiAccount account, ApiRequest request, Endpoints.Match found) {
    ApiCall call = call(account, request, found);
    return found
        .endpoint()
        .handler()
        .answer(call)
        .thenApplyAsync(fields -> Reply.of(found.endpoint(), fields, call.extras()), executor);
  }

  /** The request as its endpoint sees it. Rejects what no endpoint may answer. */
  ApiCall call(ApiAccount account, ApiRequest request, Endpoints.Match found) {
    ErrorCode.REQUIRED_API_LEVEL.when(!Versions.suffice(request.headers()));
    JetStreamAccount own =
        served.apply(account.name()).orElseThrow(ErrorCode.NOT_ENABLED_FOR_ACCOUNT::exception);
    return new ApiCall(request, found.names(), account, own, options.get(), new AnswerExtras());
  }
}
