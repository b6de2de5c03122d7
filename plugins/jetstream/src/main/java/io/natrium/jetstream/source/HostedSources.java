package io.natrium.jetstream.source;

import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.messages.SourceInfo;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.shard.ShardSources;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.stream.SourcePosition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What the streams of one shard copy from others. Owner: the shard's thread. */
public final class HostedSources implements ShardSources {

  private static final long NEVER = Long.MAX_VALUE;

  private final Shard shard;
  private final String domain;
  private final Map<CopyingStream, List<OriginConsumer>> streams = new LinkedHashMap<>();

  /**
   * Sources that an update has edited or removed. Their consumers stay until the other sources of
   * the origin have theirs, because an interest stream keeps only what some consumer wants.
   */
  private final Map<CopyingStream, List<OriginConsumer>> retired = new LinkedHashMap<>();

  /** When one of them has something to do. */
  private long due = NEVER;

  /** Whether one of them has, although it is not time. */
  private boolean isAwake;

  /**
   * Begins with none.
   *
   * @param domain JetStream domain of the server, empty for none
   */
  public HostedSources(Shard shard, String domain) {
    this.shard = shard;
    this.domain = domain;
  }

  /** The name under which a stream keeps its position in a source. Thread: any. */
  public static String nameOf(StreamSource source) {
    return Origin.of(source, false).name();
  }

  @Override
  public void changed(CopyingStream stream) {
    StreamConfig config = stream.config();
    List<OriginConsumer> former = streams.remove(stream);
    List<OriginConsumer> unused = new ArrayList<>(former == null ? List.of() : former);
    List<OriginConsumer> wanted = new ArrayList<>();
    config.mirror().ifPresent(source -> wanted.add(find(unused, stream, source, true)));
    config.sources().forEach(source -> wanted.add(find(unused, stream, source, false)));
    unused.forEach(OriginConsumer::close);
    wanted.forEach(OriginConsumer::configured);
    retired.computeIfAbsent(stream, absent -> new ArrayList<>()).addAll(unused);
    removeRetired(stream, wanted);
    isAwake = true;
    if (!wanted.isEmpty()) {
      streams.put(stream, wanted);
    }
  }

  private void removeRetired(CopyingStream stream, List<OriginConsumer> wanted) {
    List<OriginConsumer> waiting = retired.get(stream);
    if (waiting != null) {
      waiting.removeIf(gone -> tryToRemove(gone, siblings(gone, wanted).toList()));
      if (waiting.isEmpty()) {
        retired.remove(stream);
      }
    }
  }

  private static boolean tryToRemove(OriginConsumer gone, List<OriginConsumer> siblings) {
    if (!siblings.stream().allMatch(OriginConsumer::isEstablished)) {
      return false;
    }
    if (siblings.stream().noneMatch(each -> each.hasConsumerOf(gone))) {
      gone.remove(siblings.isEmpty());
    }
    return true;
  }

  private static Stream<OriginConsumer> siblings(OriginConsumer one, List<OriginConsumer> all) {
    return all.stream().filter(each -> each.origin().sharesStream(one.origin()));
  }

  private OriginConsumer find(
      List<OriginConsumer> former, CopyingStream stream, StreamSource source, boolean isMirror) {
    for (OriginConsumer each : former) {
      if (each.origin().isMirror() == isMirror && each.origin().source().equals(source)) {
        former.remove(each);
        return each;
      }
    }
    return new OriginConsumer(shard, stream, Origin.of(source, isMirror), domain, this::wake);
  }

  @Override
  public Set<String> addedWithStart(StreamConfig former, StreamConfig changed) {
    Set<String> names = new HashSet<>();
    if (changed.name().equals(MqttQueues.STREAM)) {
      return names; // it keeps no copies once sessions have them, and must get none twice
    }
    for (StreamSource source : changed.sources()) {
      if (source.optStartSeq() > 0 || source.optStartTime().isPresent()) {
        names.add(Origin.of(source, false).name());
      }
    }
    former.sources().forEach(source -> names.remove(Origin.of(source, false).name()));
    return names;
  }

  @Override
  public Map<String, SourcePosition> positionsAfter(CopyingStream stream, StreamConfig changed) {
    return new SourceEdits(stream).positions(changed, origin -> reached(stream, origin));
  }

  private SourcePosition reached(CopyingStream stream, Origin origin) {
    return streams.getOrDefault(stream, List.of()).stream()
        .filter(each -> each.origin().name().equals(origin.name()))
        .map(OriginConsumer::position)
        .findAny()
        .orElseGet(() -> stream.position(origin.name()));
  }

  @Override
  public void removed(CopyingStream stream) {
    stop(stream, each -> each.remove(true));
  }

  @Override
  public void paused(CopyingStream stream) {
    stop(stream, OriginConsumer::close);
  }

  private void stop(CopyingStream stream, Consumer<OriginConsumer> end) {
    Stream.of(streams.remove(stream), retired.remove(stream))
        .filter(Objects::nonNull)
        .forEach(former -> former.forEach(end));
  }

  @Override
  public List<SourceInfo> info(CopyingStream stream) {
    return streams.getOrDefault(stream, List.of()).stream()
        .map(each -> each.info(shard.now()))
        .toList();
  }

  @Override
  public void rejected() {
    streams.values().forEach(all -> all.forEach(OriginConsumer::rejected));
  }

  private void wake() {
    isAwake = true;
  }

  @Override
  public void run(long now) {
    if (!isAwake && now < due) {
      return;
    }
    isAwake = false;
    due = NEVER;
    boolean isComplete = true;
    for (List<OriginConsumer> all : streams.values()) {
      for (OriginConsumer each : all) {
        isComplete &= each.answer();
        if (each.due() <= now) {
          each.run(now);
        }
        // The former consumer may be all that keeps the messages of a sibling.
        if (each.needsCleanup() && siblings(each, all).allMatch(OriginConsumer::isEstablished)) {
          each.cleanUp();
        }
        due = Math.min(due, each.due());
      }
    }
    if (!retired.isEmpty()) {
      List.copyOf(retired.keySet()).forEach(stream -> removeRetired(stream, streams.get(stream)));
    }
    isAwake |= !isComplete;
  }

  @Override
  public long due() {
    return due;
  }

  @Override
  public void end() {
    streams.values().forEach(all -> all.forEach(OriginConsumer::close));
  }
}
