package com.example.redis;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.example.redis.Subscriptions.Kind;
import io.natrium.spi.auth.AuthOutcome;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.CloseReason;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** What the commands of one peer mean, and when each is allowed. Thread: the peer's loop. */
final class Commands {

  private static final Set<String> BEFORE_LOGIN = Set.of("AUTH", "HELLO", "QUIT");
  private static final Set<String> WHILE_SUBSCRIBED =
      Set.of("SUBSCRIBE", "UNSUBSCRIBE", "PSUBSCRIBE", "PUNSUBSCRIBE", "PING", "QUIT");

  private enum State {
    STRANGER,
    ADMITTED,
    /** The server or the plugin is about to go. */
    LEAVING,
    /** The connection is closed, or the server is about to close it. */
    ENDED
  }

  private final ClientSession session;
  private final Publisher publisher;
  private final Subscriptions subscriptions;
  private final BiConsumer<byte[], CloseReason> closing;
  private State state = State.STRANGER;

  /** The last parameter sends a last answer and closes the connection. */
  Commands(ClientSession session, Publisher publisher, BiConsumer<byte[], CloseReason> closing) {
    this.session = session;
    this.publisher = publisher;
    this.subscriptions = new Subscriptions(session);
    this.closing = closing;
  }

  /** Gives the answer, on the loop. The next command has to wait for it. */
  CompletableFuture<byte[]> run(Command command) {
    return switch (state) {
      // Even a server without logins has to admit a peer, since that gives it an account.
      case STRANGER ->
          BEFORE_LOGIN.contains(command.name())
              ? answer(command)
              : logIn(Credentials.NONE, "NOAUTH Authentication required.", () -> answer(command));
      case ADMITTED -> answer(command);
      case LEAVING ->
          close(
              Resp.error("ERR the server is leaving, connect again"), CloseReason.SERVER_SHUTDOWN);
      case ENDED -> completedFuture(Resp.NOTHING);
    };
  }

  private CompletableFuture<byte[]> answer(Command command) {
    try {
      if (!subscriptions.isEmpty() && !WHILE_SUBSCRIBED.contains(command.name())) {
        throw new CommandException(
            "ERR only (P)SUBSCRIBE, (P)UNSUBSCRIBE, PING and QUIT are allowed while subscribed");
      }
      return switch (command.name()) {
        case "AUTH" -> auth(command);
        case "CLIENT" -> completedFuture(client(command));
        case "PING" -> completedFuture(ping(command));
        case "QUIT" -> close(Resp.OK, CloseReason.CLIENT_CLOSED);
        case "PUBLISH" -> publisher.publish(command);
        case "XADD" -> publisher.store(command);
        case "SUBSCRIBE" -> completedFuture(subscriptions.add(Kind.CHANNEL, command));
        case "PSUBSCRIBE" -> completedFuture(subscriptions.add(Kind.PATTERN, command));
        case "UNSUBSCRIBE" -> completedFuture(subscriptions.remove(Kind.CHANNEL, command));
        case "PUNSUBSCRIBE" -> completedFuture(subscriptions.remove(Kind.PATTERN, command));
        // Also HELLO, as in Redis 5, so that clients fall back to RESP2 and AUTH.
        default -> throw new CommandException("ERR unknown command '" + command.name() + "'");
      };
    } catch (CommandException refused) {
      return completedFuture(Resp.error(refused.getMessage()));
    }
  }

  /** A password without a user is what NATS calls a token. */
  private CompletableFuture<byte[]> auth(Command command) throws CommandException {
    command.requireCount(command.count() == 1 || command.count() == 2);
    Credentials credentials =
        command.count() == 1
            ? new Credentials("", "", command.text(0), "", "", "")
            : new Credentials(command.text(0), command.text(1), "", "", "", "");
    return logIn(
        credentials, "WRONGPASS invalid username-password pair", () -> completedFuture(Resp.OK));
  }

  private CompletableFuture<byte[]> logIn(
      Credentials credentials, String refusal, Supplier<CompletableFuture<byte[]>> then) {
    return session
        .authenticate(credentials, ClientDescription.UNKNOWN)
        .toCompletableFuture()
        .thenCompose(
            outcome -> {
              if (outcome != AuthOutcome.ADMITTED) {
                state = State.ENDED; // what was sent behind the login must not run as a former user
                return completedFuture(
                    Resp.error(
                        outcome == AuthOutcome.REFUSED
                            ? refusal
                            : "ERR the login could not be checked"));
              }
              if (state == State.STRANGER) {
                state = State.ADMITTED;
              }
              return then.get();
            });
  }

  /** Libraries introduce themselves when they connect. Nothing is done with what they say. */
  private static byte[] client(Command command) throws CommandException {
    command.requireCount(command.count() >= 1);
    if (!command.text(0).equalsIgnoreCase("SETINFO")
        && !command.text(0).equalsIgnoreCase("SETNAME")) {
      throw new CommandException("ERR unknown subcommand '" + command.text(0) + "'");
    }
    return Resp.OK;
  }

  private byte[] ping(Command command) throws CommandException {
    command.requireCount(command.count() <= 1);
    byte[] echo = Resp.bulk(command.count() == 0 ? Resp.NOTHING : command.arguments().get(0));
    if (!subscriptions.isEmpty()) {
      return Resp.array(Resp.bulk("pong"), echo);
    }
    return command.count() == 0 ? Resp.PONG : echo;
  }

  private CompletableFuture<byte[]> close(byte[] lastAnswer, CloseReason reason) {
    closing.accept(lastAnswer, reason);
    return completedFuture(Resp.NOTHING);
  }

  boolean hasLostSubscription() {
    return subscriptions.hasLostOne();
  }

  /**
   * RESP2 cannot warn a peer unasked. So its next command is refused, which it can safely repeat
   * elsewhere, unlike one that is cut off.
   */
  void leave() {
    if (state != State.ENDED) {
      state = State.LEAVING;
    }
  }

  void end() {
    state = State.ENDED;
    publisher.end();
  }
}
