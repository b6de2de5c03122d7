package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamRules;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, opens and deletes the streams that this server restores. Clients cannot delete what they
 * do not find, so the stream of a failed restore is deleted here, however many tries that takes.
 * Thread: any.
 */
final class RestoredStreams {

  private static final Logger LOG = LoggerFactory.getLogger(RestoredStreams.class);
  private static final long RETRY_SECONDS = 2;
  private static final long MAX_WAIT_SECONDS = 10;

  private final ScheduledExecutorService timer;

  /** The names that a restore has, until its stream is open or deleted. */
  private final Set<StreamId> claimed = ConcurrentHashMap.newKeySet();

  RestoredStreams(ScheduledExecutorService timer) {
    this.timer = timer;
  }

  static AccountStreams streams(ApiCall call) {
    return call.served().streams().as(Access.SERVER);
  }

  /** Rejects a restore whose name a stream has, even a hidden one. */
  static void requireFreeName(ApiCall call) {
    ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.when(
        streams(call).config(call.stream()).isPresent());
  }

  /**
   * Creates the hidden stream. Unless that fails, {@link #open} or {@link #discard} must follow.
   */
  CompletableFuture<StreamInfo> create(ApiCall call, StreamConfig config) {
    return call.inTurn(
            () -> {
              requireFreeName(call); // others may have come since the request
              ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.when(!claimed.add(call.streamId()));
              return CompletableFuture.completedStage(config.closed().forHistory())
                  .thenCompose(streams(call)::create)
                  .whenComplete(
                      (info, failure) -> {
                        if (failure != null) {
                          delete(call); // a cluster may have created it all the same
                        }
                      });
            })
        .toCompletableFuture();
  }

  /** Gives the stream its configuration, with which clients find it. Blocks. */
  StreamInfo open(ApiCall call, StreamConfig config, StreamRules rules) {
    StreamInfo info =
        call.inTurn(
                () -> {
                  ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.when(isTaken(call));
                  rules.requireFree(config); // others may have come meanwhile
                  return streams(call).update(config);
                })
            .toCompletableFuture()
            .join();
    claimed.remove(call.streamId());
    return info;
  }

  /** Deletes the stream of a failed restore. Blocks for the first try. */
  void discard(ApiCall call) {
    delete(call)
        .toCompletableFuture()
        .completeOnTimeout(null, MAX_WAIT_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  /** Whether the name is that of an ordinary stream by now. */
  private static boolean isTaken(ApiCall call) {
    return streams(call).config(call.stream()).filter(config -> !config.isRestoring()).isPresent();
  }

  private CompletionStage<Void> delete(ApiCall call) {
    return call.inTurn(
            () ->
                isTaken(call)
                    ? CompletableFuture.<Void>completedStage(null)
                    : streams(call).delete(call.stream()))
        .handle(
            (deleted, failure) -> {
              if (failure == null || ErrorCode.STREAM_NOT_FOUND.isCauseOf(failure)) {
                claimed.remove(call.streamId());
              } else if (!timer.isShutdown()) { // else the next start deletes it
                LOG.debug("The failed restore of {} is not deleted yet", call.streamId(), failure);
                timer.schedule(() -> delete(call), RETRY_SECONDS, TimeUnit.SECONDS);
              }
              return null;
            });
  }
}
