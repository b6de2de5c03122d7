package io.natrium.leafnode;

import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.MessageInterceptor;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the JetStream requests of clients that name no domain to the domain of another server
 * (CONF-26). Thread: the loops of the publishers.
 */
record DefaultDomain(String domain) implements MessageInterceptor {

  private static final Logger LOG = LoggerFactory.getLogger(DefaultDomain.class);
  private static final String API = "$JS.API.";

  /** Applies to an account, unless that has streams at this server. */
  void apply(PluginContext context, String account) {
    boolean hasOwn =
        context.links().advertised().jetStream()
            && context.accounts().spec(account).flatMap(AccountSpec::jetStream).isPresent();
    if (domain.isEmpty()) {
      return;
    }
    if (hasOwn) {
      LOG.warn(
          "Skipping Default Domain {}, set for JetStream enabled account {}",
          Quoted.of(domain),
          Quoted.of(account));
      return;
    }
    for (String subject : List.of(API + '>', "$KV.>", "$OBJ.>")) {
      context
          .interceptors()
          .register(
              new InterceptorSpec(
                  account, subject, Integer.MAX_VALUE, Duration.ofSeconds(1), false, true),
              this);
    }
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
