package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Reads;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.spi.account.ReadLimit;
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
    return answer(account, request, found, this);
  }

  /** Answers; {@code cluster} tells the checks of a read limit about streams at other servers. */
  CompletionStage<Reply> answer(
      ApiAccount account, ApiRequest request, Endpoints.Match found, Responder cluster) {
    ApiCall call = call(account, request, found);
    Optional<Reads> reads = ReadLimit.in(request.headers()).map(Reads::new);
    if (reads.isEmpty()) {
      return answer(found.endpoint(), call);
    }
    ReadRule rule = ReadRule.of(found.endpoint());
    return rule.checkRequest(call, reads.get(), cluster)
        .thenComposeAsync(allowed -> answer(found.endpoint(), call), executor)
        .thenApply(reply -> rule.checkAnswer(call, reads.get(), reply));
  }

  private CompletionStage<Reply> answer(Endpoint endpoint, ApiCall call) {
    return endpoint
        .handler()
        .answer(call)
        .thenApplyAsync(fields -> Reply.of(endpoint, fields, call.extras()), executor);
  }

  /** The request as its endpoint sees it. Rejects what no endpoint may answer. */
  ApiCall call(ApiAccount account, ApiRequest request, Endpoints.Match found) {
    ErrorCode.REQUIRED_API_LEVEL.when(!Versions.suffice(request.headers()));
    JetStreamAccount own =
        served.apply(account.name()).orElseThrow(ErrorCode.NOT_ENABLED_FOR_ACCOUNT::exception);
    return new ApiCall(request, found.names(), account, own, options.get(), new AnswerExtras());
  }
}
