package io.natrium.kernel.auth;

import io.natrium.spi.json.JsonOut;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;

/**
 * The authenticators and their effect on a client without credentials, in words for the log, {@code
 * -t} and the dashboard. It describes the rule of {@link Login} and decides nothing. Immutable.
 *
 * @param entries in the order in which they are asked
 */
@NullMarked
public record LoginChain(List<Entry> entries, Defaults defaults) {

  /** The order of the configuration's users, and of an authenticator that names none. */
  public static final int USUAL_ORDER = 100;

  /**
   * What the configuration says of clients without credentials.
   *
   * @param user where a key such as {@code no_auth_user} puts them; empty if none does
   * @param isOpen whether nats-server's rules admit them without such a key
   * @param exceptions the listeners' own rules
   */
  public record Defaults(String user, boolean isOpen, List<String> exceptions) {}

  /** Whether an authenticator requires credentials. */
  public enum State {
    REQUIRED,
    OPTIONAL,
    /** Nobody gets in until it is back. */
    AWAY,
    /** Its file is not loaded, so only clients that another one checks get in. */
    UNLOADED,
    /** Only its running code can tell. */
    UNKNOWN;

    /** The state of one that is there. */
    public static State of(boolean required) {
      return required ? REQUIRED : OPTIONAL;
    }
  }

  /**
   * One authenticator.
   *
   * @param order empty if it is not known before the plugin runs
   * @param fault why its build cannot check some logins; usually empty
   */
  public record Entry(
      String plugin, OptionalInt order, boolean hasUsers, State state, String fault) {

    /** The order in which authenticators that have yet to register will be asked. */
    public static Comparator<Entry> inOrder() {
      return Comparator.comparingInt((Entry entry) -> entry.order.orElse(USUAL_ORDER))
          .thenComparing(Entry::hasUsers)
          .thenComparing(Entry::plugin);
    }

    private String text() {
      String place = order.isPresent() ? "order " + order.getAsInt() : "order known once it runs";
      String detail =
          switch (state) {
            case AWAY -> "away";
            case UNLOADED -> "not loaded";
            case REQUIRED -> place + (hasUsers ? ", the configuration's users" : ", required");
            case OPTIONAL -> place + (hasUsers ? ", no users" : ", not required");
            case UNKNOWN -> place + ", may be required";
          };
      return plugin + " (" + detail + ')';
    }
  }

  /** Two lines for the operator. */
  public List<String> lines() {
    StringJoiner chain = new StringJoiner(", then ").setEmptyValue("none");
    for (Entry entry : entries) {
      chain.add(entry.text());
    }
    return List.of("Authenticators: " + chain, anonymous());
  }

  private String anonymous() {
    List<String> plugins = new ArrayList<>();
    boolean isGuarded = false;
    boolean isUncertain = false;
    for (Entry entry : entries) {
      if (entry.state == State.AWAY) {
        return "No client is let in while plugin " + entry.plugin + " is away";
      }
      if (entry.state == State.UNLOADED) {
        isGuarded = true;
      } else if (!entry.hasUsers && !plugins.contains(entry.plugin)) {
        plugins.add(entry.plugin);
      }
      isGuarded |= !entry.hasUsers && entry.state == State.REQUIRED;
      isUncertain |= entry.state == State.UNKNOWN;
    }
    boolean isRefused = defaults.user.isEmpty() && (isGuarded || !defaults.isOpen);
    StringBuilder text = new StringBuilder("Clients that show no credentials are ");
    text.append(
        isRefused ? "refused" : defaults.user.isEmpty() ? "let into account $G" : defaults.user);
    if (!plugins.isEmpty()) {
      text.append(", unless ").append(String.join(" or ", plugins));
      text.append(
          isRefused
              ? " admits them"
              : isUncertain && defaults.user.isEmpty()
                  ? " turns out to be required"
                  : " decides otherwise");
    }
    for (String exception : defaults.exceptions) {
      text.append("; ").append(exception);
    }
    return text.toString();
  }

  /** Writes it for {@code /varz}. */
  public void write(JsonOut out) {
    out.beginObject().name("authenticators").beginArray();
    for (Entry entry : entries) {
      out.beginObject().name("plugin").value(entry.plugin);
      entry.order.ifPresent(order -> out.name("order").value(order));
      out.name("state").value(entry.state.name().toLowerCase(Locale.ROOT));
      out.optional("configured_users", entry.hasUsers).optional("fault", entry.fault).endObject();
    }
    out.endArray().name("anonymous").value(anonymous()).endObject();
  }
}
