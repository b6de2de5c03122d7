package io.natrium.http.jetstream;

import io.natrium.http.wire.Problem;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of RFC 9110 on the current version of a key or an object. A list is empty if its
 * header is absent.
 */
public record Precondition(List<String> ifMatch, List<String> ifNoneMatch) {
  private static final Pattern TAG = Pattern.compile("\\*|(W/)?\"[^\"]*\"");
  private static final Pattern BARE_TAG = Pattern.compile("[\\w-]+");
  private static final Pattern REVISION = Pattern.compile("\"[1-9][0-9]{0,17}\"");

  public static Precondition of(HttpHeaders headers) {
    return new Precondition(tags(headers, "If-Match"), tags(headers, "If-None-Match"));
  }

  private static List<String> tags(HttpHeaders headers, String name) {
    List<String> tags = new ArrayList<>();
    for (String line : headers.getAll(name)) {
      for (String part : line.split(",", -1)) {
        // Shells eat quotes.
        String tag = BARE_TAG.matcher(part.strip()).matches() ? etag(part.strip()) : part.strip();
        if (!TAG.matcher(tag).matches()) {
          throw new Problem(400, name + " must be * or ETags such as \"7\"");
        }
        tags.add(tag);
      }
    }
    return tags;
  }

  public static String etag(Object version) {
    return "\"" + version + '"';
  }

  static Problem failed() {
    return new Problem(412, "the current version is not the one that the request expects");
  }

  boolean isEmpty() {
    return ifMatch.isEmpty() && ifNoneMatch.isEmpty();
  }

  /** Whether it names a revision together with the mark of its bucket. */
  boolean hasMarks() {
    return !isEmpty()
        && Stream.concat(ifMatch.stream(), ifNoneMatch.stream()).anyMatch(tag -> tag.contains("-"));
  }

  /** The same condition on plain revisions. Tags with another mark stay, and match nothing. */
  Precondition withoutMark(String mark) {
    return mark.isEmpty() ? this : replace('-' + mark + '"', "\"");
  }

  /** The condition of a read, for which a plain revision does not prove that a copy is current. */
  Precondition withoutCachedRevisions() {
    return new Precondition(
        ifMatch, ifNoneMatch.stream().filter(tag -> tag.equals("*") || tag.contains("-")).toList());
  }

  /** The same condition with another text in its tags. */
  Precondition replace(String text, String other) {
    UnaryOperator<String> change = tag -> tag.replace(text, other);
    return new Precondition(
        ifMatch.stream().map(change).toList(), ifNoneMatch.stream().map(change).toList());
  }

  /** The only revision that meets the condition, if it names one. */
  OptionalLong revision() {
    return ifNoneMatch.isEmpty()
            && ifMatch.size() == 1
            && REVISION.matcher(ifMatch.get(0)).matches()
        ? OptionalLong.of(Long.parseLong(ifMatch.get(0).replace("\"", "")))
        : OptionalLong.empty();
  }

  /**
   * Whether the client has the current version, which is null if there is none. Throws 412 if
   * If-Match fails.
   */
  public boolean isKnown(@Nullable String etag) {
    if (!ifMatch.isEmpty()
        && (etag == null || !(ifMatch.contains("*") || ifMatch.contains(etag)))) {
      throw failed();
    }
    return etag != null && Stream.of("*", etag, "W/" + etag).anyMatch(ifNoneMatch::contains);
  }

  void checkWrite(@Nullable String etag) {
    if (isKnown(etag)) {
      throw failed();
    }
  }
}
