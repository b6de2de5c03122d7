package io.natrium.tools.migrate.finding;

import io.natrium.tools.migrate.copy.Report;

/**
 * One prediction about a switch.
 *
 * @param stream or the setting that it is about
 * @param consumer empty if it is about the whole stream
 * @param count of messages, or {@link #UNKNOWN}
 */
public record Finding(
    Kind kind, String stream, String consumer, long count, String cause, String remedy) {
  public static final long UNKNOWN = -1;

  /** What happens, and what the command does about it. */
  public enum Kind {
    /** For the operator to judge. */
    NOTE,
    /** Messages may be delivered or stored again. */
    REPEATED,
    /** Messages may be lost, and the command cannot tell. */
    AT_RISK,
    /** Acknowledged messages would be lost. It stops a switch, unless the loss is accepted. */
    MISSED,
    /** It stops a switch, but not a copy. */
    BLOCKED,
    /** It stops a switch, and the copy of its stream. */
    REFUSED;

    public Finding of(String stream, String cause, String remedy) {
      return new Finding(this, stream, "", UNKNOWN, cause, remedy);
    }
  }

  public Finding consumer(String name) {
    return new Finding(kind, stream, name, count, cause, remedy);
  }

  public Finding count(long messages) {
    return new Finding(kind, stream, consumer, messages, cause, remedy);
  }

  /** The stream, and the consumer if there is one. */
  public String name() {
    return consumer.isEmpty() ? stream : stream + " > " + consumer;
  }

  /** What is printed after the name. */
  public String text() {
    String messages = count == UNKNOWN ? "messages" : Report.count(count, "message");
    String effect =
        switch (kind) {
          case REPEATED -> (count == UNKNOWN ? "may repeat " : "repeats up to ") + messages + ": ";
          case AT_RISK -> "may miss " + messages + ": ";
          case MISSED -> "misses " + messages + ": ";
          case NOTE, BLOCKED, REFUSED -> "";
        };
    return effect + cause + (remedy.isEmpty() ? "" : "; " + remedy);
  }
}
