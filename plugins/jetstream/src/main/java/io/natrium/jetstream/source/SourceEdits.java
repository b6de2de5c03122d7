package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.stream.SourcePosition;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * What sources have copied before their filters or transforms were edited. A position belongs to
 * one form of a source, so the edited one would otherwise copy everything again. Owner: the shard.
 */
@NullMarked
final class SourceEdits {

  /** The position whose identity is all of this as JSON. Every release stores and replicates it. */
  private static final String ENTRY = "natrium edits";

  /** Beyond so many filters for a source, those that were given up first are forgotten. */
  private static final int MAX_RANGES = 1024;

  /**
   * The messages of a filter that were copied.
   *
   * @param first the start that the source had as a sequence, 0 for none
   * @param since the start that it had in ns since 1970, 0 for none
   */
  record Range(String filter, long first, long since, SourcePosition last) {

    boolean has(Message message, long sequence, long time, String identity) {
      return sequence <= last.sequence()
          && sequence >= first
          && time >= since
          && last.identity().equals(identity)
          && Subjects.matches(
              filter.getBytes(UTF_8),
              message.buffer(),
              message.subjectOffset(),
              message.subjectLength());
    }

    private boolean concerns(Origin source) {
      return source.eachFilter().stream().anyMatch(each -> Subjects.overlap(each, filter));
    }

    private boolean covers(Range other) {
      return last.sequence() >= other.last.sequence()
          && first <= other.first
          && since <= other.since
          && last.identity().equals(other.last.identity())
          && Subjects.covers(filter, other.filter);
    }
  }

  /**
   * By the name of an origin, what all its former sources have copied. By the name of an edited
   * source, what that was at the edit.
   */
  private final Map<String, List<Range>> ranges = new LinkedHashMap<>();

  private final CopyingStream stream;

  SourceEdits(CopyingStream stream) {
    this.stream = stream;
    String stored = stream.position(ENTRY).identity();
    if (!stored.isEmpty()) {
      for (JsonObject source : JsonObject.read(stored).objects("sources")) {
        ranges.put(
            source.text("name"), source.objects("copied").stream().map(SourceEdits::read).toList());
      }
    }
  }

  private static Range read(JsonObject range) {
    SourcePosition last = new SourcePosition(range.number("last"), range.text("identity"));
    return new Range(range.text("filter"), range.number("first"), range.number("since"), last);
  }

  /** What a source must pass over. */
  List<Range> of(Origin source) {
    return ranges.getOrDefault(source.name(), List.of());
  }

  /**
   * The positions to store with an update. A new source is an edit if the update also removes one
   * of the same origin. If it is only added beside others, it copies everything.
   *
   * @param reached how far a present source is, with its copies in flight
   */
  Map<String, SourcePosition> positions(
      StreamConfig changed, Function<Origin, SourcePosition> reached) {
    Map<String, Origin> former = origins(stream.config());
    Map<String, Origin> wanted = origins(changed);
    Map<String, SourcePosition> positions = new LinkedHashMap<>();
    Map<String, List<Range>> kept = new LinkedHashMap<>();
    for (Origin source : wanted.values()) {
      List<Origin> gone =
          former.values().stream()
              .filter(
                  each -> each.stream().equals(source.stream()) && !wanted.containsKey(each.name()))
              .toList();
      List<Range> ofOrigin =
          kept.computeIfAbsent(source.stream(), name -> retire(name, gone, reached));
      boolean isEdit = !gone.isEmpty() && !former.containsKey(source.name());
      kept.put(
          source.name(),
          isEdit ? ofOrigin.stream().filter(range -> range.concerns(source)).toList() : of(source));
      if (isEdit) {
        shortcut(source, ofOrigin).ifPresent(start -> positions.put(source.name(), start));
      }
    }
    kept.values().removeIf(List::isEmpty);
    if (!kept.equals(ranges)) {
      positions.put(ENTRY, new SourcePosition(0, kept.isEmpty() ? "" : write(kept)));
    }
    return positions;
  }

  private List<Range> retire(
      String origin, List<Origin> gone, Function<Origin, SourcePosition> reached) {
    List<Range> copied = new ArrayList<>(ranges.getOrDefault(origin, List.of()));
    gone.forEach(each -> rangesOf(each, reached.apply(each)).forEach(range -> add(copied, range)));
    return copied;
  }

  private static Map<String, Origin> origins(StreamConfig config) {
    Map<String, Origin> byName = new LinkedHashMap<>();
    for (StreamSource source : config.sources()) {
      Origin origin = Origin.of(source, false);
      byName.put(origin.name(), origin);
    }
    return byName;
  }

  private static List<Range> rangesOf(Origin origin, SourcePosition last) {
    StreamSource source = origin.source();
    long since = source.optStartTime().map(Timestamp::nanos).orElse(0L);
    return origin.eachFilter().stream()
        .map(filter -> new Range(filter, source.optStartSeq(), since, last))
        .toList();
  }

  private static void add(List<Range> to, Range range) {
    if (range.last().sequence() > 0 && to.stream().noneMatch(each -> each.covers(range))) {
      to.removeIf(range::covers);
      to.add(range);
      to.subList(0, Math.max(0, to.size() - MAX_RANGES)).clear();
    }
  }

  /** Where a source may begin if all that it takes up to there is copied, so that none is sent. */
  private Optional<SourcePosition> shortcut(Origin source, List<Range> copied) {
    Comparator<SourcePosition> bySequence = Comparator.comparingLong(SourcePosition::sequence);
    List<SourcePosition> ends = new ArrayList<>();
    for (Range wanted : rangesOf(source, new SourcePosition(0, ""))) {
      ends.add(
          copied.stream()
              .filter(each -> each.first() == wanted.first() && each.since() == wanted.since())
              .filter(each -> Subjects.covers(each.filter(), wanted.filter()))
              .map(Range::last)
              .max(bySequence)
              .orElse(wanted.last()));
    }
    long own = stream.position(source.name()).sequence();
    return ends.stream()
        .min(bySequence)
        .filter(end -> end.sequence() > own)
        .filter(end -> ends.stream().allMatch(each -> each.identity().equals(end.identity())));
  }

  private static String write(Map<String, List<Range>> bySource) {
    JsonOut out = new JsonOut().beginObject().name("sources").beginArray();
    bySource.forEach(
        (name, copied) -> {
          out.beginObject().name("name").value(name).name("copied").beginArray();
          for (Range range : copied) {
            out.beginObject().name("filter").value(range.filter());
            out.optional("first", range.first()).optional("since", range.since());
            out.name("last").value(range.last().sequence());
            out.optional("identity", range.last().identity()).endObject();
          }
          out.endArray().endObject();
        });
    return out.endArray().endObject().text();
  }
}
