package io.natrium.jetstream.host;

import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.cluster.StreamLeaders.Need;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** Stream info and message gets on the way that the API takes to the leader of a stream. */
@NullMarked
final class LeaderReads {

  private static final String INFO = "info";
  private static final String GET = "get";
  private static final String LAST = "last";

  private LeaderReads() {}

  static void serve(JetStreamCluster cluster, AccountStreams streams) {
    cluster
        .leaders()
        .serve(
            INFO,
            none ->
                streams
                    .info(SimulatedServer.STREAM)
                    .thenApply(
                        info -> {
                          JsonOut out = new JsonOut().beginObject();
                          cluster.json().cluster(SimulatedHost.STREAM, info, out);
                          boolean namesLeader =
                              JsonObject.read(out.endObject().text())
                                  .object("cluster")
                                  .has("leader");
                          return namesLeader ? Map.of(LAST, info.state().lastSeq()) : Map.of();
                        }));
    cluster
        .leaders()
        .serve(
            GET,
            none ->
                streams.get(
                    SimulatedServer.STREAM,
                    new AccountStreams.Get(0, "s.*", "", 0),
                    record -> Map.of(LAST, record.sequence())));
  }

  /** Gives the last sequence of the stream, if its info comes and names a leader. */
  static void info(JetStreamCluster through, LongConsumer last) {
    call(through, INFO, Need.DESCRIPTION, last);
  }

  /** Gives the sequence of the last message, 0 for none, unless the get fails. */
  static void get(JetStreamCluster through, LongConsumer last) {
    call(through, GET, Need.READ, last);
  }

  private static void call(JetStreamCluster through, String service, Need need, LongConsumer last) {
    through
        .leaders()
        .call(
            SimulatedHost.STREAM, service, Map.of(), need, through.environment().requestDeadline())
        .whenComplete(
            (answer, failure) -> {
              if (ErrorCode.NO_MESSAGE_FOUND.isCauseOf(failure)) {
                last.accept(0);
              } else if (failure == null && answer.has(LAST)) {
                last.accept(answer.number(LAST));
              }
            });
  }
}
