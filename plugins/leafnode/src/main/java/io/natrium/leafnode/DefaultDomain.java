package io.natrium.leafnode;

import io.natrium.spi.Registration;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.MessageInterceptor;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Sends the JetStream requests of clients that name no domain to the domain of another server
 * (CONF-26). Thread: the loops of the publishers.
 */
record DefaultDomain(String domain) implements MessageInterceptor {

  private static final String API = "$JS.API.";

  /** Applies to an account that is loaded. */
  List<Registration> register(PluginContext context, String account) {
    return Stream.of(API + '>', "$KV.>", "$OBJ.>")
        .map(
            subject ->
                new InterceptorSpec(
                    account, subject, Integer.MAX_VALUE, Duration.ofSeconds(1), false, true))
        .map(spec -> context.interceptors().register(spec, this))
        .toList();
  }

  @Override
  public CompletionStage<Interception> onPublish(Message message) {
    String subject = message.subject();
    String there =
        "$JS."
            + domain
            + ".API."
            + (subject.startsWith(API) ? subject.substring(API.length()) : subject);
    return CompletableFuture.completedStage(
        new Interception.Replace(
            Message.of(there, message.reply(), message.headers(), message.payload())));
  }
}
