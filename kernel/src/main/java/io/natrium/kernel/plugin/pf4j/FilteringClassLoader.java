package io.natrium.kernel.plugin.pf4j;

import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * The parent of all plugin class loaders. Shows the platform, the SPI and the slf4j API and nothing
 * else of the application, so plugins and kernel can use different versions of the same library. It
 * defines no class.
 */
final class FilteringClassLoader extends ClassLoader {

  private static final String SPI = "io.natrium.spi.";

  /** The packages of slf4j-api. Its bridges and extensions have others. */
  private static final Set<String> LOGGING =
      Set.of("org.slf4j", "org.slf4j.event", "org.slf4j.helpers", "org.slf4j.spi");

  private static final Set<String> JDK = jdkPackages();

  static {
    registerAsParallelCapable();
  }

  private final ClassLoader spi = ServerPlugin.class.getClassLoader();
  private final ClassLoader logging = LoggerFactory.class.getClassLoader();

  FilteringClassLoader() {
    super("natrium-plugins", ClassLoader.getPlatformClassLoader());
  }

  /** Whether a class is the same for the kernel and all plugins. */
  static boolean isShared(String className) {
    return className.startsWith(SPI) || LOGGING.contains(packageOf(className));
  }

  /** Whether a module of the running JDK has the package of a class. */
  static boolean isInJdkPackage(String className) {
    return JDK.contains(packageOf(className));
  }

  private static String packageOf(String className) {
    return className.substring(0, Math.max(0, className.lastIndexOf('.')));
  }

  private static Set<String> jdkPackages() {
    Set<String> packages = new HashSet<>();
    for (Module module : ModuleLayer.boot().modules()) {
      if (module.getName().startsWith("java.") || module.getName().startsWith("jdk.")) {
        packages.addAll(module.getPackages());
      }
    }
    return packages;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (name.startsWith(SPI)) {
      return spi.loadClass(name);
    }
    if (isShared(name)) {
      return logging.loadClass(name);
    }
    return super.loadClass(name, resolve);
  }

  /** Libraries that generate proxies read the class files of their supertypes. */
  @Override
  protected URL findResource(String name) {
    String className = name.replaceFirst("\\.class$", "").replace('/', '.');
    return name.endsWith(".class") && isShared(className)
        ? (className.startsWith(SPI) ? spi : logging).getResource(name)
        : null;
  }

  @Override
  protected Enumeration<URL> findResources(String name) throws IOException {
    return Collections.emptyEnumeration();
  }
}
