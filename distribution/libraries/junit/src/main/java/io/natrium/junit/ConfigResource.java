package io.natrium.junit;

import io.natrium.spi.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/** Reads a configuration beside a test class, with the resources that it includes. Pure. */
final class ConfigResource {

  private static final int MAX_DEPTH = 16;

  /** Comments and strings are matched too, so that the word is not found within them. */
  private static final Pattern INCLUDE =
      Pattern.compile(
          "(?m)(?:^|(?<=[{,;]))[ \\t]*(?i:include)[ \\t]+(?:\"([^\"\\n]+)\"|'([^'\\n]+)'|([^\\s;,}\"':=]+))[ \\t]*;?"
              + "|(?:^|(?<=\\s))(?:#|//).*|\"[^\"\\n]*\"|'[^'\\n]*'");

  private ConfigResource() {}

  /** The text of a resource, relative to the class or one that it extends. */
  static String read(Class<?> type, String name) {
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      Optional<String> text = read(owner, name, 0);
      if (text.isPresent()) {
        return text.get();
      }
    }
    throw new ExtensionConfigurationException(
        "there is no resource " + name + " beside " + type.getName());
  }

  private static Optional<String> read(Class<?> owner, String name, int depth) {
    if (depth > MAX_DEPTH) {
      throw new ExtensionConfigurationException(name + " includes itself");
    }
    try (InputStream in = owner.getResourceAsStream(name)) {
      if (in == null) {
        return Optional.empty();
      }
      return Optional.of(
          INCLUDE
              .matcher(TextFile.of(in.readAllBytes()).text())
              .replaceAll(found -> Matcher.quoteReplacement(expand(found, owner, name, depth))));
    } catch (IOException failure) {
      throw new ExtensionConfigurationException(name + " cannot be read", failure);
    }
  }

  /** A file that the server finds by itself, from the working directory, is left to it. */
  private static String expand(MatchResult found, Class<?> owner, String beside, int depth) {
    for (int group = 1; group <= found.groupCount(); group++) {
      String included = found.group(group);
      if (included != null && !Files.exists(Path.of(included))) {
        return read(owner, resolve(owner, beside, included), depth + 1)
            .map(text -> '\n' + text + '\n')
            .orElse(found.group());
      }
    }
    return found.group();
  }

  /** A jar knows no {@code ..} in a name. */
  private static String resolve(Class<?> owner, String beside, String name) {
    String base =
        beside.startsWith("/") ? beside : owner.getPackageName().replace('.', '/') + '/' + beside;
    Deque<String> parts = new ArrayDeque<>();
    for (String part : (base + "/../" + name).split("/")) {
      if (part.equals("..")) {
        parts.pollLast();
      } else if (!part.isEmpty() && !part.equals(".")) {
        parts.add(part);
      }
    }
    return '/' + String.join("/", parts);
  }
}
