package io.natrium.kernel.plugin.context;

import io.natrium.kernel.intercept.InterceptorSlot;
import io.natrium.kernel.plugin.execution.Failures;
import io.natrium.spi.Registration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All that one plugin put into the server since it started, in order. What the plugin closes leaves
 * the ledger; what it forgot is closed in reverse order when it stops. One ledger per start: after
 * {@link #closeAll} it takes nothing more, so a late registration of a plugin that is over fails
 * instead of staying behind.
 *
 * <p>Thread: any; the lock covers the set only and is never held while something is closed.
 */
public final class RegistrationLedger {

  /** What a registration is; tells which ones let new work in. */
  public enum Kind {
    TRANSPORT("transport"),
    LISTENER("listener"),
    PROTOCOL("protocol"),
    AUTHENTICATOR("authenticator"),
    INTERCEPTOR("interceptor"),
    AUDIT_OBSERVER("audit observer"),
    ENDPOINT("monitoring endpoint"),
    SERVICE("service"),
    SERVICE_LISTENER("listener for a service"),
    CLIENT("internal client"),
    BACKPRESSURE("backpressure"),
    LINK("link"),
    SUBSCRIPTION("subscription");

    /** The kinds through which new work reaches a plugin. */
    public static final Set<Kind> ENTRANCES =
        Set.of(TRANSPORT, PROTOCOL, AUTHENTICATOR, INTERCEPTOR, ENDPOINT);

    private final String text;

    Kind(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** How the server takes registrations back. */
  public enum Leave {
    /** The plugin may come back, and what must not be without it meanwhile keeps its place. */
    FOR_NOW,
    FOR_GOOD
  }

  /** What can stop taking new work before it is taken back. */
  interface Quiet extends AutoCloseable {

    /** Takes no new work; what is under way goes on. */
    void quiet();
  }

  private static final Logger LOG = LoggerFactory.getLogger(RegistrationLedger.class);

  private final String pluginId;
  private final Set<Entry> entries = new LinkedHashSet<>();
  private boolean closed;

  RegistrationLedger(String pluginId) {
    this.pluginId = pluginId;
  }

  /**
   * Makes a registration and enters it.
   *
   * @return the handle for the plugin, which takes the registration back and leaves the ledger
   * @throws IllegalStateException if the plugin is stopped
   */
  Registration enter(Kind kind, String name, Supplier<? extends AutoCloseable> maker) {
    check();
    AutoCloseable made = maker.get();
    Entry entry = new Entry(kind, name, made);
    boolean late;
    synchronized (entries) {
      late = closed;
      if (!late) {
        entries.add(entry);
      }
    }
    if (late) {
      entry.close();
      check();
    }
    return entry;
  }

  /** Throws if the plugin is stopped. */
  void check() {
    synchronized (entries) {
      if (closed) {
        throw new IllegalStateException("plugin " + pluginId + " is stopped");
      }
    }
  }

  /** What is registered, latest first. */
  private List<Entry> open() {
    synchronized (entries) {
      List<Entry> open = new ArrayList<>(entries);
      Collections.reverse(open);
      return open;
    }
  }

  /** Lets no new messages reach the plugin, which can still publish. */
  public void quiet() {
    open().forEach(Entry::quiet);
  }

  /** Closes what is of one of the kinds, latest first. */
  public void close(Set<Kind> kinds, Leave how) {
    open().stream().filter(entry -> kinds.contains(entry.kind)).forEach(entry -> entry.end(how));
  }

  /**
   * Closes everything, latest first, and takes nothing more.
   *
   * @return what the plugin had left open, latest first
   */
  public List<String> closeAll(Leave how) {
    synchronized (entries) {
      closed = true;
    }
    List<Entry> forgotten = open();
    forgotten.forEach(entry -> entry.end(how));
    return forgotten.stream().map(Entry::toString).toList();
  }

  /** The names of what is registered and of one kind. */
  public Set<String> names(Kind kind) {
    return open().stream()
        .filter(entry -> entry.kind == kind)
        .map(entry -> entry.name)
        .collect(Collectors.toSet());
  }

  private final class Entry implements Registration {

    private final Kind kind;
    private final String name;
    private AutoCloseable target;

    Entry(Kind kind, String name, AutoCloseable target) {
      this.kind = kind;
      this.name = name;
      this.target = target;
    }

    /** The plugin does not want it any more, and what it wants is meant for good. */
    @Override
    public void close() {
      end(Leave.FOR_GOOD);
    }

    private void quiet() {
      AutoCloseable now;
      synchronized (entries) {
        now = target;
      }
      if (now instanceof Quiet entrance) {
        entrance.quiet();
      } else if (kind == Kind.SUBSCRIPTION) {
        close();
      }
    }

    private void end(Leave how) {
      AutoCloseable taken;
      synchronized (entries) {
        taken = target;
        target = null;
        entries.remove(this);
      }
      if (taken == null) {
        return;
      }
      try {
        if (how == Leave.FOR_NOW && taken instanceof InterceptorSlot slot) {
          slot.leave();
        } else {
          taken.close();
        }
      } catch (Exception e) {
        LOG.warn("Plugin {}: cannot take back {}: {}", pluginId, this, Failures.describe(e));
      }
    }

    @Override
    public String toString() {
      return kind + " " + name;
    }
  }
}
