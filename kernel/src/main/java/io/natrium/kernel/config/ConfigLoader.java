package io.natrium.kernel.config;

import io.natrium.shared.config.ConfigDigest;
import io.natrium.shared.config.ConfigParser;
import io.natrium.shared.config.ConfigSyntaxException;
import io.natrium.shared.config.EnvironmentValues;
import io.natrium.shared.config.section.Reading;
import io.natrium.shared.config.section.SectionRegistry;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problem;
import io.natrium.spi.config.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * From origin to values: parse, lay the command line over, let every section read and check.
 *
 * <p>Owner thread: the conductor, or the main thread before there is one. Pure but for reading
 * files and environment.
 */
public final class ConfigLoader {

  private final ConfigParser parser;
  private final SectionRegistry registry;
  private final Overlay overlay;

  public ConfigLoader(ConfigParser parser, SectionRegistry registry, Overlay overlay) {
    this.parser = parser;
    this.registry = registry;
    this.overlay = overlay;
  }

  /** Loads a configuration to run with. */
  public LoadedConfig load(ConfigOrigin origin) {
    return load(origin, warning -> {});
  }

  /** Also passes on what may be misread in the text, even if the configuration is then refused. */
  LoadedConfig load(ConfigOrigin origin, Consumer<String> onMisread) {
    List<String> misread = new ArrayList<>();
    ConfigMap root = parse(origin, misread);
    Problems problems = new Problems();
    warnOfEmptyFile(origin, root, problems);
    misread.forEach(onMisread);
    Reading reading = registry.read(overlay.apply(root), problems);
    refuse(root, problems, misread);
    registry.check(reading, problems);
    refuse(root, problems, misread);
    misread.forEach(text -> problems.advice(Position.none(), text));
    String digest = origin instanceof ConfigOrigin.File ? ConfigDigest.of(root) : "";
    Problems harmless = speakable(root, problems);
    List<Problem> told = new ArrayList<>(harmless.warnings());
    told.addAll(harmless.advice());
    return new LoadedConfig(origin, reading, digest, told);
  }

  /**
   * Does what {@code -t} does: parse, read and check, without the command line. As in nats-server
   * what a section warns of while it reads counts as an error. The rules that span blocks hold too,
   * because a server would not start against them, and so does what else would end a start.
   *
   * @return the values; their warnings are what there is to say of a valid configuration
   * @throws ConfigRejectedException when there is an error or a warning
   */
  public LoadedConfig test(ConfigOrigin origin) {
    List<String> misread = new ArrayList<>();
    ConfigMap root = parse(origin, misread);
    Problems problems = new Problems();
    warnOfEmptyFile(origin, root, problems);
    Reading reading = registry.read(root, problems);
    if (problems.hasErrors() || !problems.warnings().isEmpty()) {
      throw rejection(root, problems, misread);
    }
    misread.forEach(text -> problems.advice(Position.none(), text));
    Problems across = new Problems();
    registry.check(reading, across);
    refuse(root, across, misread);
    registry.test(reading, across);
    refuse(root, across, misread);
    Problems harmless = speakable(root, across);
    List<Problem> advice = new ArrayList<>(speakable(root, problems).advice());
    advice.addAll(harmless.warnings());
    advice.addAll(harmless.advice());
    return new LoadedConfig(origin, reading, ConfigDigest.of(root), advice);
  }

  /**
   * Does what {@code -t --test_reload} does after the test of the first configuration: loads the
   * second one as a reload would, and asks whether a server that runs with the first could change
   * to it. The command line is laid over both.
   *
   * @param onMisread takes what may be misread in the second text
   * @return why the server would have to be restarted; empty if it would not
   */
  public List<String> testReload(ConfigOrigin from, ConfigOrigin to, Consumer<String> onMisread) {
    Reading before = load(from).reading();
    Reading after = load(to, onMisread).reading();
    Problems problems = new Problems();
    registry.test(after, problems);
    refuse(after.root(), problems, List.of());
    return registry.testReload(before, after).stream()
        .map(EnvironmentValues.in(before.root())::hide)
        .map(EnvironmentValues.in(after.root())::hide)
        .toList();
  }

  /** Parses alone. */
  ConfigMap tree(ConfigOrigin origin) {
    return overlay.apply(parse(origin, new ArrayList<>()));
  }

  private ConfigMap parse(ConfigOrigin origin, List<String> misread) {
    try {
      if (origin instanceof ConfigOrigin.File file) {
        return parser.parseFile(file.path(), misread);
      }
      return parser.parseText(((ConfigOrigin.Text) origin).text(), misread);
    } catch (ConfigSyntaxException broken) { // embedders catch the kernel's type
      throw new ConfigException(broken.position(), broken.text(), broken.getCause());
    }
  }

  private static void warnOfEmptyFile(ConfigOrigin origin, ConfigMap root, Problems problems) {
    if (root.isEmpty() && origin instanceof ConfigOrigin.File file) {
      problems.warning(Position.none(), file.path() + ": config has no values or is empty");
    }
  }

  private static void refuse(ConfigMap root, Problems problems, List<String> misread) {
    if (problems.hasErrors()) {
      throw rejection(root, problems, misread);
    }
  }

  /** A wrong encoding or a pasted character fails nothing by itself, but may cause the errors. */
  private static ConfigRejectedException rejection(
      ConfigMap root, Problems problems, List<String> misread) {
    misread.forEach(text -> problems.warning(Position.none(), text));
    return new ConfigRejectedException(speakable(root, problems));
  }

  /** What may be logged: see {@link EnvironmentValues}. */
  private static Problems speakable(ConfigMap root, Problems problems) {
    boolean silent =
        !problems.hasErrors() && problems.warnings().isEmpty() && problems.advice().isEmpty();
    return silent ? problems : EnvironmentValues.in(root).hide(problems);
  }
}
