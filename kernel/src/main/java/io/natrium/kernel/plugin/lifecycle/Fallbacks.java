package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.source.PluginUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The former builds of the plugins whose update is on trial, back to the last proven one. Several
 * updates may come before a trial is decided. Owner: the thread that runs the host's operations.
 */
@NullMarked
final class Fallbacks {

  private static final int MAX_BUILDS = 3;

  /** By plugin ID, the oldest first. */
  private final Map<String, List<PluginUnit>> builds = new HashMap<>();

  void keep(PluginUnit former) {
    List<PluginUnit> kept = builds.computeIfAbsent(former.manifest().id(), id -> new ArrayList<>());
    kept.add(former);
    if (kept.size() > MAX_BUILDS) {
      kept.remove(1).discard(); // only the oldest can be proven
    }
  }

  Optional<PluginUnit> takeLatest(String id) {
    return Optional.ofNullable(builds.get(id))
        .filter(kept -> !kept.isEmpty())
        .map(kept -> kept.remove(kept.size() - 1));
  }

  void discard(String id) {
    Optional.ofNullable(builds.remove(id)).ifPresent(kept -> kept.forEach(PluginUnit::discard));
  }

  void discardAll() {
    List.copyOf(builds.keySet()).forEach(this::discard);
  }
}
