package io.natrium.jetstream.consumer.info;

import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The end of {@link ConsumerInfo#waitsFor} that says which message blocks a key. */
public final class Blocker {

  private static final String UNNAMED = ": a key waits for message ";
  private static final Pattern NAMED = Pattern.compile("(?s): key \".* waits for message (\\d+)$");

  private Blocker() {}

  public static String unnamed(long sequence) {
    return UNNAMED + sequence;
  }

  public static String named(String key, long sequence) {
    String who = key.isEmpty() ? "messages without a key wait" : "key " + Quoted.of(key) + " waits";
    return ": " + who + " for message " + sequence;
  }

  /** Whether a text, which may be in JSON, could name a key. */
  public static boolean mayNameKey(String text) {
    return text.contains(" waits for message ") && text.contains(": key ");
  }

  /** Takes the key out of a text, unless its message is a readable one. */
  static String hide(String waitsFor, List<Long> readable) {
    Matcher named = NAMED.matcher(waitsFor);
    return named.find() && !readable.contains(Long.valueOf(named.group(1)))
        ? named.replaceFirst(UNNAMED + "$1")
        : waitsFor;
  }
}
