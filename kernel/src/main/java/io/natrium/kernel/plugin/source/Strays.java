package io.natrium.kernel.plugin.source;

import io.natrium.kernel.plugin.source.PluginSource.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Finds authenticators in the places from which the server registers none, such as an unpacked
 * folder. Whoever has put one there expects it to keep strangers out. Thread: any; reads files.
 */
@NullMarked
public final class Strays {

  /** A file or folder from which no extension is loaded. */
  public record Place(Path path, boolean isOnClassPath) {}

  private record Searched(int stamp, Authenticators found) {}

  private final Map<Place, Searched> searched = new HashMap<>();

  /** The places with authenticators that none of the plugins accounts for. */
  public synchronized List<Refusal> among(List<Place> places, Collection<PluginUnit> plugins) {
    searched.keySet().retainAll(places);
    List<Refusal> refusals = new ArrayList<>();
    for (Place place : places) {
      try {
        Authenticators found = search(place);
        if (!found.isEmpty()
            && plugins.stream().noneMatch(plugin -> accountsFor(plugin, place, found))) {
          String reason =
              "its authenticator "
                  + String.join(", ", found.names())
                  + " would not run, because "
                  + cause(place);
          refusals.add(Refusal.of(place.path, new PluginRefused(found.pluginId(), reason)));
        }
      } catch (IOException e) {
        if (Files.exists(place.path)) {
          refusals.add(
              Refusal.of(
                  place.path,
                  new PluginRefused(
                      "it cannot be read, and may hold an authenticator: " + e.getMessage())));
        }
      }
    }
    return refusals;
  }

  private Authenticators search(Place place) throws IOException {
    int stamp = AuthenticatorSearch.filesIn(place.path).hashCode();
    Searched known = searched.get(place);
    if (known == null || known.stamp != stamp) {
      known = new Searched(stamp, Authenticators.in(place.path));
      searched.put(place, known);
    }
    return known.found;
  }

  /** Whether the place is a plugin that registers its own, a library of one, or a copy of one. */
  private static boolean accountsFor(PluginUnit plugin, Place place, Authenticators found) {
    boolean hasSameId = plugin.manifest().id().equals(found.pluginId());
    if (plugin.isOfNatrium()
        && found.names().stream().noneMatch(name -> name.startsWith("io.natrium."))) {
      return false; // spares the search of large jars
    }
    Authenticators own = plugin.authenticators();
    if (place.isOnClassPath && plugin.jar().isEmpty()) {
      // A plain library may hand out its authenticators through a factory.
      return (own.registers() || found.registers())
          && (own.equals(found)
              || hasSameId
              || found.areUsedBy(own)
              || (found.pluginId().isEmpty() && found.areUsedBy(found)));
    }
    return hasSameId
        ? !own.isEmpty()
        : found.pluginId().isEmpty() && own.names().containsAll(found.names());
  }

  private static String cause(Place place) {
    if (place.isOnClassPath) {
      return "extensions are not loaded from the class path; move the jar to a plugins directory";
    }
    String name = place.path.toString().toLowerCase(Locale.ROOT);
    if (Files.isDirectory(place.path) || name.endsWith(".class")) {
      return "it is not packed; make a jar or zip of it, with plugin.properties at the top";
    }
    return name.endsWith(".jar")
        ? "the name does not end in \".jar\" in lower case; rename it"
        : "the zip has no plugin.properties at its top, and no Plugin-Id in a manifest; add one";
  }
}
