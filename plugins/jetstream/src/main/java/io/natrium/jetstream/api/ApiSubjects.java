package io.natrium.jetstream.api;

import io.natrium.spi.Registration;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The subjects on which accounts reach the API. Pulls and direct gets are not among them: consumers
 * and streams are subscribed to those, so that who asks for one that is not there learns that
 * nobody answers. Thread: one, but any for the sinks.
 */
final class ApiSubjects {

  /** What the subjects of the API begin with. */
  static final String PREFIX = "$JS.API.";

  private static final List<String> ANSWERED_BY_OTHERS =
      List.of("CONSUMER.MSG.NEXT.>", "DIRECT.GET", "DIRECT.GET.>", "STANDBY.APPEND.>");

  /** What else the prefix of a domain may stand before. */
  private static final List<String> BUCKETS = List.of("$KV.>", "$OBJ.>");

  /** How often one request may name the domain, through imports. */
  private static final int MAX_DEPTH = 3;

  /** Gives what takes the messages of an account. */
  @FunctionalInterface
  interface Sinks {

    /**
     * The sink of an account.
     *
     * @param prefix length of what stands before the subject of a request
     */
    MessageSink of(String account, int prefix);
  }

  private final Accounts accounts;
  private final List<Registration> offers = new ArrayList<>();

  /** How many forwards each thread is within. */
  private final Map<Thread, Integer> forwarding = new ConcurrentHashMap<>();

  ApiSubjects(Accounts accounts) {
    this.accounts = accounts;
  }

  /** All that was offered. */
  List<Registration> offers() {
    return offers;
  }

  /** Offers the API in all accounts but those that import that of another account. */
  void offer(Sinks api) {
    offer(PREFIX, ANSWERED_BY_OTHERS, api);
  }

  /**
   * Offers the API with the domain in its subjects. What is not for the API goes on without the
   * domain, in the same account.
   *
   * @param byName gives the account that publishes it
   */
  void offer(String domain, Sinks api, Function<String, ApiAccount> byName) {
    String prefix = "$JS." + domain + ".API.";
    List<String> others = Stream.of(ANSWERED_BY_OTHERS, BUCKETS).flatMap(List::stream).toList();
    offer(prefix, others, api);
    for (String subject : others) {
      offer(
          new Accounts.Offer(prefix + subject, List.of(), false),
          name -> message -> forward(byName.apply(name), message, prefix.length()));
    }
  }

  private void offer(String prefix, List<String> except, Sinks api) {
    offer(
        new Accounts.Offer(prefix + '>', except.stream().map(prefix::concat).toList(), true),
        name -> api.of(name, prefix.length()));
  }

  private void offer(Accounts.Offer offer, Function<String, MessageSink> sinks) {
    offers.add(
        accounts.offer(
            offer.lasting(), name -> Optional.of(new UnlessImported(name, sinks.apply(name)))));
  }

  /** A reload may have an account import the API of another one, which then answers. */
  private final class UnlessImported implements MessageSink {
    private record Finding(List<AccountImport> imports, boolean importsApi) {}

    private final String account;
    private final MessageSink sink;
    private volatile Finding last = new Finding(List.of(), false);

    UnlessImported(String account, MessageSink sink) {
      this.account = account;
      this.sink = sink;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // comparing the imports costs more than searching them
    public void onMessage(Message message) {
      List<AccountImport> imports =
          accounts.spec(account).map(AccountSpec::imports).orElse(List.of());
      Finding found = last;
      if (found.imports() != imports) {
        found = new Finding(imports, imports.stream().anyMatch(ApiSubjects::isOfApi));
        last = found;
      }
      if (!found.importsApi()) {
        sink.onMessage(message);
      }
    }
  }

  private static boolean isOfApi(AccountImport one) {
    return one instanceof AccountImport.Service && Subjects.covers(one.to(), PREFIX + "INFO");
  }

  private void forward(ApiAccount account, Message message, int prefix) {
    String rest = message.subject().substring(prefix);
    boolean isOfBucket = rest.startsWith("$");
    String subject = isOfBucket ? rest : PREFIX + rest;
    Message forwarded = Message.of(subject, message.reply(), message.headers(), message.payload());
    if (publish(account, forwarded, isOfBucket) == PublishResult.NO_INTEREST
        && message.replyLength() > 0) {
      try (MessagePublisher publisher = account.client().publisher()) {
        publisher.answerNoResponders(forwarded);
        publisher.flush();
      }
    }
  }

  /**
   * An import may lead to the domain of another account, and from there back again. That client is
   * opened for the one message, so that no thread waits for the lock of a second account.
   */
  private PublishResult publish(ApiAccount account, Message message, boolean isOfBucket) {
    Thread thread = Thread.currentThread();
    int depth = forwarding.merge(thread, 1, Integer::sum);
    try {
      if (depth == 1) {
        return (isOfBucket ? account.client() : account.requester()).publish(message);
      }
      if (depth > MAX_DEPTH) {
        account.noteInvalid(message.subject(), "imports lead it to the domain again and again");
        return PublishResult.NO_INTEREST;
      }
      try (InternalClient client = account.open(isOfBucket)) {
        return client.publish(message);
      }
    } finally {
      forwarding.compute(thread, (same, count) -> count == 1 ? null : count - 1);
    }
  }
}
