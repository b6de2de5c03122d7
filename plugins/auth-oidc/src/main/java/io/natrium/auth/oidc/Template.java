package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A text in which {@code {{path}}} stands for a claim. Immutable. */
record Template(String text) {

  /** Max subjects that the lists of a token make of the templates of one list. */
  static final int MAX_SUBJECTS = 1024;

  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([^{}\\s]+)}}");

  /** What a template makes. Only an allow list can leave a value out without granting more. */
  enum Use {
    USER,
    ACCOUNT,
    ALLOW,
    DENY
  }

  /** False if braces are left beside the placeholders, as after a typing error. */
  boolean isWellFormed() {
    String rest = PLACEHOLDER.matcher(text).replaceAll("x");
    return !rest.contains("{") && !rest.contains("}");
  }

  boolean hasClaims() {
    return PLACEHOLDER.matcher(text).find();
  }

  /** The first placeholder that looks like a function and is none. */
  Optional<String> unknownFunction() {
    return placeholders().stream()
        .map(written -> Placeholder.of(written).path())
        .filter(path -> path.endsWith(")"))
        .findFirst();
  }

  private List<String> placeholders() {
    return PLACEHOLDER.matcher(text).results().map(it -> it.group(1)).distinct().toList();
  }

  /** Fills in single values. */
  String only(Claims claims, Use use) throws RefusedException {
    List<String> texts = expand(claims, use);
    if (texts.size() != 1) {
      throw new RefusedException(shown(text) + " needs one value, not " + texts.size());
    }
    return texts.get(0);
  }

  /** One text for each combination of the values of the claims. */
  List<String> expand(Claims claims, Use use) throws RefusedException {
    // To allow one queue group denies the others.
    Use effective =
        use == Use.ALLOW && text.chars().anyMatch(Character::isWhitespace) ? Use.DENY : use;
    List<Map<String, String>> choices = List.of(Map.of());
    for (String written : placeholders()) {
      List<String> values =
          Placeholder.of(written).values(claims, effective, text.startsWith("{{" + written + "}}"));
      if ((long) choices.size() * values.size() > MAX_SUBJECTS) {
        throw new RefusedException(shown(text) + " has more than " + MAX_SUBJECTS + " values");
      }
      List<Map<String, String>> longer = new ArrayList<>();
      for (Map<String, String> choice : choices) {
        for (String value : values) {
          Map<String, String> next = new HashMap<>(choice);
          next.put(written, Matcher.quoteReplacement(value));
          longer.add(next);
        }
      }
      choices = longer;
    }
    return choices.stream()
        .map(choice -> PLACEHOLDER.matcher(text).replaceAll(it -> choice.get(it.group(1))))
        .toList();
  }
}
