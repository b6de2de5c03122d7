package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Which leadership has made which entries of a log. Raft identifies an entry by term and index, but
 * voters that have forgotten a term can elect a second leader for it. So each leadership also has a
 * random id.
 *
 * @param epochs the latest ones, oldest first; the last one has no end
 */
@NullMarked
record Lineage(List<Epoch> epochs) {
  static final Lineage UNKNOWN = new Lineage(List.of());

  /** The id that stands for a leader of 0.4.0 or earlier. */
  static final int NO_EPOCH = 0;

  private static final int MAX_EPOCHS = 64;

  /** One leadership, with its first entry. */
  record Epoch(LogPosition first, int id) {}

  static Lineage read(Packed from) {
    List<Epoch> epochs = new ArrayList<>();
    for (int left = from.getCount(MAX_EPOCHS); left > 0; left--) {
      epochs.add(new Epoch(LogPosition.read(from), from.getCount(Integer.MAX_VALUE)));
    }
    return new Lineage(List.copyOf(epochs));
  }

  void write(Packed to) {
    to.put(epochs.size());
    for (Epoch epoch : epochs) {
      epoch.first().write(to);
      to.put(epoch.id());
    }
  }

  /** Reads a {@link #text}; an empty one is {@link #UNKNOWN}. */
  static Lineage parse(String text) {
    byte[] bytes = Base64.getDecoder().decode(text);
    return bytes.length == 0 ? UNKNOWN : read(new Packed(bytes, 0, bytes.length));
  }

  String text() {
    Packed packed = new Packed();
    write(packed);
    return Base64.getEncoder().encodeToString(packed.toArray());
  }

  /** The id of the last epoch. */
  int latest() {
    return epochs.isEmpty() ? NO_EPOCH : epochs.get(epochs.size() - 1).id();
  }

  /** Adds an epoch, in place of those of which the log has no entry. */
  Lineage then(Epoch next) {
    List<Epoch> all = new ArrayList<>(epochs);
    all.removeIf(each -> each.first().index() >= next.first().index());
    all.add(next);
    return new Lineage(List.copyOf(all.subList(Math.max(0, all.size() - MAX_EPOCHS), all.size())));
  }

  /** The position of an entry, or none if that is older than the epochs. */
  LogPosition position(long index) {
    Epoch epoch = at(index);
    return epoch == null ? LogPosition.NONE : new LogPosition(epoch.first().term(), index);
  }

  /** Whether an entry of a log with another lineage is in this one too, as far as both can tell. */
  boolean includes(LogPosition entry, Lineage other) {
    Epoch here = at(entry.index());
    if (here == null) {
      return epochs.isEmpty() || entry.term() < epochs.get(0).first().term();
    }
    Epoch there = other.at(entry.index());
    return here.first().term() == entry.term() && (there == null || there.id() == here.id());
  }

  private @Nullable Epoch at(long index) {
    for (int i = epochs.size() - 1; i >= 0; i--) {
      if (epochs.get(i).first().index() <= index) {
        return epochs.get(i);
      }
    }
    return null;
  }
}
