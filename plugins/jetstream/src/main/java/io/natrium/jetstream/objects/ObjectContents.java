package io.natrium.jetstream.objects;

import io.natrium.jetstream.config.KeptVersions;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adds the chunks and versions of objects to the filters that match their descriptions. Content
 * that a version of another object shares, as after a rename, stays. Owner: the shard.
 */
public final class ObjectContents {

  private final List<String> given;
  private final @Nullable Bucket bucket;
  private final ArrayDeque<String> objects = new ArrayDeque<>();

  /** For each NUID, how many versions of the erased objects have it. */
  private final Map<String, Integer> references = new HashMap<>();

  private final Set<String> chunks = new LinkedHashSet<>();
  private final Set<String> versions = new LinkedHashSet<>();

  /** Adds nothing unless the stream is a bucket of objects. */
  public ObjectContents(StreamConfig config, StreamMessages messages, List<String> filters) {
    given = filters;
    bucket = KeptVersions.bucket(config).map(name -> new Bucket(name, messages)).orElse(null);
    if (bucket != null) {
      for (String filter : filters) {
        choose(bucket, filter);
      }
    }
  }

  /** A name is one token, so a filter matches one object or all of them. */
  private void choose(Bucket in, String filter) {
    String name = filter.substring(filter.lastIndexOf('.') + 1);
    if (Subjects.covers(filter, in.metaSubject("*"))) {
      chunks.add(in.chunkSubject("*"));
      versions.add(in.versionsFilter("*"));
    } else if (Subjects.overlap(filter, in.metaSubject("*"))
        && versions.add(in.versionsFilter(name))) {
      objects.add(name);
    }
  }

  /** Reads the descriptions; the waiter is resumed if it is still pending. */
  public Lookup advance(Waiter waiter) {
    for (; bucket != null && !objects.isEmpty(); objects.remove()) {
      History history = bucket.history(objects.element(), waiter);
      if (history == null) {
        return Lookup.PENDING;
      }
      history.versions().forEach(version -> references.merge(version.nuid(), 1, Integer::sum));
      if (history.unversioned() != null) {
        references.putIfAbsent(history.unversioned().version().nuid(), 0);
      }
    }
    references.forEach(
        (nuid, count) -> {
          if (bucket != null && bucket.references(nuid) <= count) {
            chunks.add(bucket.chunkSubject(nuid));
          }
        });
    return Lookup.FOUND;
  }

  /** All filters. The chunks come first, so that an interrupted erasure finds them again. */
  public List<String> filters() {
    List<String> all = new ArrayList<>(chunks);
    all.addAll(versions);
    all.addAll(given);
    return all;
  }
}
