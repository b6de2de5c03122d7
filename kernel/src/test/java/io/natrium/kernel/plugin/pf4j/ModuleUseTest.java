package io.natrium.kernel.plugin.pf4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.plugin.source.JdkModules;
import io.natrium.kernel.plugin.source.PluginRefused;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModuleUseTest {

  @TempDir Path folder;

  static final class Entry {
    List<Object> use() {
      return List.of(1L << 40, new Reached(), new Guarded(), "javax/swing/JFrame");
    }
  }

  static final class Reached {
    Object use() {
      return java.sql.DriverManager.getDrivers();
    }
  }

  static final class Guarded {
    boolean use() {
      try {
        return java.beans.Beans.isDesignTime();
      } catch (NoClassDefFoundError missing) {
        return false;
      }
    }
  }

  static final class Unreached {
    Object use() {
      return java.net.http.HttpClient.newBuilder();
    }
  }

  @Test
  void findsWhatThePluginReachesAndCannotDoWithout() throws IOException {
    assertEquals(Set.of("java.sql"), JarPluginSource.modulesOf(jar("")));
  }

  @Test
  void refusesAPluginByTheNameOfTheModuleThatItsManifestLists() throws IOException {
    Path jar = jar("Natrium-Modules: java.xml, jdk.absent\n");
    try (JarPluginSource source = new JarPluginSource(folder)) {
      String reason = assertThrows(PluginRefused.class, () -> source.inspect(jar)).getMessage();
      assertTrue(reason.startsWith("it needs the Java module jdk.absent, which"), reason);
    }
  }

  @Test
  void knowsAllStandardModulesOfThisJdkAndMistakesNoOther() {
    for (ModuleReference module : ModuleFinder.ofSystem().findAll()) {
      String name = module.descriptor().name();
      String fallback = name.startsWith("java.") ? "java.base" : name;
      for (ModuleDescriptor.Exports exported : module.descriptor().exports()) {
        if (!exported.isQualified()) {
          assertEquals(
              name, JdkModules.of(exported.source() + ".Type").orElse(fallback), exported.source());
        }
      }
    }
  }

  private Path jar(String attributes) throws IOException {
    Path jar = folder.resolve("plugin.jar");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new ZipEntry(JarFile.MANIFEST_NAME));
      out.write(
          ("Plugin-Id: a\nPlugin-Version: 1.0.0\nPlugin-Class: "
                  + Entry.class.getName()
                  + "\n"
                  + attributes)
              .getBytes(UTF_8));
      for (Class<?> type : List.of(Entry.class, Reached.class, Guarded.class, Unreached.class)) {
        String name = type.getName().replace('.', '/') + ".class";
        out.putNextEntry(new ZipEntry(name));
        try (InputStream in = type.getResourceAsStream("/" + name)) {
          in.transferTo(out);
        }
      }
    }
    return jar;
  }
}
