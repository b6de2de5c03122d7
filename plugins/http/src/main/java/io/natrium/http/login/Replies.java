package io.natrium.http.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.Problem;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The inbox of one login. Made on its loop; then used by any thread. */
final class Replies implements MessageSink {
  private static final String USUAL_PREFIX = "_INBOX";

  private final String prefix;
  private final String inbox;
  private final Map<String, Call> waiting = new ConcurrentHashMap<>();
  private final AtomicLong tokens = new AtomicLong();
  private final @Nullable Subscription subscription;

  Replies(ClientSession session, Grant grant, String chosenPrefix) {
    prefix = chosenPrefix.isEmpty() ? prefixOf(grant) : chosenPrefix;
    inbox = newInbox();
    subscription = subscribe(session);
  }

  /** An inbox prefix in the allow list is the user's own, and keeps replies from other users. */
  private static String prefixOf(Grant grant) {
    return grant
        .permissions()
        .flatMap(Permissions::subscribe)
        .flatMap(SubjectRules::allow)
        .orElse(List.of())
        .stream()
        .filter(rule -> rule.startsWith(USUAL_PREFIX) && rule.endsWith(".>"))
        .map(rule -> rule.substring(0, rule.length() - ".>".length()))
        .filter(own -> Subjects.isValidLiteral(own) && !own.equals(USUAL_PREFIX))
        .findFirst()
        .orElse(USUAL_PREFIX);
  }

  private @Nullable Subscription subscribe(ClientSession session) {
    try {
      return session.subscribe((inbox + '*').getBytes(UTF_8), null, this);
    } catch (SecurityException refused) {
      return null; // it can still publish; a request gets the refusal
    }
  }

  /** Lacks its last token. */
  String newInbox() {
    return prefix + '.' + Caller.uniqueToken() + '.';
  }

  /** The reply subject for a call, until it has its outcome. */
  String expect(Call call) {
    String reply = inbox + tokens.incrementAndGet();
    waiting.put(reply, call);
    call.result.whenComplete((message, failure) -> waiting.remove(reply));
    checkPermission();
    return reply;
  }

  /** Fails the calls whose replies cannot arrive. */
  void checkPermission() {
    if (!isPermitted()) {
      waiting.values().forEach(call -> call.interrupt(refusal()));
    }
  }

  boolean isPermitted() {
    return subscription != null && subscription.isActive();
  }

  Problem refusal() {
    return new Problem(
        403,
        "the user may not subscribe to "
            + Quoted.of(prefix + ".>")
            + " for the reply; inbox_prefix chooses another inbox");
  }

  @Override
  public void onMessage(Message message) {
    Call call = waiting.get(message.subject());
    if (call != null) {
      call.offer(message);
    }
  }
}
