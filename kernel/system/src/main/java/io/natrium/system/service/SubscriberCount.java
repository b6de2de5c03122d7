package io.natrium.system.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.AccountView;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the clients' subscriptions to a subject, for {@code $SYS.DEBUG.SUBSCRIBERS}. A request
 * names a subject and, behind a blank, a queue group. An account that imports the service asks
 * about itself. Other servers with clients of the account add their counts. Thread: that of the
 * system account; a timer ends the wait for them.
 */
final class SubscriberCount {

  private static final Logger LOG = LoggerFactory.getLogger(SubscriberCount.class);
  private static final String INFO = "Nats-Request-Info";

  private static final long PATIENCE_MILLIS = 500;

  /** Where servers ask each other. */
  static final String OF_SERVER = "$SYS.REQ.ACCOUNT.NSUBS";

  /** A count that waits for other servers. */
  private record Sum(String reply, long subscribers, long missing) {}

  private final AccountTable accounts;
  private final InternalClient client;
  private final String inbox;
  private final SystemThread timers;
  private final Map<String, Sum> sums = new ConcurrentHashMap<>();
  private long asked;

  /** Makes a count; other servers answer on subjects that begin with {@code inbox}. */
  SubscriberCount(AccountTable accounts, InternalClient client, String inbox, SystemThread timers) {
    this.accounts = accounts;
    this.client = client;
    this.inbox = inbox;
    this.timers = timers;
  }

  void answerClient(Message request) {
    AccountView account = account(request).orElse(null);
    if (account == null) {
      return;
    }
    String[] words = new String(request.payload(), UTF_8).trim().split(" ", -1);
    String queue = words.length > 1 ? words[1] : "";
    int here = count(account, words[0].getBytes(UTF_8), queue);
    long others = account.usage().serversElsewhere();
    if (others == 0) {
      answer(request.reply(), here);
      return;
    }
    String answers = inbox + ++asked;
    sums.put(answers, new Sum(request.reply(), here, others));
    JsonOut out = new JsonOut().beginObject().name("acc").value(account.name());
    out.name("subject").value(words[0]);
    out.optional("queue", Base64.getEncoder().encodeToString(queue.getBytes(UTF_8)));
    client.publish(Message.of(OF_SERVER, answers, null, out.endObject().bytes()));
    timers.later(() -> finish(answers), PATIENCE_MILLIS);
  }

  void answerServer(Message request) {
    if (request.reply().startsWith(inbox)) {
      return;
    }
    try {
      JsonObject wanted = JsonObject.read(new String(request.payload(), UTF_8));
      byte[] subject = wanted.text("subject").getBytes(UTF_8);
      String queue = new String(Base64.getDecoder().decode(wanted.text("queue")), UTF_8);
      accounts
          .byName(wanted.text("acc"))
          .filter(AccountView::isInUse)
          .ifPresent(account -> answer(request.reply(), count(account, subject, queue)));
    } catch (JsonException | IllegalArgumentException malformed) {
      LOG.error("Error unmarshalling account nsubs request message: {}", malformed.getMessage());
    }
  }

  /** Takes the count of another server. */
  void add(Message answer) {
    String text = new String(answer.payload(), UTF_8);
    long more = text.matches("\\d{1,10}") ? Long.parseLong(text) : 0;
    Sum now =
        sums.computeIfPresent(
            answer.subject(),
            (key, sum) -> new Sum(sum.reply(), sum.subscribers() + more, sum.missing() - 1));
    if (now != null && now.missing() == 0) {
      finish(answer.subject());
    }
  }

  private void finish(String answers) {
    Sum sum = sums.remove(answers);
    if (sum != null) {
      answer(sum.reply(), sum.subscribers());
    }
  }

  private void answer(String reply, long subscribers) {
    client.publish(reply, Long.toString(subscribers).getBytes(UTF_8));
  }

  /** The account by which the request came, or the server's own. */
  private Optional<AccountView> account(Message request) {
    String info = HeaderBlock.value(HeaderBlock.of(request), INFO);
    if (info == null) {
      return Optional.of(accounts.system());
    }
    try {
      JsonObject asker = JsonObject.read(info);
      return accounts.byName(asker.text("svc", asker.text("acc")));
    } catch (JsonException wrong) {
      LOG.debug("A request for a count of subscribers has a wrong {}", INFO, wrong);
      return Optional.empty();
    }
  }

  private static int count(AccountView account, byte[] subject, String queue) {
    boolean literal = Subjects.isValidLiteral(subject, 0, subject.length);
    AtomicInteger count = new AtomicInteger();
    account.forEachSubscription(
        entry -> {
          byte[] wanted = entry.subjectBytes();
          boolean found =
              literal
                  ? Subjects.matches(wanted, subject, 0, subject.length)
                  : Subjects.covers(subject, wanted);
          if (found
              && (queue.isEmpty() || queue.equals(entry.queue()))
              && entry.connection() != 0) {
            count.incrementAndGet();
          }
        });
    return count.get();
  }
}
