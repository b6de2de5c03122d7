package io.natrium.jetstream.objects;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.shared.log.Record;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Looks at the descriptions behind the last version before a leader changes any. A release without
 * versions may have stored them. If it renamed an object, a version under the old name seems to be
 * the only user of its chunks, and removing that would destroy the object. Owner: the shard.
 */
final class Takeover {

  private final Bucket bucket;
  private final VersionLog log;
  private final List<History.Copy> renamed = new ArrayList<>();
  private long @Nullable [] descriptions;
  private @Nullable Query<long[]> search;
  private long lastVersion;
  private int next;

  Takeover(Bucket bucket, VersionLog log) {
    this.bucket = bucket;
    this.log = log;
  }

  /** Goes on. Its records are in flight when it ends. */
  Lookup run(Waiter waiter, long now) {
    long[] sequences = descriptions;
    if (sequences == null) {
      StoredMessages messages = bucket.messages().queries();
      if (search == null) {
        lastVersion = bucket.lastVersion();
        search =
            lastVersion == 0
                ? null
                : messages.lastPerSubject(
                    lastVersion + 1,
                    Long.MAX_VALUE,
                    messages.filter(List.of(bucket.metaSubject("*"))));
      }
      if (search != null && search.advance(waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      sequences = search == null ? new long[0] : search.result();
      search = null;
      descriptions = sequences;
    }
    for (; next < sequences.length; next++) {
      Record record = new Record();
      Lookup read = bucket.read(sequences[next], record, waiter);
      if (read == Lookup.PENDING) {
        return read;
      }
      History.Copy live = read == Lookup.FOUND ? bucket.live(record) : null;
      if (live != null && isRenamed(live.version())) {
        renamed.add(live);
      }
    }
    // All in one commit, since the next leader looks only behind the last version.
    for (History.Copy each : renamed) {
      log.store(log.message(each), now);
      log.changed(each.version().name());
    }
    renamed.clear();
    descriptions = new long[0];
    return Lookup.FOUND;
  }

  private boolean isRenamed(Version live) {
    long lastChunk = bucket.last(bucket.chunkSubject(live.nuid()));
    return lastChunk > 0
        && lastChunk < lastVersion
        && bucket.references(live.nuid()) > 0
        && bucket.versions(live.name()).stream().noneMatch(each -> each.nuid().equals(live.nuid()));
  }
}
