package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.source.PluginSource.Refusal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What looked like a plugin and was not taken in, until it is taken in or gone. Whoever misses a
 * plugin finds here why. Thread: any.
 */
final class Refusals {

  private final List<Refusal> refusals = new ArrayList<>();

  /** Several may have the same source, such as a zip of plugins. */
  private List<Refusal> strays = List.of();

  /** Notes one, in place of an earlier one of the same source. */
  synchronized void add(Refusal refusal) {
    forget(refusal.source());
    refusals.add(refusal);
  }

  /** A source holds a plugin that was taken in. */
  synchronized void forget(String source) {
    refusals.removeIf(refusal -> refusal.source().equals(source));
  }

  /** Replaces those of files that the server does not try to load; gives the former ones. */
  synchronized List<Refusal> replaceStrays(List<Refusal> now) {
    List<Refusal> former = strays;
    strays = now;
    return former;
  }

  /** Those that the server has tried to load, and whose file is still there. */
  synchronized List<Refusal> tried() {
    refusals.removeIf(refusal -> !Files.exists(Path.of(refusal.source())));
    return List.copyOf(refusals);
  }

  /** All whose file is still there. */
  synchronized List<Refusal> all() {
    List<Refusal> all = new ArrayList<>(tried());
    for (Refusal stray : strays) {
      if (Files.exists(Path.of(stray.source()))) {
        all.add(stray);
      }
    }
    return List.copyOf(all);
  }

  /**
   * Why a plugin is missing, as words that follow "which"; empty if nothing is known of it. Where
   * it could not be told which plugin a refused file holds, it may be any.
   */
  Optional<String> reasonFor(String id) {
    List<Refusal> known = all();
    for (Refusal refusal : known) {
      if (refusal.id().equals(id)) {
        return Optional.of(
            "is in " + refusal.source() + " and is not taken from there: " + refusal.reason());
      }
    }
    return known.stream()
        .filter(Refusal::isUnnamed)
        .findFirst()
        .map(
            refusal ->
                "is not there, unless in "
                    + refusal.source()
                    + ", which is refused: "
                    + refusal.reason());
  }
}
