package io.natrium.tools.migrate.erase;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A subject transform, applied to filters instead of subjects. Pure. */
record Transform(String src, String dest) {

  private static final Pattern WILDCARD =
      Pattern.compile("\\$([0-9]{1,3})|\\{\\{\\s*[wW]ildcard\\s*\\(\\s*([0-9]{1,3})\\s*\\)\\s*}}");
  private static final Pattern NUMBER = Pattern.compile("\\{\\{\\s*([pP]artition|[rR]andom).*");

  /** Lets the subjects of a filter pass unchanged; all of them if it is empty. */
  static Transform keeping(String filter) {
    String all = filter.isEmpty() ? ">" : filter;
    return new Transform(all, all);
  }

  static Transform of(JsonObject json) {
    Transform same = keeping(json.text("src"));
    return json.text("dest").isEmpty() ? same : new Transform(same.src(), json.text("dest"));
  }

  boolean renames() {
    return !src.equals(dest);
  }

  /** A filter for all subjects that it can make. */
  String range() {
    List<String> tokens = new ArrayList<>();
    for (String token : tokens(dest)) {
      boolean isOne = WILDCARD.matcher(token).matches() || NUMBER.matcher(token).matches();
      if (!isOne && token.startsWith("{{")) {
        tokens.add(">"); // it may split a token
        break;
      }
      tokens.add(isOne ? "*" : token);
    }
    return String.join(".", tokens);
  }

  /**
   * The filter for what it makes of the subjects of another one, which must overlap its source.
   * Empty if there is none that matches only those.
   */
  Optional<String> image(String filter) {
    String taken = intersection(filter, src);
    if (!renames()) {
      return Optional.of(taken);
    }
    List<String> from = tokens(src);
    List<String> values = tokens(taken);
    List<String> wildcards = new ArrayList<>();
    Set<Integer> needed = new HashSet<>();
    String tail = ">";
    for (int at = 0; at < from.size(); at++) {
      if (from.get(at).equals(">")) {
        tail = String.join(".", values.subList(at, values.size()));
      } else if (from.get(at).equals("*")) {
        wildcards.add(values.get(at));
        if (!values.get(at).equals("*")) {
          needed.add(wildcards.size());
        }
      }
    }
    List<String> image = new ArrayList<>();
    for (String token : tokens(dest)) {
      Matcher call = WILDCARD.matcher(token);
      if (call.matches()) {
        int number = Integer.parseInt(call.group(call.group(1) == null ? 2 : 1));
        if (number < 1 || number > wildcards.size()) {
          return Optional.empty();
        }
        image.add(wildcards.get(number - 1));
        needed.remove(number);
      } else if (NUMBER.matcher(token).matches()) {
        image.add("*");
      } else if (token.startsWith("{{")) {
        return Optional.empty();
      } else {
        image.add(token.equals(">") ? tail : token);
      }
    }
    boolean losesTail = !tail.equals(">") && !dest.endsWith(">");
    return Optional.of(String.join(".", image))
        .filter(text -> needed.isEmpty() && !losesTail && Subjects.isValid(text));
  }

  /** The filter for the subjects that two overlapping filters share. */
  static String intersection(String one, String other) {
    List<String> first = tokens(one);
    List<String> second = tokens(other);
    List<String> both = new ArrayList<>();
    for (int at = 0; at < first.size(); at++) {
      if (first.get(at).equals(">") || second.get(at).equals(">")) {
        List<String> narrow = first.get(at).equals(">") ? second : first;
        both.addAll(narrow.subList(at, narrow.size()));
        break;
      }
      both.add(first.get(at).equals("*") ? second.get(at) : first.get(at));
    }
    return String.join(".", both);
  }

  private static List<String> tokens(String subject) {
    return List.of(subject.split("\\.", -1));
  }
}
