package io.natrium.mqtt.account;

import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.JetStreamSandbox;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does in a sandbox what an account does for its first client, who would otherwise wait for the JVM
 * to load that code. It gives way to real clients. Thread: any; it works on the plugin's.
 */
public final class Rehearsal {

  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
  private static final String NAME = "sandbox";

  /** Devices that have waited for the server come first. */
  private static final long DELAY_MILLIS = 100;

  private final ScheduledExecutorService thread;
  private final BooleanSupplier hasClients;
  private final CompletableFuture<Boolean> played = new CompletableFuture<>();
  private Optional<JetStreamSandbox> sandbox = Optional.empty();
  private Optional<MqttAccount> playing = Optional.empty();

  Rehearsal(ScheduledExecutorService thread, BooleanSupplier hasClients) {
    this.thread = thread;
    this.hasClients = hasClients;
  }

  /** Follows the service. Its end is that of the rehearsal. */
  public synchronized void use(Optional<JetStreamSandbox> offered) {
    sandbox = offered;
    end();
  }

  /** Does not block; gives whether it has run to its end. */
  public CompletionStage<Boolean> begin() {
    thread.schedule(this::run, DELAY_MILLIS, TimeUnit.MILLISECONDS);
    thread.schedule(this::end, 1, TimeUnit.MINUTES); // nothing else expires its requests
    return played;
  }

  private synchronized void run() {
    if (sandbox.isEmpty() || hasClients.getAsBoolean()) {
      played.complete(false);
      return;
    }
    CompletableFuture.completedStage(sandbox.get())
        .thenCompose(this::play)
        .whenCompleteAsync(
            (result, failure) -> {
              if (failure != null) {
                LOG.debug(
                    "The rehearsal of a first client has ended early: {}", failure.toString());
              }
              end();
              played.complete(failure == null);
            },
            thread);
  }

  private CompletionStage<?> play(JetStreamSandbox in) {
    InternalClient client = in.open();

    MqttAccount account =
        new MqttAccount(
            NAME,
            NAME,
            new MqttAccount.Clients(
                client,
                client,
                (subject, listener) -> () -> {},
                RetainedMessages.LocalCount.NONE,
                true),
            () -> MqttOptions.NONE,
            () -> false,
            AccountHeap.of(MemoryBudget.of(16 << 20)),
            thread);
    playing = Optional.of(account);
    return account.ready().thenCompose(home -> account.deleteSession(NAME));
  }

  private synchronized void end() {
    playing.ifPresent(MqttAccount::abandon);
    playing = Optional.empty();
  }
}
