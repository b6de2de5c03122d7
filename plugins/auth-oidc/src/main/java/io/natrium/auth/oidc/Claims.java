package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The claims of a verified token, by path. Immutable. */
record Claims(Map<String, Object> root) {

  /** The value of a claim, empty if it is missing. */
  Optional<Object> value(String path) throws RefusedException {
    List<Object> found = new ArrayList<>();
    find(root, path, found);
    if (found.size() > 1) {
      throw new RefusedException("the path " + shown(path) + " fits more than one claim");
    }
    return found.stream().findFirst();
  }

  /** The texts that a rule may ask of a claim. An object equals none. */
  List<String> matchable(String path) throws RefusedException {
    Object value = value(path).orElse(List.of());
    return Stream.concat(Stream.of(value), elements(splitScopes(path, value)).stream())
        .filter(Claims::isScalar)
        .map(Object::toString)
        .distinct()
        .toList();
  }

  /** Makes a list of scopes, which RFC 9068 and Entra ID write as one text with blanks. */
  static Object splitScopes(String path, Object value) {
    return (path.equals("scope") || path.equals("scp")) && value instanceof String text
        ? List.of(text.strip().split(" +", -1))
        : value;
  }

  static List<?> elements(Object value) {
    return value instanceof List<?> list ? list : List.of(value);
  }

  static boolean isScalar(@Nullable Object value) {
    return value instanceof String || value instanceof Long || value instanceof Boolean;
  }

  /** Tries every dot as a separator, since names such as {@code kubernetes.io} have dots too. */
  private static void find(Map<?, ?> object, String path, List<Object> found) {
    Object whole = object.get(path);
    if (whole != null) {
      found.add(whole);
    }
    for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
      if (object.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
        find(inner, path.substring(dot + 1), found);
      }
    }
  }
}
