package io.natrium.jetstream.objects;

import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.Waiter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Removes the versions that no put removes: those beyond a lowered limit, and the one that a rename
 * leaves under the old name. Each new leader looks again, so a crash only delays it. Owner: the
 * shard.
 */
final class Sweep {

  private static final int SUBJECTS_PER_STEP = 4096;
  private static final int OBJECTS_PER_STEP = 32;
  private static final int CHUNKS_PER_STEP = 4096;
  private static final int DONE = -1;

  private final Bucket bucket;
  private final VersionLog log;

  /** The objects to look at, and whether their description was purged. */
  private final Map<String, Boolean> due = new LinkedHashMap<>();

  /** Versions that may be former ones, by the number of their object's meta subject. */
  private byte[] counts = {};

  private int nextSubject = DONE;

  Sweep(Bucket bucket, VersionLog log) {
    this.bucket = bucket;
    this.log = log;
  }

  /** Looks at all objects again. */
  void restart() {
    nextSubject = 0;
  }

  /** The description of an object was purged, which is the second half of a rename. */
  void purged(String object) {
    due.put(object, true);
  }

  boolean isDone() {
    return nextSubject == DONE && due.isEmpty();
  }

  /** Does a bounded part of the work. */
  void step(int limit, Waiter waiter, long now) {
    if (due.isEmpty()) {
      search(limit);
    }
    long chunks = 0;
    for (String object : due.keySet().stream().limit(OBJECTS_PER_STEP).toList()) {
      History history = log.isBusy(object) ? null : bucket.history(object, waiter);
      if (history == null) {
        return;
      }
      List<Version> leaving = leaving(object, history, limit);
      if (log.isContested(leaving)) {
        return;
      }
      int gone = 0;
      for (; gone < leaving.size() && chunks < CHUNKS_PER_STEP; gone++) {
        log.remove(leaving.get(gone), now);
        chunks += leaving.get(gone).chunks();
      }
      if (gone > 0) {
        log.end(object);
        due.put(object, false);
      }
      if (gone < leaving.size()) {
        return;
      }
      due.remove(object);
    }
  }

  private List<Version> leaving(String object, History history, int limit) {
    List<Version> former = new ArrayList<>(history.former());
    List<Version> leaving = new ArrayList<>();
    if (due.getOrDefault(object, false)
        && !former.isEmpty()
        && bucket.last(bucket.metaSubject(object)) == 0
        && bucket.references(former.get(former.size() - 1).nuid()) > 1) {
      leaving.add(former.remove(former.size() - 1));
    }
    leaving.addAll(log.surplus(former, limit));
    return leaving;
  }

  /** Counts by literal lookups, since a history costs a search by wildcard and may cost a read. */
  private void search(int limit) {
    SubjectIndex subjects = bucket.messages().subjects();
    if (nextSubject == 0) {
      counts = new byte[limit < 0 ? 0 : subjects.end()];
    }
    int end = Math.min(Math.min(counts.length, subjects.end()), nextSubject + SUBJECTS_PER_STEP);
    for (; nextSubject != DONE && nextSubject < end; nextSubject++) {
      Version version = subjects.has(nextSubject) ? bucket.versionAt(nextSubject) : null;
      if (version != null && mayExceed(version, subjects, limit)) {
        due.putIfAbsent(version.name(), false);
      }
    }
    if (nextSubject >= Math.min(counts.length, subjects.end())) {
      nextSubject = DONE;
      counts = new byte[0];
    }
  }

  private boolean mayExceed(Version version, SubjectIndex subjects, int limit) {
    int meta = bucket.find(bucket.metaSubject(version.name()));
    if (meta == SubjectIndex.NONE || meta >= counts.length) {
      return true;
    }
    return subjects.last(meta) != version.number() && ++counts[meta] > limit;
  }
}
