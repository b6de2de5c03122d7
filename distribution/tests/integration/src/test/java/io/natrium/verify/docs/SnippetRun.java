package io.natrium.verify.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;

import io.natrium.junit.ClusterUnderTest;
import io.natrium.junit.NatsServerTest;
import io.natrium.junit.ServerUnderTest;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.RawClient;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs a compiled block of the manual against a server. A block of an unknown form fails. */
final class SnippetRun {

  private SnippetRun() {}

  static void of(Class<?> block) throws Exception {
    Object outer = create(block);
    for (Method method : block.getDeclaredMethods()) {
      if (method.getName().equals("run")) {
        invokeMethod(method, outer);
        return;
      }
      if (method.getName().equals("serve")) {
        logIn(method, outer);
        return;
      }
    }
    assertEquals(1, block.getDeclaredClasses().length, "neither statements nor one test class");
    runTests(create(block.getDeclaredClasses()[0], outer));
  }

  private static void logIn(Method serve, Object outer) throws Exception {
    Predicate<Credentials> known = shown -> shown.user().equals("acme");
    Object authenticator = create(serve.getParameterTypes()[0], known, (Executor) Runnable::run);
    try (NatsServer server = (NatsServer) invokeMethod(serve, outer, authenticator)) {
      Options.Builder options =
          Options.builder()
              .server(server.ports().nats().get(0))
              .connectionTimeout(Duration.ofSeconds(30));
      Nats.connect(options.userInfo("acme", "secret").build()).close();
      // When it is refused, the Java client may wait for its whole timeout.
      try (RawClient other = RawClient.greeted(server)) {
        other.sendLines("CONNECT {\"verbose\":false,\"user\":\"other\"}", "PING");
        assertEquals("-ERR 'Authorization Violation'", other.frame().line());
      }
    }
  }

  private static void runTests(Object instance) {
    NatsServerTest wanted = instance.getClass().getAnnotation(NatsServerTest.class);
    assertNotNull(wanted, "the class asks for no server");
    List<Method> tests =
        Stream.of(instance.getClass().getDeclaredMethods())
            .filter(method -> method.isAnnotationPresent(Test.class))
            .toList();
    assertFalse(tests.isEmpty(), "the class has no test");
    if (wanted.cluster() > 1) {
      runInCluster(wanted, tests, instance);
      return;
    }
    ServerUnderTest plain = ServerUnderTest.with(wanted.config());
    try (ServerUnderTest server = (wanted.jetstream() ? plain.withJetStream() : plain).start();
        InternalClient client = server.server().client()) {
      Map<Class<?>, Object> arguments =
          Map.of(
              ServerUnderTest.class,
              server,
              String.class,
              server.url(),
              InternalClient.class,
              client);
      for (Method test : tests) {
        invokeMethod(
            test, instance, Stream.of(test.getParameterTypes()).map(arguments::get).toArray());
      }
    }
  }

  private static void runInCluster(NatsServerTest wanted, List<Method> tests, Object instance) {
    try (ClusterUnderTest cluster = ClusterUnderTest.of(wanted.cluster(), wanted.config())) {
      for (int i = 0; wanted.jetstream() && i < wanted.cluster(); i++) {
        cluster.server(i).withJetStream();
      }
      cluster.start();
      tests.forEach(test -> invokeMethod(test, instance, cluster));
    }
  }

  private static Object create(Class<?> type, Object... arguments)
      throws ReflectiveOperationException {
    Constructor<?> constructor = type.getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    return constructor.newInstance(arguments);
  }
}
