package com.example.stamp;

import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.MessageInterceptor;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sets one header to the time. Immutable. Thread: any. */
final class Stamp implements MessageInterceptor {

  private final String header;
  private final Clock clock;

  Stamp(String header, Clock clock) {
    this.header = header;
    this.clock = clock;
  }

  @Override
  public CompletionStage<Interception> onPublish(Message message) {
    Headers stamped = Headers.of(message).with(header, clock.instant().toString());
    return CompletableFuture.completedFuture(new Interception.Replace(stamped.applyTo(message)));
  }
}
