package io.natrium.jetstream.objects;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A version of an object. Its message has the client's description as payload, and the subject
 * {@code $O.bucket.V.name.number.chunks.size.time.nuid}, so that listing and trimming read nothing.
 *
 * @param name the object's name as the client encoded it
 * @param number the sequence of the description that first gave the object this content
 * @param time of its latest description, in ns since 1970
 * @param nuid the last token of the subject of its chunks
 */
record Version(String name, long number, long chunks, long size, long time, String nuid) {

  private static final String NUMBER = "\\.([0-9]{1,19})";
  private static final Pattern TOKENS =
      Pattern.compile("([^.]+)" + NUMBER.repeat(4) + "\\.([^.]+)");

  /** Reads the tokens behind {@code V}; null if they are no version's. */
  static @Nullable Version parse(String tokens) {
    Matcher found = TOKENS.matcher(tokens);
    if (!found.matches()) {
      return null;
    }
    Version version =
        new Version(
            found.group(1),
            Long.parseUnsignedLong(found.group(2)),
            Long.parseUnsignedLong(found.group(3)),
            Long.parseUnsignedLong(found.group(4)),
            Long.parseUnsignedLong(found.group(5)),
            found.group(6));
    return version.tokens().equals(tokens) ? version : null;
  }

  String tokens() {
    return name + "." + number + "." + chunks + "." + size + "." + time + "." + nuid;
  }
}
