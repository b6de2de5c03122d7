package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.auth.oidc.Template.Use;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What stands between the braces of a template: a claim, within any functions. Immutable. */
record Placeholder(String path, Set<String> functions) {

  private static final Logger LOG = LoggerFactory.getLogger(Placeholder.class);

  private static final int MAX_VALUE_LENGTH = 255;
  private static final Pattern CALL = Pattern.compile("(escape|optional|relative)\\((.+)\\)");
  private static final Pattern NAME = Pattern.compile("[^\\p{Cc}\\p{Cs}]+");
  private static final Pattern TOKEN = Pattern.compile("[^.*>\\p{Z}\\p{Cc}\\p{Cs}]+");
  private static final Pattern WORDS = Pattern.compile("(?=.*[. ])[^*>\\p{Cc}\\p{Cs}]+");
  private static final Pattern ESCAPED = Pattern.compile("[%.*>\\p{Z}\\p{Cc}]");
  private static final HexFormat PERCENT = HexFormat.of().withPrefix("%").withUpperCase();

  static Placeholder of(String written) {
    Set<String> functions = new HashSet<>();
    String path = written;
    for (Matcher call = CALL.matcher(path); call.matches(); call = CALL.matcher(path)) {
      functions.add(call.group(1));
      path = call.group(2);
    }
    return new Placeholder(path, Set.copyOf(functions));
  }

  /** The texts to fill in, at the beginning of the template if {@code isFirst}. */
  List<String> values(Claims claims, Use use, boolean isFirst) throws RefusedException {
    Optional<Object> found = claims.value(path);
    if (found.isEmpty()) {
      if (use == Use.ALLOW && isOptional()) {
        return List.of();
      }
      throw new RefusedException("it lacks the claim " + shown(path));
    }
    Object claim = use == Use.USER ? found.get() : Claims.splitScopes(path, found.get());
    // Some providers write a list of one group, such as Domain Users, as a text.
    boolean maySkip =
        use == Use.ALLOW
            && (claim instanceof List
                || (claim instanceof String text && WORDS.matcher(text).matches()));
    List<String> values = new ArrayList<>();
    for (Object element : Claims.elements(claim)) {
      try {
        values.add(text(element, use, isFirst));
      } catch (RefusedException unfit) {
        if (!maySkip) {
          throw unfit;
        }
        LOG.debug("A value of an OIDC token allows nothing: {}", unfit.getMessage());
      }
    }
    return values;
  }

  /**
   * Providers omit an empty list of groups or roles. Any other claim may be meant as a condition.
   */
  private boolean isOptional() {
    return functions.contains("optional") || path.endsWith("groups") || path.endsWith("roles");
  }

  private String text(@Nullable Object element, Use use, boolean isFirst) throws RefusedException {
    if (!Claims.isScalar(element)) {
      throw new RefusedException(
          "the claim " + shown(path) + " is not a text, an integer, a boolean or a list of them");
    }
    String value = transformed(String.valueOf(element));
    boolean isName = use == Use.USER;
    if (value.length() > MAX_VALUE_LENGTH || !(isName ? NAME : TOKEN).matcher(value).matches()) {
      throw new RefusedException(
          "the claim %s is not %s of up to %d characters: %s"
              .formatted(
                  shown(path),
                  isName ? "a name" : "one literal subject token",
                  MAX_VALUE_LENGTH,
                  shown(value)));
    }
    // Otherwise a group named $JS or _INBOX would open the API or the replies of others.
    if (!isName && isFirst && (value.startsWith("$") || value.startsWith("_"))) {
      throw new RefusedException(
          "a subject or an account would begin with $ or _: " + shown(value));
    }
    return value;
  }

  private String transformed(String value) {
    String text =
        functions.contains("relative") && value.startsWith("/") ? value.substring(1) : value;
    return functions.contains("escape")
        ? ESCAPED.matcher(text).replaceAll(it -> PERCENT.formatHex(it.group().getBytes(UTF_8)))
        : text;
  }
}
