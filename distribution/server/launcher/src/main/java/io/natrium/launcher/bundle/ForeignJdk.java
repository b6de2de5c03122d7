package io.natrium.launcher.bundle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A JDK that does not run on this machine, whose modules this machine's jlink is to link. A JDK may
 * come without the jmods that this needs, as Temurin does. They are then rebuilt from its runtime
 * image, which lists the native files of each module (JEP 493). Immutable.
 */
record ForeignJdk(Path home) {

  private static final byte[] JMOD_MAGIC = {'J', 'M', 1, 0};
  private static final String FILE_LISTS =
      "/modules/jdk.jlink/jdk/tools/jlink/internal/runtimelink";

  /** What jlink has added to the image, and would refuse to add twice. */
  private static final Pattern GENERATED =
      Pattern.compile(
          "jdk/internal/module/SystemModules\\$.*"
              + "|java/lang/invoke/BoundMethodHandle\\$Species_(?!L\\.class).*");

  /** The directory of its jmods, which is the new directory {@code jmods} if the JDK has none. */
  Path jmods(Path jmods) throws IOException {
    if (Files.exists(home.resolve("jmods/java.base.jmod"))) {
      return home.resolve("jmods");
    }
    Files.createDirectory(jmods);
    try (FileSystem image =
            FileSystems.newFileSystem(URI.create("jrt:/"), Map.of("java.home", home.toString()));
        Stream<Path> modules = Files.list(image.getPath("/modules"))) {
      if (!Files.exists(image.getPath(FILE_LISTS, "fs_java.base_files"))) {
        throw new IOException(home + " has no jmods; name a whole JDK with --jdk");
      }
      for (Path module : modules.toList()) {
        Path list = image.getPath(FILE_LISTS, "fs_" + module.getFileName() + "_files");
        write(
            module,
            Files.exists(list) ? Files.readAllLines(list) : List.of(),
            jmods.resolve(module.getFileName() + ".jmod"));
      }
    }
    return jmods;
  }

  /** Each line of {@code files} ends in a bar and a path whose top directory names its section. */
  private void write(Path module, List<String> files, Path jmod) throws IOException {
    try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(jmod));
        ZipOutputStream zip = new ZipOutputStream(file);
        Stream<Path> resources = Files.walk(module)) {
      file.write(JMOD_MAGIC);
      zip.setLevel(Deflater.NO_COMPRESSION);
      for (Path resource : resources.filter(Files::isRegularFile).distinct().toList()) {
        String name = module.relativize(resource).toString();
        if (!GENERATED.matcher(name).matches()) {
          byte[] content = Files.readAllBytes(resource);
          zip.putNextEntry(new ZipEntry("classes/" + name));
          zip.write(name.equals("module-info.class") ? withoutHashes(content) : content);
        }
      }
      for (String line : files) {
        String name = line.substring(line.lastIndexOf('|') + 1);
        if (!name.isEmpty() && Files.isRegularFile(home.resolve(name))) {
          zip.putNextEntry(new ZipEntry(name));
          Files.copy(home.resolve(name), zip);
        }
      }
    }
  }

  /** The hashes are those of the original jmods. An attribute with an unknown name is ignored. */
  private static byte[] withoutHashes(byte[] moduleInfo) {
    return new String(moduleInfo, ISO_8859_1)
        .replace("ModuleHashes", "FormerHashes")
        .getBytes(ISO_8859_1);
  }
}
