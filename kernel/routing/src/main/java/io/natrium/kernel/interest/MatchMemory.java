package io.natrium.kernel.interest;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * The one total of all match caches, whatever the number of loops, accounts and links. A table that
 * finds no room remembers nothing new, until the upkeep has dropped the largest. Thread: any.
 */
@NullMarked
public final class MatchMemory {

  private final HeapMeter meter;
  private final Set<MatchTable> tables = ConcurrentHashMap.newKeySet();
  private volatile boolean hasRefused;

  public MatchMemory(MemoryBudget memory) {
    meter = memory.meter("match_results", HeapMeter.Kind.CACHE, memory.total() / 16);
  }

  long max() {
    return meter.max();
  }

  boolean take(long bytes) {
    if (bytes <= meter.free() && meter.tryAdd(bytes)) {
      return true;
    }
    if (!hasRefused && bytes < meter.limit() / 4) { // dropping others would not help a huge one
      hasRefused = true;
    }
    return false;
  }

  void give(long bytes) {
    meter.add(-bytes);
  }

  void enter(MatchTable table) {
    tables.add(table);
  }

  void leave(MatchTable table) {
    tables.remove(table);
  }

  /** Drops the tables that were not used since the last call. */
  public void dropUnused() {
    tables.forEach(MatchTable::dropIfUnused);
  }

  /** If memory was short since the last call, drops the largest tables until a quarter is free. */
  public void makeRoom() {
    if (!hasRefused && meter.free() >= 0) {
      return;
    }
    hasRefused = false;
    List<Sized> largest = new ArrayList<>();
    tables.forEach(table -> largest.add(new Sized(table, table.counted())));
    largest.sort(Comparator.comparingLong(Sized::bytes).reversed());
    for (int i = 0; i < largest.size() && meter.free() < meter.limit() / 4; i++) {
      largest.get(i).table().drop();
    }
  }

  /** A size is read once, because it changes during a sort. */
  private record Sized(MatchTable table, long bytes) {}
}
