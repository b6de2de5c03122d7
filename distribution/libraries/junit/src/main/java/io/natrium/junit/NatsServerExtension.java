package io.natrium.junit;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.session.InternalClient;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Does what {@link NatsServerTest} says, or without that annotation what its defaults say.
 * Stateless: servers and clients are kept in JUnit's store, which closes them with the test, class
 * or run that they belong to.
 */
@SuppressWarnings("deprecation") // what replaces those parts of the store is not in JUnit 5.10
public final class NatsServerExtension
    implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {

  private static final Namespace NAMESPACE = Namespace.create(NatsServerExtension.class);

  /** Before 5.13, JUnit closes only what has its own interface. Later it warns of only that. */
  private record Closing<T extends AutoCloseable>(T resource)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() throws Exception {
      resource.close();
    }
  }

  /** What a class asks for, and its context. */
  private record Request(ExtensionContext owner, NatsServerTest wanted) {
    Class<?> type() {
      return owner.getRequiredTestClass();
    }
  }

  @NatsServerTest
  private interface Defaults {}

  /** Made by JUnit. */
  public NatsServerExtension() {}

  @Override
  public void beforeAll(ExtensionContext context) {
    if (request(context).wanted().lifecycle() != NatsServerTest.Lifecycle.PER_METHOD) {
      servers(context);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    servers(context);
    Request request = request(context);
    request
        .owner()
        .getStore(NAMESPACE)
        .getOrComputeIfAbsent(
            List.of(SpringServer.class, request.type()),
            once -> {
              SpringServer.warnIfRunning(context, request.type());
              return true;
            });
  }

  /** That of the nearest class with the annotation, or else of the outermost class. */
  private static Request request(ExtensionContext context) {
    ExtensionContext owner = context;
    while (annotation(owner).isEmpty() && classAround(owner).isPresent()) {
      owner = owner.getParent().orElseThrow();
    }
    // Tests, and the invocations of a parameterized class, have the class of their parent.
    while (classAround(owner).equals(owner.getTestClass())) {
      owner = owner.getParent().orElseThrow();
    }
    return new Request(
        owner, annotation(owner).orElse(Defaults.class.getAnnotation(NatsServerTest.class)));
  }

  private static Optional<Class<?>> classAround(ExtensionContext context) {
    return context.getParent().flatMap(ExtensionContext::getTestClass);
  }

  private static Optional<NatsServerTest> annotation(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getRequiredTestClass(), NatsServerTest.class);
  }

  /**
   * The servers that a context sees. Whoever asks first starts them, which may be a constructor.
   */
  private static ScopedServers servers(ExtensionContext context) {
    Request request = request(context);
    NatsServerTest wanted = request.wanted();
    // A store also finds what its parents have, so each key names its scope.
    return switch (wanted.lifecycle()) {
      case SHARED -> servers(context.getRoot(), List.of(wanted, config(request)), request);
      case PER_CLASS -> servers(request.owner(), request.owner().getUniqueId(), request);
      case PER_METHOD -> {
        if (context.getTestMethod().isEmpty()) {
          throw new ParameterResolutionException(
              "with lifecycle PER_METHOD there is no server outside of a test; ask for it in a test"
                  + " or in a method for each test");
        }
        yield servers(context, context.getUniqueId(), request);
      }
    };
  }

  private static ScopedServers servers(ExtensionContext scope, Object key, Request request) {
    Supplier<ScopedServers> made = () -> new ScopedServers(request.wanted(), config(request));
    Closing<?> kept =
        scope
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(key, any -> new Closing<>(made.get()), Closing.class);
    return ((ScopedServers) kept.resource()).start();
  }

  private static String config(Request request) {
    NatsServerTest wanted = request.wanted();
    if (wanted.configResource().isEmpty()) {
      return wanted.config();
    }
    if (!wanted.config().isEmpty()) {
      throw new ExtensionConfigurationException(
          "give @NatsServerTest config or configResource, not both");
    }
    return ConfigResource.read(request.type(), wanted.configResource());
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    if (parameter.isAnnotated(ServerUrl.class)) {
      return type == String.class || type == URI.class;
    }
    return type == NatsServer.class
        || type == ServerUnderTest.class
        || type == ClusterUnderTest.class
        || type == InternalClient.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    ScopedServers servers = servers(context);
    ServerUnderTest server = servers.first();
    Class<?> type = parameter.getParameter().getType();
    if (type == ServerUnderTest.class) {
      return server;
    } else if (type == ClusterUnderTest.class) {
      return servers.cluster();
    } else if (type == NatsServer.class) {
      return server.server();
    } else if (type == InternalClient.class) {
      InternalClient client = server.server().client();
      context.getStore(NAMESPACE).put(client, new Closing<>(client));
      return client;
    }
    return type == URI.class ? server.uri() : server.url();
  }
}
