package io.natrium.kernel.plugin.lifecycle;

import static io.natrium.kernel.plugin.PluginState.ACTIVE;
import static io.natrium.kernel.plugin.PluginState.CONFIGURED;
import static io.natrium.kernel.plugin.PluginState.DECLARED;
import static io.natrium.kernel.plugin.PluginState.DISCOVERED;
import static io.natrium.kernel.plugin.PluginState.DRAINING;
import static io.natrium.kernel.plugin.PluginState.FAILED;
import static io.natrium.kernel.plugin.PluginState.RESOLVED;
import static io.natrium.kernel.plugin.PluginState.STARTING;
import static io.natrium.kernel.plugin.PluginState.STOPPED;
import static io.natrium.kernel.plugin.PluginState.UNLOADED;

import io.natrium.kernel.plugin.PluginState;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The state machine of a plugin. Immutable, so that other threads see a state with its reason.
 *
 * @param reason why it is in this state; empty if that needs no words
 * @param prospect what may move it on without the operator
 */
@NullMarked
record PluginStatus(PluginState state, String reason, Prospect prospect) {

  static final PluginStatus FOUND = new PluginStatus(DISCOVERED, "", Prospect.NONE);

  enum Prospect {
    /** What fails before a start would fail again. */
    NONE,
    /** It lacks something, and is tried again when another plugin comes. */
    OTHER_PLUGIN,
    /** These classes have begun a start, so the supervisor restarts them after a failure. */
    RESTART
  }

  /** Every transition: its cause, the state that it leads to, and those that it may leave. */
  enum Cause {
    CLASSES_OPENED(RESOLVED, DISCOVERED),
    CLASSES_REFUSED(FAILED, DISCOVERED),
    DECLARE_RETURNED(DECLARED, RESOLVED),
    OPTIONS_READ(CONFIGURED, DECLARED),
    START_BEGAN(STARTING, CONFIGURED, STOPPED),
    START_RETURNED(ACTIVE, STARTING),
    DRAIN_BEGAN(DRAINING, ACTIVE, DRAINING),
    STOP_RETURNED(STOPPED, ACTIVE, DRAINING),
    CLASSES_CLOSED(DISCOVERED, RESOLVED, DECLARED, CONFIGURED, STOPPED),
    FAULT(
        FAILED,
        DISCOVERED,
        RESOLVED,
        DECLARED,
        CONFIGURED,
        STARTING,
        ACTIVE,
        DRAINING,
        STOPPED,
        FAILED),
    RETRY_WITHOUT_CLASSES(DISCOVERED, FAILED),
    RETRY_WITHOUT_DECLARATION(RESOLVED, FAILED),
    RETRY_WITH_DECLARATION(CONFIGURED, FAILED),
    DISCARDED(UNLOADED, DISCOVERED, FAILED);

    private final PluginState to;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<PluginState> from;

    Cause(PluginState to, PluginState... from) {
      this.to = to;
      this.from = List.of(from);
    }

    /** A failed plugin is taken apart like any other, and stays failed through that. */
    private boolean takesApart() {
      return this == DRAIN_BEGAN || this == STOP_RETURNED || this == CLASSES_CLOSED;
    }
  }

  /**
   * The status after a transition.
   *
   * @throws IllegalStateException if the cause cannot occur in this state
   */
  PluginStatus after(Cause cause) {
    if (state == FAILED && cause.takesApart()) {
      return this;
    }
    if (!cause.from.contains(state)) {
      throw new IllegalStateException(cause + " cannot happen to a plugin that is " + state);
    }
    return switch (cause) {
      case START_BEGAN -> new PluginStatus(cause.to, "", Prospect.RESTART);
      case CLASSES_OPENED, CLASSES_REFUSED ->
          new PluginStatus(cause.to, reason, isLacking() ? prospect : Prospect.NONE);
      default -> new PluginStatus(cause.to, reason, prospect);
    };
  }

  boolean isLacking() {
    return prospect == Prospect.OTHER_PLUGIN;
  }

  PluginStatus because(String why) {
    return new PluginStatus(state, why, prospect);
  }

  PluginStatus awaiting(Prospect next) {
    return new PluginStatus(state, reason, next);
  }
}
