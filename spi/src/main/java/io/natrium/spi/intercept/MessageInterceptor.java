package io.natrium.spi.intercept;

import io.natrium.spi.Stable;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Sees a publish before it is routed. Implemented by plugins. */
@Stable
@FunctionalInterface
public interface MessageInterceptor {

  /**
   * Judges a message. The message is the interceptor's own copy. The publisher's later messages
   * wait until the stage completes, so its order is kept.
   */
  CompletionStage<Interception> onPublish(Message message);

  /**
   * Where and how it runs as a PF4J extension, asked once for each start. By default it sees all
   * subjects of the global account, off the loop, and a message is refused if there is no verdict
   * within two seconds. {@link Interceptors#register} does not ask.
   */
  default List<InterceptorSpec> extensionSpecs() {
    return List.of(
        new InterceptorSpec(Grant.GLOBAL_ACCOUNT, ">", 0, Duration.ofSeconds(2), false, false));
  }
}
