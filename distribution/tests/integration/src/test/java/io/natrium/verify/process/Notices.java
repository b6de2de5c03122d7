package io.natrium.verify.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Compares the third-party notices of shipped jars with their content. It traces their classes,
 * scripts and native libraries to the jars of Maven's repository, which are on the tests' class
 * path. A library is written as its artifact and version.
 */
final class Notices {
  private static final Path LICENSE = Path.of("../../../LICENSE");
  private static final Pattern NAMED = Pattern.compile("(?m)^[\\w.-]+:([\\w.-]+ \\d\\S*)$");
  private static final Pattern SHADED = Pattern.compile("/shaded/(?:org/|com/)?(\\w+)/");
  private static final Pattern LEGAL =
      Pattern.compile("META-INF/(NOTICE|LICENSE|resources/webjars/[^/]+/[^/]+/LICENSE)(\\.\\w+)?");

  private final Map<String, Path> libraries = new TreeMap<>();
  private final Set<String> shaded = new TreeSet<>();
  private final StringBuilder text = new StringBuilder();

  private Notices() {}

  /** Checks an installation or a bundle, and returns its libraries. */
  static Set<String> check(Path home) throws IOException {
    assertEquals(Files.readString(LICENSE), Files.readString(home.resolve("LICENSE")));
    Notices server = new Notices();
    server.text.append(Files.readString(home.resolve("THIRD-PARTY.txt")));
    Map<String, Notices> parts = new HashMap<>(Map.of("the server", server));
    try (Stream<Path> files = Files.walk(home, 2)) {
      for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
        parts.computeIfAbsent(partOf(jar), part -> new Notices()).add(jar);
      }
    }
    Set<String> all = new TreeSet<>();
    for (Map.Entry<String, Notices> part : parts.entrySet()) {
      all.addAll(part.getValue().compare(part.getKey()));
    }
    return all;
  }

  /** Checks a jar that is used alone, and returns its libraries. */
  static Set<String> checkJar(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      ZipEntry licence = zip.getEntry("META-INF/LICENSE");
      assertNotNull(licence, jar + " has no META-INF/LICENSE");
      assertEquals(Files.readString(LICENSE), read(zip, licence));
    }
    Notices notices = new Notices();
    notices.add(jar);
    return notices.compare(jar.toString());
  }

  /** The edge build has JetStream in several jars, which come and go together. */
  private static String partOf(Path jar) {
    String name = jar.getFileName().toString();
    if (!name.startsWith("natrium-plugin-")) {
      return "the server";
    }
    return name.startsWith("natrium-plugin-jetstream-") ? "jetstream" : name;
  }

  private void add(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String name = beforeRelocation(entry.getName());
        if (name.startsWith("META-INF/notices/")) {
          text.append(read(zip, entry));
        } else if (isForeign(name)) {
          trace(name, jar);
        }
      }
    }
  }

  private static String beforeRelocation(String name) {
    return name.replaceFirst("^io/natrium/embedded/webjars/", "META-INF/resources/webjars/")
        .replaceFirst("^(io/natrium/embedded/(?!http/)|natrium/shaded/)", "")
        .replace("libio_natrium_embedded_", "lib");
  }

  private static boolean isForeign(String name) {
    return name.matches(".*\\.(class|js|so|jar)")
        && !name.matches("(io/natrium|META-INF/versions)/.*|module-info.class")
        && !name.matches("io/netty/buffer/(JfrEventRegistration|package-info).class");
  }

  private void trace(String name, Path shipped) throws IOException {
    Matcher nested = SHADED.matcher(name);
    if (nested.find()) {
      shaded.add(nested.group(1));
    }
    for (URL found : Collections.list(Notices.class.getClassLoader().getResources(name))) {
      String jar = found.getPath().replaceFirst("!/.*", "");
      // Natrium's jars may bundle the library, and the Java client has another Bouncy Castle.
      if (found.getProtocol().equals("jar") && !jar.matches(".*/(natrium|bcprov-lts)[^/]*")) {
        Path file = Path.of(URI.create(jar));
        int names = file.getNameCount();
        libraries.put(file.getName(names - 3) + " " + file.getName(names - 2), file);
        return;
      }
    }
    fail("no library on the class path has " + name + " of " + shipped);
  }

  private Set<String> compare(String part) throws IOException {
    Set<String> named = new TreeSet<>();
    NAMED.matcher(text).results().forEach(match -> named.add(match.group(1)));
    assertEquals(libraries.keySet(), named, "the libraries that the notices name in " + part);
    String words = words(text.toString());
    assertFalse(words.matches(".*(\\$\\w|#\\w+\\().*"), "a template's code is left in " + part);
    for (String name : shaded) {
      assertTrue(words.contains(name), "the notices of " + part + " lack the shaded " + name);
    }
    for (Path library : libraries.values()) {
      try (ZipFile zip = new ZipFile(library.toFile())) {
        for (ZipEntry entry : Collections.list(zip.entries())) {
          if (LEGAL.matcher(entry.getName()).matches()) {
            String legal = words(read(zip, entry));
            assertTrue(
                legal.startsWith("Apache License Version 2.0") || words.contains(legal),
                "the notices of %s lack %s of %s".formatted(part, entry, library));
          }
        }
      }
    }
    return libraries.keySet();
  }

  private static String words(String text) {
    return text.strip().replaceAll("\\s+", " ");
  }

  private static String read(ZipFile zip, ZipEntry entry) throws IOException {
    return new String(zip.getInputStream(entry).readAllBytes(), UTF_8);
  }
}
