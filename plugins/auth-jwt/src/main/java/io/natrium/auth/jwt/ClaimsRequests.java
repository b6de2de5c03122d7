package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.trust.Claim;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers requests about claims in the system account; texts are the reference's. Thread: its
 * executor, one request after another.
 */
final class ClaimsRequests {

  static final String INBOX_END = ".CLAIMS";

  private static final Logger LOG = LoggerFactory.getLogger(ClaimsRequests.class);
  private static final int OK = 200;
  private static final int FAILED = 500;
  private static final String ACCOUNT = "$SYS.REQ.ACCOUNT.*.CLAIMS.";
  private static final int ACCOUNT_TOKEN = 3;
  private static final int OLD_ACCOUNT_TOKEN = 2;

  /** Takes the token of an account that was sent. */
  interface Updates {

    /**
     * Puts it into force.
     *
     * @return what is answered, such as {@code jwt updated}
     * @throws BadTokenException if it is refused
     */
    String take(Claim.Issued claim) throws BadTokenException, IOException;
  }

  private final InternalClient client;
  private final InternalClient replies;
  private final ServerIdentity server;
  private final Executor executor;

  ClaimsRequests(
      InternalClient client, InternalClient replies, ServerIdentity server, Executor executor) {
    this.client = client;
    this.replies = replies;
    this.server = server;
    this.executor = executor;
  }

  /** Takes tokens that tools push, whether or not they say on the subject whose they are. */
  void serveUpdates(Updates updates, boolean withoutAccount) {
    listen(ACCOUNT + "UPDATE", (message, token) -> update(updates, message, token, ACCOUNT_TOKEN));
    listen(
        "$SYS.ACCOUNT.*.CLAIMS.UPDATE",
        (message, token) -> update(updates, message, token, OLD_ACCOUNT_TOKEN));
    if (withoutAccount) {
      listen("$SYS.REQ.CLAIMS.UPDATE", (message, token) -> update(updates, message, token, 0));
    }
  }

  private void update(Updates updates, Message message, String token, int accountToken) {
    String account = accountToken == 0 ? "n/a" : message.subject().split("\\.")[accountToken];
    try {
      AccountClaims claims = AccountClaims.read(token, Ed25519Check::isGood);
      String subject = claims.claims().subject();
      if (accountToken == 0) {
        account = subject;
      } else if (!subject.equals(account)) {
        throw new BadTokenException("subject does not match jwt content");
      }
      List<String> problems = claims.problemsOfPush(Ed25519Check::isGood);
      if (!problems.isEmpty()) {
        answer(message, account, "jwt validation failed", "validation errors: " + problems);
        return;
      }
      answer(message, account, updates.take(new Claim.Issued(token, claims)), "");
    } catch (BadTokenException | IOException refused) {
      answer(
          message, account, "jwt update resulted in error", String.valueOf(refused.getMessage()));
    }
  }

  /** Listens for requests, each with its payload as a text. */
  void listen(String subject, BiConsumer<Message, String> listener) {
    client.subscribe(
        subject,
        null,
        executor,
        message -> {
          try {
            listener.accept(message, new String(message.payload(), UTF_8));
          } catch (RuntimeException failure) { // one request shall not end the others
            LOG.error("The request {} could not be answered", subject, failure);
          }
        });
  }

  /** Where the answers of other servers come. */
  String inbox() {
    return "$SYS._INBOX." + server.id() + INBOX_END;
  }

  /** Whether this server has sent a request. */
  boolean isOwn(Message request) {
    return request.replyLength() > 0 && request.reply().startsWith(inbox());
  }

  /** Runs a task between two requests. */
  void execute(Runnable task) {
    executor.execute(task);
  }

  /** Asks all servers, this one too; false if none listens. */
  boolean ask(String subject, String reply, byte[] bytes) {
    return client.publish(Message.of(subject, reply, null, bytes)) != PublishResult.NO_INTEREST;
  }

  /** Answers with bytes. */
  void answer(Message request, byte[] bytes) {
    if (request.replyLength() > 0) {
      replies.publish(request.reply(), bytes);
    }
  }

  /**
   * Says what became of a request.
   *
   * @param account the account concerned, empty for several
   * @param error why it failed, empty if it did not
   */
  void answer(Message request, String account, String text, String error) {
    if (error.isEmpty()) {
      LOG.debug("{} - {}", text, account);
    } else {
      LOG.error("{}", BadTokenException.inOneLine(text + " - " + account + " - " + error));
    }
    answer(
        request,
        out -> {
          out.name(error.isEmpty() ? "data" : "error").beginObject();
          out.optional("account", account);
          out.name("code").value(error.isEmpty() ? OK : FAILED);
          if (error.isEmpty()) {
            out.name("message").value(text);
          } else {
            out.name("description").value(text + " - " + error);
          }
          out.endObject();
        });
  }

  /** Answers with an object that tells the server and more. */
  void answer(Message request, Consumer<JsonOut> fields) {
    JsonOut out = new JsonOut().beginObject();
    out.name("server").beginObject();
    out.name("name").value(server.name());
    out.name("id").value(server.id());
    out.name("ver").value(server.version());
    out.endObject();
    fields.accept(out);
    answer(request, out.endObject().bytes());
  }
}
