package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The claims of a verified token, by path. Immutable. */
record Claims(Map<String, Object> root) {

  /**
   * The texts of a claim: one, or the elements of a list. Empty if it is missing.
   *
   * @throws RefusedException if it is neither a text, an integer, a boolean nor a list of those
   */
  Optional<List<String>> values(String path) throws RefusedException {
    List<Object> found = new ArrayList<>();
    find(root, path, found);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    if (found.size() > 1) {
      throw new RefusedException("the path " + shown(path) + " fits more than one claim");
    }
    List<String> texts = new ArrayList<>();
    for (Object value : found.get(0) instanceof List<?> list ? list : found) {
      if (!(value instanceof String || value instanceof Long || value instanceof Boolean)) {
        throw new RefusedException(
            "the claim " + shown(path) + " is not a text, an integer, a boolean or a list of them");
      }
      texts.add(value.toString());
    }
    return Optional.of(texts);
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
