package io.natrium.jetstream.objects;

import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.ingest.Publishing;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.session.Message;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Adds the records that store and remove versions, and knows which are in flight. The records of
 * one change go into one commit, and the last of them takes a sequence. Owner: the shard.
 */
final class VersionLog {

  private final Bucket bucket;
  private final RecordLog log;
  private final Publishing publishing;
  private final ObjLongConsumer<String> purges;

  /** The last sequence of the changes in flight by object, oldest first. */
  private final Map<String, Long> changing = new LinkedHashMap<>();

  private long removed;

  VersionLog(Bucket bucket, RecordLog log, Publishing publishing, ObjLongConsumer<String> purges) {
    this.bucket = bucket;
    this.log = log;
    this.publishing = publishing;
    this.purges = purges;
  }

  long removed() {
    return removed;
  }

  /** Nothing is in flight any more. */
  void reset() {
    changing.clear();
  }

  /** Whether any change is in flight. */
  boolean isBusy() {
    var sequences = changing.values().iterator();
    while (sequences.hasNext() && sequences.next() <= bucket.messages().lastSequence()) {
      sequences.remove();
    }
    return !changing.isEmpty();
  }

  boolean isBusy(String object) {
    return isBusy() && changing.containsKey(object) || bucket.isInFlight(object);
  }

  /** Whether a change in flight may decide who has the last reference to one of these. */
  boolean isContested(List<Version> versions) {
    return isBusy() && versions.stream().anyMatch(each -> bucket.references(each.nuid()) > 1);
  }

  /** The oldest of some former versions beyond a limit. Those without all chunks go first. */
  List<Version> surplus(List<Version> former, int limit) {
    return former.stream()
        .sorted(Comparator.comparing(bucket::isWhole))
        .limit(limit < 0 ? 0 : Math.max(0, former.size() - limit))
        .toList();
  }

  Message message(History.Copy copy) {
    return Message.of(bucket.subject(copy.version()), null, null, copy.json());
  }

  void store(Message version, long now) {
    Record record = new Record();
    publishing.number(version, new PublishHeaders().read(version), now, record);
    log.add(record);
  }

  /** Removes a version, and its chunks unless another version has them too. */
  void remove(Version version, long now) {
    if (version.chunks() > 0 && bucket.references(version.nuid()) == 1) {
      removeChunks(version, now);
    }
    forget(version, now);
    removed++;
  }

  void removeChunks(Version version, long now) {
    purges.accept(bucket.chunkSubject(version.nuid()), now);
  }

  /** Removes the message of a version and leaves its chunks. */
  void forget(Version version, long now) {
    purges.accept(bucket.subject(version), now);
  }

  /** Ends a change whose last record has taken a sequence. */
  void changed(String object) {
    changing.remove(object);
    changing.put(object, publishing.inFlight().next() - 1);
  }

  /** Ends a change that has stored no message. */
  void end(String object) {
    Record record = new Record();
    publishing.skip(record);
    log.add(record);
    changed(object);
  }
}
