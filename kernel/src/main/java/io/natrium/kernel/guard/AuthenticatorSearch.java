package io.natrium.kernel.guard;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.kernel.auth.LoginChain;
import io.natrium.kernel.guard.Authenticators.Archive;
import io.natrium.kernel.plugin.source.ClassFile;
import io.natrium.spi.config.TextFile;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/** One search for {@link Authenticators}. It needs no PF4J. Owner: the calling thread. */
final class AuthenticatorSearch {

  private static final String AUTHENTICATOR = "io/natrium/spi/auth/Authenticator";
  private static final String ORDER = "order()I";
  private static final String REQUIRED = "required()Z";
  private static final String DECIDE =
      "decide(Lio/natrium/spi/auth/AuthRequest;)Ljava/util/concurrent/CompletionStage;";
  private static final Set<String> METHODS = Set.of(ORDER, REQUIRED, DECIDE);

  private static final Pattern CODE =
      Pattern.compile("(?i)(\\.class|plugin\\.properties|MANIFEST\\.MF)$");

  /** Also such names as {@code door.jar.bak} and {@code door.jar~}. */
  private static final Pattern ARCHIVE = Pattern.compile("(?i)\\.(jar|zip)\\b[^/\\\\]*$");

  private static final Pattern PLAIN_ARCHIVE = Pattern.compile("(?i)\\.(jar|zip)$");
  private static final Pattern LIBRARY = Pattern.compile("(?is)(.*/)?lib/.+\\.jar");
  private static final Pattern ID =
      Pattern.compile("(?m)^ *(?:plugin\\.id|Plugin-Id) *[=:] *([\\w-]{1,64})\\s*$");

  private static final int MAX_TEXT = 1 << 16;
  private static final int MAX_FILES = 100_000;
  private static final int MAX_DEPTH = 64;
  private static final int MAX_NESTING = 8;
  private static final int MAX_ARCHIVES = 10_000;

  private record Type(
      boolean isAbstract, List<String> supertypes, Map<String, OptionalInt> methods) {}

  /** By name, with slashes. */
  private final Map<String, Type> types = new TreeMap<>();

  private final Set<String> called = new HashSet<>();

  /** The texts by which code could load a class through reflection. */
  private final Set<String> mentioned = new HashSet<>();

  private final Set<String> ids = new HashSet<>();

  /** The searches of the jars and zips directly in it. */
  private final List<AuthenticatorSearch> inner = new ArrayList<>();

  private final Path file;
  private final String entry;
  private final int nesting;

  /** How many archives it and the searches around it have opened. */
  private final AtomicInteger opened;

  private boolean isLibrary;
  private String failure = "";

  private AuthenticatorSearch(Path file, String entry, int nesting, AtomicInteger opened) {
    this.file = file;
    this.entry = entry;
    this.nesting = nesting;
    this.opened = opened;
  }

  static Authenticators of(Path place) throws IOException {
    AuthenticatorSearch search = new AuthenticatorSearch(place, "", 0, new AtomicInteger());
    if (Files.isDirectory(place) || place.toString().endsWith(".class")) {
      search.readFolder();
    } else if (isZip(place) || PLAIN_ARCHIVE.matcher(place.toString()).find()) {
      search.readZip();
    }
    return search.result();
  }

  private void readFolder() throws IOException {
    for (Path one : filesIn(file).keySet()) {
      String name = file.getFileName() + "/" + file.relativize(one).toString().replace('\\', '/');
      if (one.equals(file) || CODE.matcher(name).find()) {
        try (InputStream in = Files.newInputStream(one)) {
          read(one.equals(file) ? one.toString() : name, in);
        }
      } else {
        AuthenticatorSearch archive = open(one, "", name);
        try {
          if (isZip(one)) {
            archive.readZip();
          }
        } catch (IOException e) { // the other files may still tell
          archive.failure = e.toString();
        }
      }
    }
  }

  /** Tells an archive, even a damaged one, from a file such as its checksum. */
  private static boolean isZip(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Set.of("PK", "#!").contains(new String(in.readNBytes(2), ISO_8859_1));
    }
  }

  private void readZip() throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile(), ISO_8859_1)) {
      for (ZipEntry one : Collections.list(zip.entries())) {
        try (InputStream in = zip.getInputStream(one)) {
          read(one.getName(), in);
        }
      }
    } catch (ZipException damaged) {
      if (PLAIN_ARCHIVE.matcher(file.toString()).find()) { // and no download under way
        throw damaged;
      }
    }
  }

  private AuthenticatorSearch open(Path holder, String path, String name) throws IOException {
    if (nesting == MAX_NESTING || opened.incrementAndGet() > MAX_ARCHIVES) {
      throw new IOException("its archives are too many, or nested too deeply");
    }
    AuthenticatorSearch search = new AuthenticatorSearch(holder, path, nesting + 1, opened);
    search.isLibrary = LIBRARY.matcher(name).matches();
    inner.add(search);
    return search;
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
          public FileVisitResult visitFile(Path file, BasicFileAttributes facts)
              throws IOException {
            if (facts.isDirectory() || ++visited > MAX_FILES) {
              throw new IOException("its files are too many, or nested too deeply");
            }
            String name = String.valueOf(file.getFileName());
            if (facts.isRegularFile()
                && (file.equals(place)
                    || CODE.matcher(name).find()
                    || ARCHIVE.matcher(name).find())) {
              files.put(file, 31 * facts.lastModifiedTime().toMillis() + facts.size());
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (e instanceof NoSuchFileException
                || e instanceof FileSystemLoopException
                || file.endsWith("lost+found")) {
              return FileVisitResult.CONTINUE;
            }
            throw e;
          }
        });
    return files;
  }

  private void read(String name, InputStream in) throws IOException {
    if (name.endsWith(".class")) {
      add(ClassFile.read(in));
    } else if (ARCHIVE.matcher(name).find()) {
      AuthenticatorSearch archive = open(file, entry.isEmpty() ? name : entry + "!/" + name, name);
      try (ZipInputStream zip = new ZipInputStream(unclosed(in), ISO_8859_1)) {
        for (ZipEntry one = zip.getNextEntry(); one != null; one = zip.getNextEntry()) {
          archive.read(one.getName(), zip);
        }
      } catch (IOException | IllegalArgumentException e) { // the latter for a malformed name
        if (archive.isLibrary && nesting == 0) {
          throw new IOException(name + ": " + e.getMessage(), e);
        }
        archive.failure = e.toString();
      }
    } else if (name.endsWith("plugin.properties") || name.endsWith("META-INF/MANIFEST.MF")) {
      Matcher id = ID.matcher(text(in));
      if (id.find()) {
        ids.add(id.group(1));
      }
    } else if (name.contains("META-INF/services/")) {
      text(in).lines().forEach(line -> mentioned.add(line.strip()));
    }
  }

  private static InputStream unclosed(InputStream in) {
    return new FilterInputStream(in) {
      @Override
      public void close() {
        // the archive around it goes on
      }
    };
  }

  private static String text(InputStream in) throws IOException {
    return TextFile.of(in.readNBytes(MAX_TEXT)).text();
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
    List<Archive> archives = new ArrayList<>();
    for (AuthenticatorSearch one : inner) {
      Authenticators content = one.result();
      if (one.isLibrary && one.failure.isEmpty() && (one.ids.isEmpty() || !ids.isEmpty())) {
        one.types.forEach(types::putIfAbsent);
        called.addAll(one.called);
        mentioned.addAll(one.mentioned);
      } else {
        archives.add(new Archive(one.file, one.entry, content, one.failure));
      }
      archives.addAll(content.archives());
    }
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
        ids.size() == 1 ? ids.iterator().next() : "", // one ID must not vouch for another plugin
        List.copyOf(classes),
        called.contains("io/natrium/spi/auth/AuthRegistry"),
        Set.copyOf(used),
        List.copyOf(archives));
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
