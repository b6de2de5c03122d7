package io.natrium.shared.config;

import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Position;
import java.io.File;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Parses configuration text into a tree: nats-server's language with its includes and variables.
 *
 * <p>A reference {@code $name} takes the value of the nearest enclosing map that already holds the
 * key in this spelling, else that of the environment variable, whose text is parsed as a value. An
 * included file sees none of the variables around the include; its keys are merged into the map
 * that includes it.
 *
 * <p>Stateless between calls and without side effects but reading the source; an instance may be
 * shared by threads when its source may.
 */
public final class ConfigParser {

  private static final int MAX_INCLUDE_DEPTH = 64;
  private static final String ENVIRONMENT_KEY = "pk";
  private static final String BCRYPT_PREFIX = "2a$";
  private static final String UNDECODED =
      "a key or value has a character that could not be decoded (U+FFFD)";
  private static final String CYCLE = "it is part of a variable reference cycle";
  private static final String NEEDS_QUOTES =
      " (if the value contains a space, put it in double quotes)";
  private static final String UNREADABLE =
      "its text is read like a value of this file and needs quotes of its own if it holds blanks or"
          + " other special characters";

  private final ConfigSource source;

  public ConfigParser(ConfigSource source) {
    this.source = source;
  }

  /** Parses a file. */
  public ConfigMap parseFile(String path) {
    return parseFile(path, new ArrayList<>());
  }

  /**
   * Parses a file, and adds a text to {@code misread} for each input in a wrong encoding, and for
   * invisible characters, look-alike quotes and replaced lists of blocks.
   */
  public ConfigMap parseFile(String path, List<String> misread) {
    Run run = new Run(misread);
    return run.complete(() -> run.file(path));
  }

  /** Parses text. Includes are relative to the working directory. */
  public ConfigMap parseText(String text) {
    return parseText(text, new ArrayList<>());
  }

  public ConfigMap parseText(String text, List<String> misread) {
    Run run = new Run(misread);
    return run.complete(() -> run.parse(text.startsWith("\uFEFF") ? text.substring(1) : text, ""));
  }

  /** One call: remembers what is being included and looked up, to find cycles. */
  private final class Run {

    private final Set<String> openFiles = new LinkedHashSet<>();
    private final Set<String> openVariables = new HashSet<>();
    private final PastedCharacters pasted = new PastedCharacters();
    private final List<String> misread;

    Run(List<String> misread) {
      this.misread = misread;
    }

    /** Adds the warnings to a syntax error, of which they may be the cause. */
    ConfigMap complete(Supplier<ConfigMap> parsing) {
      try {
        ConfigMap root = parsing.get();
        misread.addAll(pasted.warnings());
        return root;
      } catch (ConfigSyntaxException e) {
        if (misread.isEmpty() && pasted.warnings().isEmpty()) {
          throw e;
        }
        StringBuilder text = new StringBuilder(e.text());
        if (!misread.isEmpty()) {
          text.append(" (").append(String.join("; ", misread)).append(')');
        }
        pasted.warnings().forEach(warning -> text.append('\n').append(warning));
        throw new ConfigSyntaxException(e.position(), text.toString(), e);
      }
    }

    private void warn(String text) {
      if (!misread.contains(text)) {
        misread.add(text);
      }
    }

    ConfigMap file(String path) {
      String identity = normalize(path);
      if (openFiles.contains(identity)) {
        throw new ConfigSyntaxException(
            Position.none(), "include cycle: " + path + " is already being read");
      }
      if (openFiles.size() >= MAX_INCLUDE_DEPTH) {
        throw new ConfigSyntaxException(
            Position.none(),
            "includes are nested deeper than " + MAX_INCLUDE_DEPTH + " at " + path);
      }
      openFiles.add(identity);
      try {
        return parse(source.read(path, warning -> warn(path + ": " + warning)), path);
      } finally {
        openFiles.remove(identity);
      }
    }

    public ConfigMap parse(String text, String file) {
      // A column would tell about the value of a variable, which may be a secret.
      boolean isVariable = !openVariables.isEmpty();
      TreeBuilder tree = new TreeBuilder(file, isVariable ? warning -> {} : this::warn);
      Lexer lexer =
          new Lexer(
              text,
              (c, line, column) ->
                  pasted.add(c, isVariable ? file : tree.positionAt(line, column).toString()));
      boolean isMisread = !isVariable && text.indexOf('\uFFFD') >= 0;
      try {
        Token token = lexer.nextToken();
        while (token.kind() != TokenKind.END) {
          if (isMisread && token.text().indexOf('\uFFFD') >= 0) {
            throw new ConfigSyntaxException(tree.positionOf(token), UNDECODED);
          }
          accept(token, tree);
          token = lexer.nextToken();
        }
        return tree.finish(token);
      } catch (ConfigSyntaxException e) {
        throw lexer.isValueCutAtSpace()
            ? new ConfigSyntaxException(e.position(), e.text() + NEEDS_QUOTES, e)
            : e;
      } finally {
        lexer.finish();
      }
    }

    private void accept(Token token, TreeBuilder tree) {
      switch (token.kind()) {
        case ERROR ->
            throw new ConfigSyntaxException(
                tree.positionOf(token),
                "Parse error on line " + token.line() + ": '" + token.text() + "'");
        case VARIABLE -> variable(token, tree);
        case INCLUDE -> include(token, tree);
        case KEY -> tree.key(token);
        case MAP_START -> tree.startMap(token);
        case MAP_END, LIST_END -> tree.end(token);
        case LIST_START -> tree.startList(token);
        default -> tree.value(Scalars.parse(token, tree.positionOf(token)));
      }
    }

    private void include(Token token, TreeBuilder tree) {
      ConfigMap included;
      try {
        included = file(join(tree.file(), token.text()));
      } catch (ConfigSyntaxException e) {
        // The place to mend is the innermost one, unless the file could not even be opened.
        throw new ConfigSyntaxException(
            e.position().known() ? e.position() : tree.positionOf(token),
            "error parsing include file '" + token.text() + "', " + e.text(),
            e);
      }
      included.entries().forEach(tree::merge);
    }

    private void variable(Token token, TreeBuilder tree) {
      String name = token.text();
      Position position = tree.positionOf(token);
      if (name.startsWith(BCRYPT_PREFIX)) {
        tree.value(new ConfigText("$" + name, position));
        return;
      }
      Optional<ConfigValue> value = tree.variable(name);
      if (value.isEmpty()) {
        value = environment(token, position);
      }
      tree.value(
          value.orElseThrow(
              () ->
                  new ConfigSyntaxException(
                      position,
                      "variable reference for '%s' on line %s can not be found"
                          .formatted(name, token.line()))));
    }

    /**
     * Reads the text of an environment variable as a value. It may be a secret that was never meant
     * to be read so, such as a password that begins with a dollar: nothing of it goes into the
     * message, nor into a cause, whose message a log may show.
     */
    private Optional<ConfigValue> environment(Token token, Position position) {
      String name = token.text();
      Optional<String> text = source.environment(name);
      if (text.isEmpty()) {
        return Optional.empty();
      }
      if (text.get().indexOf('\uFFFD') >= 0) {
        warn(
            "the environment variable "
                + name
                + " is misread: it is not valid UTF-8, or Java runs without a UTF-8 locale such as LC_ALL=C.UTF-8");
      }
      if (!openVariables.add(name)) {
        throw new ConfigSyntaxException(position, CYCLE);
      }
      try {
        return parse(ENVIRONMENT_KEY + "=" + text.get(), EnvironmentValues.fileOf(name))
            .exact(ENVIRONMENT_KEY)
            .map(ConfigMap.Entry::value);
      } catch (ConfigSyntaxException e) {
        throw new ConfigSyntaxException(
            position,
            "variable reference for '%s' on line %s could not be parsed: %s"
                .formatted(name, token.line(), e.text().endsWith(CYCLE) ? CYCLE : UNREADABLE));
      } finally {
        openVariables.remove(name);
      }
    }
  }

  /**
   * Resolves an include against the folder of the including file. As in nats-server a leading slash
   * does not make it absolute.
   */
  static String join(String includingFile, String included) {
    int slash =
        Math.max(includingFile.lastIndexOf('/'), includingFile.lastIndexOf(File.separatorChar));
    String folder = slash < 0 ? "." : includingFile.substring(0, slash);
    String joined = folder + '/' + included;
    return joined.startsWith("./") ? joined.substring(2).replaceFirst("^/+", "") : joined;
  }

  private static String normalize(String path) {
    try {
      return Path.of(path).toAbsolutePath().normalize().toString();
    } catch (InvalidPathException e) {
      // The source will say that there is no such file.
      return path;
    }
  }
}
