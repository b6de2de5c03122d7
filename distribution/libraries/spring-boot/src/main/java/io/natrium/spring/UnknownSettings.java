package io.natrium.spring;

import java.lang.reflect.RecordComponent;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Finds environment variables and system properties that look like settings and are none. Spring
 * Boot's check for unknown properties leaves these two sources out. Pure.
 */
final class UnknownSettings {

  /** Those of the start script and the build, and Kubernetes' links to a Service named natrium. */
  private static final Pattern OTHER_VARIABLES =
      Pattern.compile(
          "NATRIUM_((JAVA|CACHE|TRAIN|ARG|JS|LINT|TEST)(_.*)?|VERBOSE|LOCALE|OUTBOUND_MIB|CGROUP_ROOT|JDK"
              + "|JMODS|HOME|VERSION|NODE|CHROMIUM|STORE_KEY|DATA_DIR"
              + "|(.*_)?(SERVICE_(HOST|PORT.*)|PORT_\\d+_(TCP|UDP).*))");

  /** The server has many system properties of its own, so only those about a connection count. */
  private static final Pattern CONNECTION_PROPERTIES =
      Pattern.compile("(?i)natrium[._](ur|server|host|port|addr|user|pass|conn).*");

  private UnknownSettings() {}

  /** Their names, in order. */
  static List<String> in(ConfigurableEnvironment environment) {
    Set<String> known = new HashSet<>();
    addNames("natrium", NatriumProperties.class, known);
    Stream<String> variables =
        names(environment, StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)
            .filter(name -> name.toUpperCase(Locale.ROOT).matches("NATRIUM[._].*"))
            .filter(name -> !OTHER_VARIABLES.matcher(name).matches())
            .filter(name -> !isServiceLink(name, environment));
    Stream<String> properties =
        names(environment, StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)
            .filter(name -> CONNECTION_PROPERTIES.matcher(name).matches());
    return Stream.concat(variables, properties)
        .filter(name -> !known.contains(folded(name)))
        .sorted()
        .toList();
  }

  private static boolean isServiceLink(String name, ConfigurableEnvironment environment) {
    return name.endsWith("_PORT")
        && environment.containsProperty(name.replaceFirst("PORT$", "SERVICE_HOST"));
  }

  private static Stream<String> names(ConfigurableEnvironment environment, String source) {
    return environment.getPropertySources().get(source) instanceof EnumerablePropertySource<?> all
        ? Stream.of(all.getPropertyNames())
        : Stream.empty();
  }

  private static void addNames(String prefix, Class<?> type, Set<String> names) {
    for (RecordComponent component : type.getRecordComponents()) {
      String name = prefix + folded(component.getName());
      if (component.getType().isRecord()) {
        addNames(name, component.getType(), names);
      } else {
        names.add(name);
      }
    }
  }

  private static String folded(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
  }
}
