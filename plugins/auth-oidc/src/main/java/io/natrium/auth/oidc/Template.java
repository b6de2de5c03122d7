package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A text in which {@code {{path}}} stands for a claim. Immutable. */
record Template(String text) {

  /** Max subjects that the lists of a token make of the templates of one list. */
  static final int MAX_SUBJECTS = 1024;

  private static final int MAX_VALUE_LENGTH = 255;
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([^{}\\s]+)}}");
  private static final Pattern NAME = Pattern.compile("[^\\p{Cc}\\p{Cs}]+");
  private static final Pattern TOKEN = Pattern.compile("[^.*>\\p{Z}\\p{Cc}\\p{Cs}]+");

  /** False if braces are left beside the placeholders, as after a typing error. */
  boolean isWellFormed() {
    String rest = PLACEHOLDER.matcher(text).replaceAll("x");
    return !rest.contains("{") && !rest.contains("}");
  }

  boolean hasClaims() {
    return PLACEHOLDER.matcher(text).find();
  }

  /** Fills in single values of any printable form. */
  String name(Claims claims) throws RefusedException {
    return only(expand(claims, NAME));
  }

  /** Fills in single values that are literal tokens of a subject. */
  String token(Claims claims) throws RefusedException {
    return only(subjects(claims));
  }

  private String only(List<String> texts) throws RefusedException {
    if (texts.size() != 1) {
      throw new RefusedException(shown(text) + " needs one value, not " + texts.size());
    }
    return texts.get(0);
  }

  /** One subject for each combination of the values of the claims. */
  List<String> subjects(Claims claims) throws RefusedException {
    List<String> subjects = expand(claims, TOKEN);
    for (String subject : subjects) {
      // Otherwise a group named $JS or _INBOX would open the API or the replies of others.
      if (text.startsWith("{{") && (subject.startsWith("$") || subject.startsWith("_"))) {
        throw new RefusedException(shown(text) + " would begin with $ or _: " + shown(subject));
      }
    }
    return subjects;
  }

  private List<String> expand(Claims claims, Pattern form) throws RefusedException {
    List<Map<String, String>> choices = List.of(Map.of());
    for (String path :
        PLACEHOLDER.matcher(text).results().map(it -> it.group(1)).distinct().toList()) {
      List<String> values = values(claims, path, form);
      if ((long) choices.size() * values.size() > MAX_SUBJECTS) {
        throw new RefusedException(shown(text) + " has more than " + MAX_SUBJECTS + " values");
      }
      List<Map<String, String>> longer = new ArrayList<>();
      for (Map<String, String> choice : choices) {
        for (String value : values) {
          Map<String, String> next = new HashMap<>(choice);
          next.put(path, Matcher.quoteReplacement(value));
          longer.add(next);
        }
      }
      choices = longer;
    }
    return choices.stream()
        .map(choice -> PLACEHOLDER.matcher(text).replaceAll(it -> choice.get(it.group(1))))
        .toList();
  }

  private List<String> values(Claims claims, String path, Pattern form) throws RefusedException {
    List<String> values =
        claims
            .values(path)
            .orElseThrow(() -> new RefusedException("it lacks the claim " + shown(path)));
    for (String value : values) {
      if (value.length() > MAX_VALUE_LENGTH || !form.matcher(value).matches()) {
        throw new RefusedException(
            "the claim %s is not %s of up to %d characters: %s"
                .formatted(
                    shown(path),
                    form == TOKEN ? "one literal subject token" : "a name",
                    MAX_VALUE_LENGTH,
                    shown(value)));
      }
    }
    return values;
  }
}
