package io.natrium.launcher.logging;

import io.natrium.kernel.plugin.source.OwnCode;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.security.CodeSource;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.NullMarked;

/** Who writes to a logger. Its name does not tell, since a plugin may choose any. Thread: any. */
@NullMarked
enum LogAuthor {
  UNKNOWN,
  /** The server, or the own code of a plugin. */
  OWN,
  LIBRARY;

  /** Looks at the code that is logging on this thread. */
  static LogAuthor ofCaller() {
    boolean isOwn =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .walk(
                frames ->
                    frames
                        .map(StackWalker.StackFrame::getDeclaringClass)
                        .filter(type -> !isLogging(type.getName()))
                        .findFirst())
            .filter(LogAuthor::isOfPlugin)
            .isPresent();
    return isOwn ? OWN : LIBRARY;
  }

  private static boolean isLogging(String className) {
    return className.matches(
        "(io\\.natrium\\.launcher\\.logging|org\\.slf4j|java\\.util|java\\.lang|jdk\\.internal\\.logger)\\..*");
  }

  private static boolean isOfPlugin(Class<?> type) {
    if (type.getClassLoader() instanceof OwnCode plugin) {
      return plugin.isOwn(type.getName());
    }
    CodeSource source = type.getProtectionDomain().getCodeSource();
    if (source == null || source.getLocation() == null) {
      return false;
    }
    try (JarFile jar = new JarFile(new File(source.getLocation().toURI()), false)) {
      Manifest manifest = jar.getManifest();
      String entry =
          manifest == null ? null : manifest.getMainAttributes().getValue("Plugin-Class");
      return entry != null && OwnCode.isNear(entry.strip(), type.getName());
    } catch (IOException | URISyntaxException | IllegalArgumentException noJar) {
      return false; // a plugin on the class path is a jar
    }
  }
}
