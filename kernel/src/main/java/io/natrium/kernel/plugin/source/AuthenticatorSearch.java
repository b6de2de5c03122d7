package io.natrium.kernel.plugin.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.auth.LoginChain;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One search for {@link Authenticators}. It needs no PF4J. Owner: the calling thread. */
@NullMarked
final class AuthenticatorSearch {

  private static final Logger LOG = LoggerFactory.getLogger(AuthenticatorSearch.class);

  private static final String AUTHENTICATOR = "io/natrium/spi/auth/Authenticator";
  private static final String ORDER = "order()I";
  private static final String REQUIRED = "required()Z";
  private static final String DECIDE =
      "decide(Lio/natrium/spi/auth/AuthRequest;)Ljava/util/concurrent/CompletionStage;";
  private static final Set<String> METHODS = Set.of(ORDER, REQUIRED, DECIDE);

  private static final Pattern CODE =
      Pattern.compile("(?i)(\\.class|\\.jar|plugin\\.properties|MANIFEST\\.MF)$");
  private static final Pattern LIBRARY = Pattern.compile("(?is)(.*/)?lib/.+\\.jar");
  private static final Pattern ID =
      Pattern.compile("(?m)^\\uFEFF? *(?:plugin\\.id|Plugin-Id) *[=:] *([\\w-]{1,64})\\s*$");

  private static final int MAX_TEXT = 1 << 16;
  private static final int MAX_FILES = 100_000;
  private static final int MAX_DEPTH = 32;

  private record Type(
      boolean isAbstract, List<String> supertypes, Map<String, OptionalInt> methods) {}

  /** By name, with slashes. */
  private final Map<String, Type> types = new TreeMap<>();

  private final Set<String> called = new HashSet<>();

  /** The texts by which code could load a class through reflection. */
  private final Set<String> mentioned = new HashSet<>();

  private String pluginId = "";

  Authenticators of(Path place) throws IOException {
    if (Files.isDirectory(place) || place.toString().endsWith(".class")) {
      for (Path file : filesIn(place).keySet()) {
        String name =
            place.getFileName() + "/" + place.relativize(file).toString().replace('\\', '/');
        try (InputStream in = Files.newInputStream(file)) {
          read(file.equals(place) ? file.toString() : name, in);
        } catch (IOException e) { // the other files may still tell
          LOG.warn("{} cannot be searched for authenticators: {}", file, e.toString());
        }
      }
    } else {
      try (ZipFile zip = new ZipFile(place.toFile(), ISO_8859_1)) {
        for (ZipEntry entry : Collections.list(zip.entries())) {
          try (InputStream in = zip.getInputStream(entry)) {
            read(entry.getName(), in);
          }
        }
      }
    }
    return result();
  }

  /**
   * The file itself, or the code below a folder, each with a number that changes when it does.
   * Other files must not be opened: the folder may be a store, and closing a file drops its locks.
   */
  static Map<Path, Long> filesIn(Path place) throws IOException {
    Map<Path, Long> files = new TreeMap<>();
    Files.walkFileTree(
        place,
        Set.of(FileVisitOption.FOLLOW_LINKS),
        MAX_DEPTH,
        new SimpleFileVisitor<>() {
          private int visited;

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes facts) {
            if (facts.isRegularFile()
                && (file.equals(place) || CODE.matcher(file.toString()).find())) {
              files.put(file, 31 * facts.lastModifiedTime().toMillis() + facts.size());
            }
            return ++visited < MAX_FILES ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) {
            LOG.debug("{} cannot be listed: {}", file, e.toString()); // such as lost+found
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
  }

  private void read(String name, InputStream in) throws IOException {
    if (LIBRARY.matcher(name).matches()) {
      try (ZipInputStream jar = new ZipInputStream(in, ISO_8859_1)) {
        for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
          readCode(entry.getName(), jar);
        }
      } catch (IllegalArgumentException malformedName) {
        throw new IOException(name + ": " + malformedName.getMessage(), malformedName);
      }
    } else if (name.endsWith("plugin.properties") || name.endsWith("META-INF/MANIFEST.MF")) {
      Matcher id = ID.matcher(text(in));
      if (pluginId.isEmpty() && id.find()) {
        pluginId = id.group(1);
      }
    } else {
      readCode(name, in);
    }
  }

  private void readCode(String name, InputStream in) throws IOException {
    if (name.endsWith(".class")) {
      add(ClassFile.read(in));
    } else if (name.contains("META-INF/services/")) {
      text(in).lines().forEach(line -> mentioned.add(line.strip()));
    }
  }

  private static String text(InputStream in) throws IOException {
    return new String(in.readNBytes(MAX_TEXT), UTF_8);
  }

  private void add(ClassFile type) {
    String name = type.name();
    // A fat jar may carry the server's own classes, which nobody is meant to register.
    if (name.isEmpty()
        || name.startsWith("io/natrium/spi/")
        || name.startsWith("io/natrium/kernel/")
        || name.startsWith("io/natrium/junit/")) {
      return;
    }
    Map<String, OptionalInt> methods = new TreeMap<>(type.methods());
    methods.keySet().retainAll(METHODS);
    types.putIfAbsent(
        name, new Type(Modifier.isAbstract(type.flags()), type.supertypes(), methods));
    // Nested classes name each other whether or not they use each other.
    type.named().stream()
        .filter(other -> !outermost(other).equals(outermost(name)))
        .forEach(called::add);
    type.called().stream()
        .filter(other -> !other.equals(name) && !name.startsWith(other + '$'))
        .forEach(called::add);
    String own = name.replace('/', '.');
    type.strings().stream()
        .filter(text -> text.indexOf(' ') < 0 && !text.equals(own))
        .forEach(mentioned::add);
  }

  private static String outermost(String name) {
    int nested = name.indexOf('$');
    return nested < 0 ? name : name.substring(0, nested);
  }

  private Authenticators result() {
    List<AuthenticatorClass> classes = new ArrayList<>();
    Set<String> used = new HashSet<>();
    types.forEach(
        (name, type) -> {
          if (!type.isAbstract && isAuthenticator(name, type)) {
            AuthenticatorClass found = describe(name);
            classes.add(found);
            if (called.contains(name) || mentioned.contains(found.name())) {
              used.add(found.name());
            }
          }
        });
    called.stream()
        .filter(name -> !types.containsKey(name) && !name.startsWith("java"))
        .forEach(name -> used.add(name.replace('/', '.')));
    return new Authenticators(
        pluginId,
        List.copyOf(classes),
        called.contains("io/natrium/spi/auth/AuthRegistry"),
        Set.copyOf(used));
  }

  /** A class whose superclass is in another plugin is known by its method. */
  private boolean isAuthenticator(String name, Type type) {
    String parent = type.supertypes.get(0);
    return ancestors(name).contains(AUTHENTICATOR)
        || (type.methods.containsKey(DECIDE)
            && !types.containsKey(parent)
            && !parent.startsWith("java/"));
  }

  private AuthenticatorClass describe(String name) {
    Set<String> ancestors = ancestors(name);
    OptionalInt usual =
        ancestors.contains(AUTHENTICATOR)
            ? OptionalInt.of(LoginChain.USUAL_ORDER)
            : OptionalInt.empty();
    return new AuthenticatorClass(
        name.replace('/', '.'),
        resultOf(ORDER, ancestors).orElse(usual),
        resultOf(REQUIRED, ancestors)
            .filter(OptionalInt::isPresent)
            .map(value -> value.getAsInt() != 0),
        ancestors.contains("org/pf4j/ExtensionPoint"));
  }

  private Optional<OptionalInt> resultOf(String method, Set<String> ancestors) {
    for (String name : ancestors) {
      Type type = types.get(name);
      if (type != null && type.methods.containsKey(method)) {
        return Optional.of(type.methods.get(method));
      }
    }
    return Optional.empty();
  }

  /** A class and its supertypes, the nearest first. */
  private Set<String> ancestors(String name) {
    Set<String> found = new LinkedHashSet<>(List.of(name));
    for (Deque<String> next = new ArrayDeque<>(found); !next.isEmpty(); ) {
      Type type = types.get(next.remove());
      if (type != null) {
        type.supertypes.stream().filter(found::add).forEach(next::add);
      }
    }
    return found;
  }
}
