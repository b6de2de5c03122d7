package io.natrium.jetstream.cluster;

import io.natrium.jetstream.cluster.ScrubCalls.Reading;
import io.natrium.jetstream.cluster.ScrubCalls.Request;
import io.natrium.jetstream.cluster.ScrubCalls.Witness;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.replica.RangeChecksums;
import io.natrium.shared.raft.GroupStatus;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** One comparison of all messages of a stream, a range at a time. Owner: the control thread. */
@NullMarked
final class ScrubPass {
  /** Beyond every sequence, with room to add to it. */
  private static final long OPEN = Long.MAX_VALUE - 1;

  private final ScrubCalls calls;
  private List<Witness> witnesses = List.of();
  private Agreement agreement = new Agreement(0);
  private long cursor = 1;

  /** The last sequence at the first step. Publishers could outrun a pass that went further. */
  private long end = OPEN;

  /** The term of the last step. */
  private long term;

  ScrubPass(ScrubCalls calls) {
    this.calls = calls;
  }

  boolean isComplete() {
    return cursor > end;
  }

  Agreement agreement() {
    return agreement;
  }

  List<Witness> outvoted() {
    return agreement.outvoted().stream().map(witnesses::get).toList();
  }

  /** Compares the next range. A step that fails can be repeated. */
  CompletionStage<Void> step(Assignment stream, GroupStatus leader) {
    return readAll(stream, new Request(leader.term(), leader.applied(), cursor, end, false))
        .thenCompose(
            digests -> {
              if (!isContinuedBy(digests, leader.term())) {
                return CompletableFuture.completedStage(null);
              }
              end = Math.min(end, max(digests, RangeChecksums::last));
              long to = commonEnd(digests, end);
              if (digests.stream().mapToLong(Reading::digest).distinct().count() > 1) {
                return examine(stream, max(digests, RangeChecksums::applied), to);
              }
              cursor = to + 1;
              return CompletableFuture.completedStage(null);
            });
  }

  /**
   * Differences count only against the replicas that have shown them. Without any the pass goes on,
   * so that restarts do not keep it from the end of a large stream.
   */
  private boolean isContinuedBy(List<Reading> readings, long newTerm) {
    if (term == newTerm && witnesses.equals(witnesses(readings))) {
      return true;
    }
    boolean continues = agreement.isUnanimous();
    term = newTerm;
    witnesses = witnesses(readings);
    agreement = new Agreement(witnesses.size());
    cursor = continues ? cursor : 1;
    return continues;
  }

  /** Tells differences from changes in flight; see {@link Agreement}. */
  private CompletionStage<Void> examine(Assignment stream, long applied, long to) {
    return readAll(stream, new Request(term, applied, cursor, to, true))
        .thenCompose(
            earlier ->
                readAll(
                        stream,
                        new Request(term, max(earlier, RangeChecksums::applied), cursor, to, true))
                    .thenAccept(later -> compare(earlier, later, to)));
  }

  private void compare(List<Reading> earlier, List<Reading> later, long to) {
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(!witnesses.equals(witnesses(later)));
    long reached = commonEnd(later, commonEnd(earlier, to));
    agreement.compare(checksums(earlier), checksums(later), reached);
    cursor = reached + 1;
  }

  private CompletionStage<List<Reading>> readAll(Assignment stream, Request request) {
    List<CompletableFuture<Reading>> all =
        stream.peers().stream()
            .map(peer -> calls.read(peer, stream, request).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
  }

  private static List<Witness> witnesses(List<Reading> readings) {
    return readings.stream().map(Reading::witness).toList();
  }

  private static List<NavigableMap<Long, Long>> checksums(List<Reading> readings) {
    return readings.stream().map(each -> each.range().checksums()).toList();
  }

  private static long max(List<Reading> readings, ToLongFunction<RangeChecksums> field) {
    return readings.stream().map(Reading::range).mapToLong(field).max().orElseThrow();
  }

  private static long commonEnd(List<Reading> readings, long limit) {
    return readings.stream().mapToLong(each -> each.range().end()).reduce(limit, Math::min);
  }
}
