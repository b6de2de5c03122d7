package com.example.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.session.WireSink;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The channels and patterns of one peer. Confirmations go straight to the wire, because they must
 * be in order with the messages. Thread: the peer's loop.
 */
final class Subscriptions {

  private static final int MAX_SUBSCRIPTIONS = 1024;

  enum Kind {
    CHANNEL(""),
    PATTERN("p");

    private final String prefix;

    Kind(String prefix) {
      this.prefix = prefix;
    }
  }

  private record Name(Kind kind, String text) {}

  private record Entry(Subscription subscription, Feed feed) {}

  private final ClientSession session;
  private final Map<Name, Entry> entries = new LinkedHashMap<>();

  Subscriptions(ClientSession session) {
    this.session = session;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Whether the server has ended one, as when a reload takes a permission away. */
  boolean hasLostOne() {
    return entries.values().stream().anyMatch(entry -> !entry.subscription().isActive());
  }

  /** Subscribes to all names of the command or to none, as Redis does. */
  byte[] add(Kind kind, Command command) throws CommandException {
    command.requireCount(command.count() >= 1);
    Map<Name, Entry> added = new LinkedHashMap<>();
    try {
      for (int at = 0; at < command.count(); at++) {
        Name name = new Name(kind, command.text(at));
        if (entries.containsKey(name) || added.containsKey(name)) {
          continue;
        }
        if (entries.size() + added.size() >= MAX_SUBSCRIPTIONS) {
          throw new CommandException("ERR at most " + MAX_SUBSCRIPTIONS + " subscriptions");
        }
        added.put(
            name, subscribe(name, kind == Kind.CHANNEL ? command.subject(at) : command.filter(at)));
      }
    } catch (CommandException refused) {
      added.values().forEach(this::unsubscribe);
      throw refused;
    }
    for (int at = 0; at < command.count(); at++) {
      Name name = new Name(kind, command.text(at));
      Entry entry = entries.computeIfAbsent(name, added::get);
      confirm(kind.prefix + "subscribe", Resp.bulk(name.text()));
      entry.feed().enter(Feed.State.OPEN);
    }
    return Resp.NOTHING;
  }

  /** Ends the subscriptions that the command names, or all of the kind if it names none. */
  byte[] remove(Kind kind, Command command) throws CommandException {
    List<Name> names = new ArrayList<>();
    for (int at = 0; at < command.count(); at++) {
      names.add(new Name(kind, command.text(at)));
    }
    if (names.isEmpty()) {
      entries.keySet().stream().filter(name -> name.kind() == kind).forEach(names::add);
    }
    if (names.isEmpty()) {
      confirm(kind.prefix + "unsubscribe", Resp.NULL);
    }
    for (Name name : names) {
      Entry entry = entries.remove(name);
      if (entry != null) {
        unsubscribe(entry);
      }
      confirm(kind.prefix + "unsubscribe", Resp.bulk(name.text()));
    }
    return Resp.NOTHING;
  }

  private Entry subscribe(Name name, String subject) throws CommandException {
    Feed feed = new Feed(session.wire(), name);
    try {
      return new Entry(session.subscribe(subject.getBytes(UTF_8), null, feed), feed);
    } catch (SecurityException denied) {
      throw new CommandException("NOPERM " + denied.getMessage() + ": " + name.text());
    }
  }

  private void unsubscribe(Entry entry) {
    entry.feed().enter(Feed.State.SHUT);
    session.unsubscribe(entry.subscription(), 0);
  }

  private void confirm(String what, byte[] name) {
    byte[] frame = Resp.array(Resp.bulk(what), name, Resp.integer(entries.size()));
    session.wire().write(frame, 0, frame.length);
  }

  /**
   * Writes messages between the two confirmations only; the client would take any other for the
   * answer to a command. Thread: those of the publishers, under its lock.
   */
  private static final class Feed implements MessageSink {

    enum State {
      SHUT,
      OPEN
    }

    private final WireSink wire;
    private final Name name;
    private State state = State.SHUT;

    Feed(WireSink wire, Name name) {
      this.wire = wire;
      this.name = name;
    }

    synchronized void enter(State next) {
      state = next;
    }

    @Override
    public void onMessage(Message message) {
      byte[] channel = Resp.bulk(message.subject());
      byte[] payload = Resp.bulk(message.payload());
      byte[] frame =
          name.kind() == Kind.CHANNEL
              ? Resp.array(Resp.bulk("message"), channel, payload)
              : Resp.array(Resp.bulk("pmessage"), Resp.bulk(name.text()), channel, payload);
      synchronized (this) {
        if (state == State.OPEN) {
          wire.write(frame, 0, frame.length); // the server closes a slow consumer
        }
      }
    }

    @Override
    public boolean onBatchEnd() {
      wire.flush();
      return true;
    }
  }
}
