package io.natrium.jetstream.source;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.stream.Shard;
import io.natrium.jetstream.stream.ShardSources;
import io.natrium.jetstream.stream.SourceInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What the streams of one shard copy from others. Owner: the shard's thread. */
public final class HostedSources implements ShardSources {

  private static final long NEVER = Long.MAX_VALUE;

  private final Shard shard;
  private final String domain;
  private final Map<CopyingStream, List<OriginConsumer>> streams = new LinkedHashMap<>();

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

  @Override
  public void changed(CopyingStream stream) {
    StreamConfig config = stream.config();
    List<OriginConsumer> former = streams.remove(stream);
    List<OriginConsumer> unused = new ArrayList<>(former == null ? List.of() : former);
    List<OriginConsumer> wanted = new ArrayList<>();
    config.mirror().ifPresent(source -> wanted.add(find(unused, stream, source, true)));
    config.sources().forEach(source -> wanted.add(find(unused, stream, source, false)));
    unused.forEach(each -> each.close(true));
    isAwake = true;
    if (!wanted.isEmpty()) {
      streams.put(stream, wanted);
    }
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
  public void removed(CopyingStream stream) {
    stop(stream, true);
  }

  @Override
  public void paused(CopyingStream stream) {
    stop(stream, false);
  }

  private void stop(CopyingStream stream, boolean isRemoved) {
    List<OriginConsumer> former = streams.remove(stream);
    if (former != null) {
      former.forEach(each -> each.close(isRemoved));
    }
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
        due = Math.min(due, each.due());
      }
    }
    isAwake |= !isComplete;
  }

  @Override
  public long due() {
    return due;
  }

  @Override
  public void end() {
    streams.values().forEach(all -> all.forEach(each -> each.close(false)));
  }
}
