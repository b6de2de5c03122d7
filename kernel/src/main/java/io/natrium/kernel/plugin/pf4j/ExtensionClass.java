package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.JdkModules;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.intercept.MessageInterceptor;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.transport.TransportProvider;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pf4j.AbstractExtensionFinder;
import org.pf4j.Extension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An extension that the server can register. Where PF4J would skip one, its plugin fails. Thread:
 * the plugin's control thread.
 */
record ExtensionClass(Class<?> type, int ordinal) {

  private static final Logger LOG = LoggerFactory.getLogger(ExtensionClass.class);
  private static final List<Class<?>> POINTS =
      List.of(
          Authenticator.class,
          MessageInterceptor.class,
          TransportProvider.class,
          MonitorEndpoint.class);

  /** Loads the extensions of a plugin, sorted by ordinal and name. Runs none of their code. */
  static List<ExtensionClass> load(
      PluginClasses classes, ClassLoader loader, Predicate<String> isPresent) {
    List<ExtensionClass> found = new ArrayList<>();
    for (String name : classes.candidates()) {
      try {
        of(loader.loadClass(name), classes.indexed().contains(name), isPresent)
            .ifPresent(found::add);
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException(
            "META-INF/extensions.idx names "
                + name
                + ", which is not in the plugin; make a clean build",
            e);
      } catch (LinkageError e) {
        throw new IllegalStateException(
            "extension "
                + name
                + " cannot be loaded: "
                + JdkModules.explain(e).orElse(e.toString()),
            e);
      }
    }
    found.sort(Comparator.comparingInt(ExtensionClass::ordinal));
    return found;
  }

  private static Optional<ExtensionClass> of(
      Class<?> type, boolean isIndexed, Predicate<String> isPresent) {
    Extension annotation = AbstractExtensionFinder.findExtensionAnnotation(type);
    if (!isIndexed && (annotation == null || type.getCanonicalName() == null)) {
      return Optional.empty();
    }
    if (POINTS.stream().noneMatch(point -> point.isAssignableFrom(type))) {
      LOG.warn(
          "Extension {} is not registered: it implements none of {}",
          type.getName(),
          POINTS.stream().map(Class::getSimpleName).toList());
      return Optional.empty();
    }
    ExtensionClass extension =
        new ExtensionClass(type, annotation == null ? 0 : annotation.ordinal());
    List<String> needed = annotation == null ? List.of() : List.of(annotation.plugins());
    if (needed.stream().allMatch(isPresent)) {
      return Optional.of(extension);
    }
    if (extension.authenticates()) {
      throw new IllegalStateException(
          "authenticator " + type.getName() + " needs the plugins " + needed);
    }
    LOG.warn("Extension {} is not registered: it needs the plugins {}", type.getName(), needed);
    return Optional.empty();
  }

  boolean authenticates() {
    return Authenticator.class.isAssignableFrom(type);
  }

  /** Whether it only hands the annotation down to another extension. */
  boolean isAbstractBaseOf(ExtensionClass other) {
    return Modifier.isAbstract(type.getModifiers())
        && type != other.type
        && type.isAssignableFrom(other.type);
  }

  /** The public constructor with that one parameter, or else the one with none. */
  static Constructor<?> constructor(Class<?> type, Class<?> parameter) {
    boolean isUsable =
        Modifier.isPublic(type.getModifiers()) && !Modifier.isAbstract(type.getModifiers());
    return Stream.of(type.getConstructors())
        .filter(
            one ->
                isUsable
                    && (one.getParameterCount() == 0
                        || List.of(one.getParameterTypes()).equals(List.of(parameter))))
        .max(Comparator.comparingInt(Constructor::getParameterCount))
        .orElseThrow(
            () ->
                new IllegalStateException(
                    type.getName()
                        + " must be a public class, not abstract or inner, with a public constructor that takes nothing or a "
                        + parameter.getSimpleName()));
  }

  /** Calls {@link #constructor}. PF4J's factories only log why that fails. */
  static <T> Object construct(Class<?> type, Class<T> parameter, T argument)
      throws ReflectiveOperationException {
    Constructor<?> constructor = constructor(type, parameter);
    try {
      return constructor.getParameterCount() == 0
          ? constructor.newInstance()
          : constructor.newInstance(argument);
    } catch (InvocationTargetException | ExceptionInInitializerError e) {
      throw new IllegalStateException(
          "cannot construct " + type.getName() + ": " + e.getCause(), e);
    }
  }
}
