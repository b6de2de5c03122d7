package io.natrium.tools.migrate.client;

import static java.lang.System.Logger.Level.WARNING;

import io.natrium.spi.config.TextFile;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** How to reach one side: flags, then environment variables, then a context. Immutable. */
public final class Settings {
  private static final int MAX_FILE = 1 << 20;

  private final String side;
  private final Map<String, String> environment;
  private final Map<Setting, String> values = new EnumMap<>(Setting.class);

  /** Takes those of the flags that are for the side {@code from} or {@code to}. */
  public Settings(String side, Map<String, String> flags, Map<String, String> environment) {
    this.side = side;
    this.environment = environment;
    for (Setting each : Setting.values()) {
      values.put(
          each,
          flags.getOrDefault(each.flag(side), environment.getOrDefault(each.variable(side), "")));
    }
    if (has(Setting.CONTEXT)) {
      readContext();
    }
  }

  private void readContext() {
    String name = get(Setting.CONTEXT);
    String folder = environment.getOrDefault("XDG_CONFIG_HOME", "");
    String path =
        name.endsWith(".json")
            ? name
            : (folder.isEmpty() ? "~/.config" : folder) + "/nats/context/" + name + ".json";
    try {
      JsonObject context = JsonObject.read(read(Setting.CONTEXT, path, refusal(Setting.CONTEXT)));
      for (String field : List.of("nsc", "socks_proxy", "windows_cert_store")) {
        if (!context.text(field).isEmpty()) {
          throw invalid(Setting.CONTEXT, field + " is not supported");
        }
      }
      for (Setting each : Setting.values()) {
        if (!has(each)) {
          values.put(each, Objects.toString(context.members().get(each.field()), ""));
        }
      }
    } catch (JsonException quotesTheFile) {
      throw invalid(Setting.CONTEXT, path + " is not a context of the nats CLI");
    }
  }

  public boolean has(Setting setting) {
    return !get(setting).isEmpty();
  }

  public String get(Setting setting) {
    return values.getOrDefault(setting, "");
  }

  /** A secret that is given itself, or as {@code env://NAME} or {@code file://PATH}. */
  String secret(Setting setting) {
    return get(setting).matches("(env|file|op|nsc)://.*")
        ? file(setting, refusal(setting)).strip()
        : get(setting);
  }

  private Consumer<String> refusal(Setting setting) {
    return warning -> {
      throw invalid(setting, warning);
    };
  }

  /** The keys or certificates in the file or variable that a setting names. */
  String file(Setting setting) {
    System.Logger log = System.getLogger(Settings.class.getName());
    return TextFile.unescape(
        file(setting, warning -> log.log(WARNING, flag(setting) + ": " + warning)));
  }

  private String file(Setting setting, Consumer<String> warnings) {
    String location = get(setting).replaceFirst("^file://", "");
    if (location.startsWith("env://")) {
      return Optional.ofNullable(environment.get(location.substring("env://".length())))
          .orElseThrow(() -> invalid(setting, "its environment variable is not set"));
    }
    if (location.matches("(?s)(\\w+://|data:).*")) {
      throw invalid(setting, "only files and env:// are supported");
    }
    return read(setting, location, warnings);
  }

  /** An error does not repeat the name, in whose place a user may have put the secret. */
  private String read(Setting setting, String name, Consumer<String> warnings) {
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    try (InputStream in =
        Files.newInputStream(Path.of(name.startsWith("~/") ? home + name.substring(1) : name))) {
      byte[] bytes = in.readNBytes(MAX_FILE + 1);
      if (bytes.length > MAX_FILE) {
        throw invalid(setting, "the file is larger than 1 MiB");
      }
      TextFile file = TextFile.of(bytes);
      file.warning().ifPresent(warnings);
      return file.text();
    } catch (NoSuchFileException | InvalidPathException e) {
      throw invalid(
          setting,
          setting == Setting.CONTEXT ? "there is no such context" : "there is no such file");
    } catch (IOException e) {
      throw invalid(
          setting,
          e instanceof AccessDeniedException ? "permission denied" : "the file cannot be read");
    }
  }

  public MigrationException invalid(Setting setting, String reason) {
    return new MigrationException(flag(setting) + ": " + reason);
  }

  String flag(Setting setting) {
    return setting.flag(side);
  }
}
