package io.natrium.jetstream.api;

import io.natrium.jetstream.consumer.ConsumerDirectory.Address;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.wire.Quoted;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tells whether what a request names is there, and whether its consumers work. Thread: any that may
 * wait for the streams.
 *
 * @param troubled what is wrong with consumers at this moment
 */
record JetStreamHealth(ApiAccounts accounts, Map<Address, String> troubled) implements HealthCheck {

  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    if (request.flag("js-enabled-only") || request.flag("js-server-only")) {
      return Optional.empty();
    }
    String account = request.text("account");
    String stream = request.text("stream");
    String consumer = request.text("consumer");
    if (account.isEmpty() && !request.flag("consumers")) {
      return Optional.empty(); // a probe, which no tenant may be able to fail
    }
    return (account.isEmpty() ? Optional.<Problem>empty() : missing(account, stream, consumer))
        .or(
            () ->
                troubled.entrySet().stream()
                    .filter(each -> isMeant(account, each.getKey().account()))
                    .filter(each -> isMeant(stream, each.getKey().stream()))
                    .filter(each -> isMeant(consumer, each.getKey().consumer()))
                    .map(JetStreamHealth::trouble)
                    .findFirst());
  }

  private static boolean isMeant(String asked, String name) {
    return asked.isEmpty() || asked.equals(name);
  }

  private static Problem trouble(Map.Entry<Address, String> each) {
    Address at = each.getKey();
    String address = at.account() + " > " + at.stream() + " > " + at.consumer();
    return new Problem("consumer " + Quoted.of(address) + ": " + each.getValue());
  }

  private Optional<Problem> missing(String account, String stream, String consumer) {
    Map<String, String> asked = new LinkedHashMap<>();
    asked.put("account", account);
    Optional<JetStreamAccount> served = accounts.served(account);
    if (served.isEmpty()) {
      return missing(asked, "account " + Quoted.of(account) + " not found");
    }
    if (stream.isEmpty()) {
      return Optional.empty();
    }
    asked.put("stream", stream);
    if (served.get().streams().config(stream).isEmpty()) {
      return missing(
          asked, "stream " + Quoted.of(stream) + " not found on account " + Quoted.of(account));
    }
    if (consumer.isEmpty()
        || JetStreamDocument.answer(served.get().consumers().localInfo(stream, consumer))
            .isPresent()) {
      return Optional.empty();
    }
    asked.put("consumer", consumer);
    return missing(
        asked,
        "consumer "
            + Quoted.of(consumer)
            + " not found for stream "
            + Quoted.of(stream)
            + " on account "
            + Quoted.of(account));
  }

  private static Optional<Problem> missing(Map<String, String> asked, String text) {
    return Optional.of(new Problem("JetStream " + text, asked));
  }
}
