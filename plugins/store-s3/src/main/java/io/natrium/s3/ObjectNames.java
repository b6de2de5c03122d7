package io.natrium.s3;

import java.util.Arrays;
import java.util.regex.Pattern;

/** The rules for names, which keep every request within its bucket or directory. Thread: any. */
final class ObjectNames {
  private static final int MAX_LENGTH = 512;
  private static final Pattern PART = Pattern.compile("[\\w-][\\w.-]*");

  private ObjectNames() {}

  static boolean isValid(String name) {
    return name.length() <= MAX_LENGTH
        && Arrays.stream(name.split("/", -1)).allMatch(part -> PART.matcher(part).matches());
  }

  static String checked(String name) throws Refusal {
    if (!isValid(name)) {
      throw new Refusal("the name of the object is invalid");
    }
    return name;
  }

  static String checkedPrefix(String prefix) throws Refusal {
    checked(prefix.isEmpty() || prefix.endsWith("/") ? prefix + "x" : prefix);
    return prefix;
  }
}
