package io.natrium.verify.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.natrium.kernel.plugin.classpath.BundledPlugins;
import io.natrium.verify.docs.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rules judge only what is on this module's class path, so every plugin has to be there. */
@AnalyzeClasses(packages = "io.natrium", importOptions = ShippedCode.class)
class ShippedPluginsTest {

  private static final String BUILTIN =
      "src/main/resources/META-INF/services/io.natrium.shared.system.BuiltinPlugin";
  private static final Pattern PLUGIN_CLASS = Pattern.compile("<Plugin-Class>([\\w.]+)<");

  @ArchTest
  void shouldKnowEachPluginWithoutItsManifest(JavaClasses unused) throws IOException {
    Set<String> manifests = new TreeSet<>();
    for (Path pom : Repository.files("**/plugins/*/pom.xml", "plugins")) {
      String text = Files.readString(pom);
      manifests.add(
          List.of(
                  entry(text, "Plugin-Id"),
                  entry(text, "Plugin-Class"),
                  entry(text, "Plugin-Dependencies"),
                  entry(text, "Natrium-Start"))
              .toString());
    }
    Set<String> known = new TreeSet<>();
    for (BundledPlugins.Bundled each : BundledPlugins.ALL) {
      String needs =
          String.join(",", each.manifest().dependencies().stream().map(one -> one.id()).toList());
      String start = each.manifest().startWhenConfigured() ? "configured" : "";
      known.add(List.of(each.manifest().id(), each.entry(), needs, start).toString());
    }
    assertEquals(manifests, known);
  }

  private static String entry(String pom, String name) {
    Matcher found = Pattern.compile("<" + name + ">([^<]*)<").matcher(pom);
    return found.find() ? found.group(1) : "";
  }

  @ArchTest
  void shouldImportEveryPlugin(JavaClasses imported) throws IOException {
    Set<String> shipped = new TreeSet<>();
    for (Path pom : Repository.files("**/{plugins/*,kernel/system}/pom.xml", "plugins", "kernel")) {
      Path builtin = pom.resolveSibling(BUILTIN);
      if (Files.exists(builtin)) {
        shipped.addAll(Files.readAllLines(builtin));
        continue;
      }
      Matcher named = PLUGIN_CLASS.matcher(Files.readString(pom));
      assertTrue(named.find(), pom + " names no plugin class");
      shipped.add(named.group(1));
    }
    assertTrue(shipped.contains("io.natrium.chronicle.ChroniclePlugin"), shipped.toString());
    assertEquals(
        List.of(),
        shipped.stream()
            .filter(
                name ->
                    !imported.contain(name) || !Codebase.NATRIUM.plugins().test(imported.get(name)))
            .toList());
  }
}
