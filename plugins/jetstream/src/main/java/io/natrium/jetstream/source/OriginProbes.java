package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Optional;

/** Sends the probes of an {@link OriginWatch}. Owner: the shard's thread. */
final class OriginProbes implements OriginWatch.Probes {

  /**
   * A server says this in place of a stream's leader that it does not hear from. It proves nothing,
   * because a slow route or gateway has the same effect.
   */
  private static final List<ErrorCode> EXCUSES =
      List.of(ErrorCode.CLUSTER_NOT_AVAILABLE, ErrorCode.STREAM_OFFLINE);

  private final OriginRequests requests;
  private final ConsumerRequest request;
  private final Runnable onAnswer;
  private OriginRequests.Exchange exchange;
  private Optional<ApiError> excuse = Optional.empty();

  OriginProbes(OriginRequests requests, ConsumerRequest request, Runnable onAnswer) {
    this.requests = requests;
    this.request = request;
    this.onAnswer = onAnswer;
  }

  @Override
  public boolean send() {
    if (exchange == null) {
      exchange = requests.openBeside(this::take);
    }
    return exchange.send(request.probe());
  }

  private void take(Message answer) {
    String body = new String(answer.payload(), UTF_8);
    excuse =
        EXCUSES.stream()
            .filter(code -> body.contains("\"err_code\":" + code.number()))
            .findAny()
            .map(ErrorCode::with);
    if (excuse.isEmpty()) {
      onAnswer.run();
    }
  }

  /** Why the last probe has not reached the origin, if a server on the way has said so. */
  Optional<ApiError> excuse() {
    return excuse;
  }

  @Override
  public void forget() {
    excuse = Optional.empty();
    if (exchange != null) {
      exchange.close();
      exchange = null;
    }
  }
}
