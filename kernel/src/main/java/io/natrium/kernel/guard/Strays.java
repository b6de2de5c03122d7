package io.natrium.kernel.guard;

import io.natrium.kernel.guard.Authenticators.Archive;
import io.natrium.kernel.plugin.source.IgnoredPath;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource.Refusal;
import io.natrium.kernel.plugin.source.PluginUnit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Finds authenticators in the places from which the server registers none, such as a subfolder.
 * Whoever has put one there expects it to keep strangers out. Thread: any; reads files.
 */
public final class Strays {

  /**
   * A refusal.
   *
   * @param guards whether it is known to be of an authenticator that may require credentials
   */
  public record Stray(Refusal refusal, boolean guards) {}

  private static final String UNREADABLE = "it cannot be read, and may hold an authenticator: ";
  private static final String MISPLACED =
      "subfolders and the archives in a zip are not loaded; move it into the plugins directory itself";

  private record Searched(int stamp, Authenticators found) {}

  private final Map<IgnoredPath, Searched> searched = new HashMap<>();
  private final AuthenticatorInspection inspection;

  public Strays(AuthenticatorInspection inspection) {
    this.inspection = inspection;
  }

  /** The places with authenticators that none of the plugins accounts for. */
  public List<Refusal> among(List<IgnoredPath> places, Collection<PluginUnit> plugins) {
    return find(places, plugins).stream().map(Stray::refusal).toList();
  }

  /** The same with details. Also looks at the archives that the plugins carry. */
  public synchronized List<Stray> find(List<IgnoredPath> places, Collection<PluginUnit> plugins) {
    searched.keySet().retainAll(places);
    List<Stray> strays = new ArrayList<>();
    for (IgnoredPath place : places) {
      try {
        Authenticators found = search(place);
        if (!isAccountedFor(found, place.isOnClassPath(), plugins)) {
          String reason = wouldNotRun(found, "", cause(place));
          strays.add(
              new Stray(
                  Refusal.of(place.path(), new PluginRefused(found.pluginId(), reason)),
                  !found.areOptional()));
        }
        addArchives(place, found, plugins, strays);
      } catch (IOException e) {
        if (Files.exists(place.path())) {
          strays.add(new Stray(Refusal.of(place.path(), new PluginRefused(UNREADABLE + e)), false));
        }
      }
    }
    for (PluginUnit plugin : plugins) {
      if (plugin.jar().isPresent() && !plugin.isOfNatrium()) {
        IgnoredPath own = new IgnoredPath(plugin.jar().get(), false);
        List<Stray> carried = new ArrayList<>();
        addArchives(own, inspection.authenticatorsOf(plugin), plugins, carried);
        // A plugin may well carry an archive that only its own code can read.
        carried.removeIf(stray -> stray.refusal.reason().startsWith(UNREADABLE));
        strays.addAll(carried);
      }
    }
    return strays;
  }

  private void addArchives(
      IgnoredPath place, Authenticators outer, Collection<PluginUnit> plugins, List<Stray> strays) {
    for (Archive archive : outer.archives()) {
      Authenticators found = archive.content();
      String id = found.pluginId();
      String where = archive.entry().isEmpty() ? "" : " in " + archive.entry();
      String reason;
      if (plugins.stream().anyMatch(plugin -> plugin.manifest().id().equals(id))) {
        continue;
      } else if (!place.skipped().isEmpty() && where.isEmpty()) {
        reason = place.skipped();
      } else if (!isAccountedFor(found, false, plugins)) {
        reason = wouldNotRun(found, where, place.skipped().isEmpty() ? MISPLACED : place.skipped());
      } else if (!archive.failure().isEmpty()) {
        reason = UNREADABLE + archive.failure() + where;
      } else {
        continue;
      }
      String name = archive.entry().substring(archive.entry().lastIndexOf('/') + 1);
      Path file =
          Files.isDirectory(place.path()) ? archive.file() : place.path(); // not its private copy
      Refusal refusal = Refusal.of(file, new PluginRefused(id.isEmpty() ? name : id, reason));
      strays.add(
          new Stray(
              refusal.alsoNamed(name, String.valueOf(place.path().getFileName())),
              !found.isEmpty() && !found.areOptional()));
    }
  }

  private static String wouldNotRun(Authenticators found, String where, String cause) {
    return "its authenticator %s%s would not run, because %s"
        .formatted(String.join(", ", found.names()), where, cause);
  }

  private boolean isAccountedFor(
      Authenticators found, boolean isOnClassPath, Collection<PluginUnit> plugins) {
    return found.names().stream()
        .allMatch(
            name -> plugins.stream().anyMatch(one -> accountsFor(one, isOnClassPath, found, name)));
  }

  private Authenticators search(IgnoredPath place) throws IOException {
    int stamp = AuthenticatorSearch.filesIn(place.path()).hashCode();
    Searched known = searched.get(place);
    if (known == null || known.stamp != stamp) {
      known = new Searched(stamp, Authenticators.in(place.path()));
      searched.put(place, known);
    }
    return known.found;
  }

  /** Whether the place is a plugin that registers its own, a library of one, or a copy of one. */
  private boolean accountsFor(
      PluginUnit plugin, boolean isOnClassPath, Authenticators found, String name) {
    boolean hasSameId = plugin.manifest().id().equals(found.pluginId());
    if (plugin.isOfNatrium() && !name.startsWith("io.natrium.")) {
      return false; // spares the search of large jars
    }
    Authenticators own = inspection.authenticatorsOf(plugin);
    if (isOnClassPath && plugin.jar().isEmpty()) {
      // A plain library may hand out its authenticators through a factory.
      return (own.registers() || found.registers())
          && (own.equals(found)
              || hasSameId
              || found.areUsedBy(own)
              || (found.pluginId().isEmpty() && found.areUsedBy(found)));
    }
    return hasSameId ? !own.isEmpty() : found.pluginId().isEmpty() && own.names().contains(name);
  }

  private static String cause(IgnoredPath place) {
    if (!place.skipped().isEmpty()) {
      return place.skipped();
    }
    if (place.isOnClassPath()) {
      return "extensions are not loaded from the class path; move the jar to a plugins directory";
    }
    String name = place.path().toString().toLowerCase(Locale.ROOT);
    if (Files.isDirectory(place.path()) || name.endsWith(".class")) {
      return "it is not packed; make a jar or zip of it, with plugin.properties at the top";
    }
    return !name.endsWith(".zip")
        ? "the name does not end in \".jar\" in lower case; rename it"
        : "the zip has no plugin.properties at its top, and no Plugin-Id in a manifest; add one";
  }
}
