package io.natrium.junit;

import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the Spring Boot starter runs a server of its own for a test. It asks by
 * reflection, because most tests have no Spring. Thread: that of the test.
 */
final class SpringServer {

  private static final Logger LOG = LoggerFactory.getLogger(SpringServer.class);
  private static final String EXTENSION =
      "org.springframework.test.context.junit.jupiter.SpringExtension";
  private static final String BEAN = "natriumEmbeddedServer";

  private SpringServer() {}

  /** Only warns, because a test may want two servers. */
  static void warnIfRunning(ExtensionContext context, Class<?> annotated) {
    if (extension(annotated).filter(spring -> hasServer(spring, context)).isPresent()) {
      String warning =
          annotated.getName()
              + " has two unrelated NATS servers: that of @NatsServerTest, and that of the Spring"
              + " Boot starter. For one server, remove @NatsServerTest, and use the bean NatsServer"
              + " or the property natrium.server.url";
      LOG.warn("{}", warning);
      context.publishReportEntry("natrium.warning", warning);
    }
  }

  private static Optional<? extends Class<?>> extension(Class<?> test) {
    return AnnotationSupport.findRepeatableAnnotations(test, ExtendWith.class).stream()
        .flatMap(with -> Arrays.stream(with.value()))
        .filter(type -> type.getName().equals(EXTENSION))
        .findAny();
  }

  private static boolean hasServer(Class<?> spring, ExtensionContext context) {
    try {
      Object application =
          spring.getMethod("getApplicationContext", ExtensionContext.class).invoke(null, context);
      return (Boolean)
          Class.forName(
                  "org.springframework.beans.factory.BeanFactory", false, spring.getClassLoader())
              .getMethod("containsBean", String.class)
              .invoke(application, BEAN);
    } catch (ReflectiveOperationException failure) {
      LOG.debug("Spring does not tell whether it runs a NATS server", failure);
      return false;
    }
  }
}
