package io.natrium.spi.compat;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which element types the caller of an accessor expects. Thread: any.
 *
 * <p>Three accessors kept their descriptor but changed their element type, so callers of both SPI
 * versions link to the same method. Rewriting callers would miss those on an application's class
 * path. Instead the caller's class file tells: code can only use an element if it, or a class to
 * which it hands the element, names the element's type. The answer is cached per class.
 */
final class CallerTypes extends ClassValue<Set<CallerTypes.Former>> {

  /** What a class uses of SPI 0.1. */
  enum Former {
    /** String for ConnectionType. */
    TYPE_NAMES,
    /** TlsSpec for TlsOptions. */
    TLS_SPEC,
    /** Any of the deprecated types, or the former way to authenticate a session. */
    OTHER
  }

  private static final CallerTypes CACHE = new CallerTypes();
  private static final StackWalker STACK =
      StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_HIDDEN_FRAMES));
  private static final Pattern FROM_1_0 = Pattern.compile("\\s*(>=|>|=|\\^|~)?\\s*[1-9].*");
  private static final Pattern DEPRECATED =
      Pattern.compile(
          "io/natrium/spi/(transport/(TlsSpec|Farewell|Landing)|monitor/JsonOut)"
              + "|^\\(Lio/natrium/spi/auth/Credentials;\\)Ljava/util/concurrent/CompletionStage;");

  /** This method, the bridge and the accessor. */
  private static final int OWN_FRAMES = 3;

  private CallerTypes() {}

  /** What the code expects that called the accessor that called {@link Spi01}. */
  static Set<Former> ofCaller() {
    // Hidden frames count: the class of a method reference stands for the class that wrote it.
    return STACK
        .walk(
            frames ->
                frames
                    .skip(OWN_FRAMES)
                    .<Class<?>>map(StackFrame::getDeclaringClass)
                    .filter(type -> type.getClassLoader() != null)
                    .findFirst())
        .map(CACHE::get)
        .orElse(Set.of());
  }

  /** Whether the manifest of a class, or else its code, shows that it was built for SPI 0.1. */
  static boolean isFormer(Class<?> type) {
    String range = requiredSpi(type);
    return range == null
        ? CACHE.get(type).contains(Former.OTHER)
        : !FROM_1_0.matcher(range).matches();
  }

  private static @Nullable String requiredSpi(Class<?> type) {
    URL file = classFile(type, sourceName(type));
    try {
      if (file == null || !(open(type, file) instanceof JarURLConnection entry)) {
        return null;
      }
      JarFile jar = entry.getJarFile();
      try {
        Manifest manifest = jar.getManifest();
        return manifest == null ? null : manifest.getMainAttributes().getValue("Plugin-Requires");
      } finally {
        if (!entry.getUseCaches()) {
          jar.close();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the manifest for " + file, e);
    }
  }

  @Override
  protected Set<Former> computeValue(Class<?> caller) {
    String name = sourceName(caller);
    if (name.startsWith("io/natrium/kernel/")
        || name.startsWith("io/natrium/spi/")
        || classFile(caller, name) == null) {
      return Set.of();
    }
    String range = requiredSpi(caller);
    if (range != null && FROM_1_0.matcher(range).matches()) {
      return Set.of();
    }
    List<String> texts = new ArrayList<>();
    String ownPackage = name.substring(0, name.lastIndexOf('/') + 1);
    for (String used : readConstants(caller, name, texts)) {
      boolean foreign =
          used.startsWith("java/")
              || (used.startsWith("io/natrium/")
                  && (ownPackage.isEmpty() || !used.startsWith(ownPackage)));
      if (!foreign && !used.equals(name) && !used.startsWith("[")) {
        readConstants(caller, used, texts);
      }
    }
    Set<Former> expected = EnumSet.noneOf(Former.class);
    if (texts.stream().noneMatch(text -> text.contains("io/natrium/spi/auth/ConnectionType"))) {
      expected.add(Former.TYPE_NAMES);
    }
    if (texts.stream().anyMatch(text -> text.contains("io/natrium/spi/transport/TlsSpec"))) {
      expected.add(Former.TLS_SPEC);
    }
    if (texts.stream().anyMatch(DEPRECATED.asPredicate())) {
      expected.add(Former.OTHER);
    }
    return expected;
  }

  /** The internal name of a class, or for a lambda that of the class that contains it. */
  private static String sourceName(Class<?> type) {
    String name = type.getName();
    int lambda = name.indexOf("$$Lambda");
    return (lambda < 0 ? name : name.substring(0, lambda)).replace('.', '/');
  }

  private static @Nullable URL classFile(Class<?> near, String name) {
    return near.getResource('/' + name + ".class");
  }

  private static URLConnection open(Class<?> near, URL file) throws IOException {
    URLConnection connection = file.openConnection();
    // A cached jar stays readable when its file is deleted, but would outlive an unloaded plugin.
    connection.setUseCaches(near.getClassLoader() == ClassLoader.getSystemClassLoader());
    return connection;
  }

  /** Adds the texts of a class file's constant pool (JVMS 4.4), and returns the classes in it. */
  private static List<String> readConstants(Class<?> near, String name, List<String> texts) {
    URL file = classFile(near, name);
    if (file == null) {
      return List.of();
    }
    try (InputStream bytes = open(near, file).getInputStream()) {
      DataInputStream in = new DataInputStream(new BufferedInputStream(bytes));
      in.skipNBytes(8);
      String[] pool = new String[in.readUnsignedShort()];
      List<Integer> classes = new ArrayList<>();
      for (int i = 1; i < pool.length; i++) {
        switch (in.readUnsignedByte()) {
          case 1 -> {
            pool[i] = in.readUTF();
            texts.add(pool[i]);
          }
          case 7 -> classes.add(in.readUnsignedShort());
          case 8, 16, 19, 20 -> in.skipNBytes(2);
          case 15 -> in.skipNBytes(3);
          case 5, 6 -> { // a long or a double takes two slots
            in.skipNBytes(8);
            i++;
          }
          default -> in.skipNBytes(4);
        }
      }
      return classes.stream().map(index -> pool[index]).toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }
}
