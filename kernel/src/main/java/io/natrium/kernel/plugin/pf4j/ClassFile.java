package io.natrium.kernel.plugin.pf4j;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;

/**
 * The head of a class file (JVMS 4.1), read without loading the class. Names have slashes.
 *
 * @param texts all texts of its constant pool
 * @param named the classes that it names
 * @param supertypes its superclass and interfaces
 */
record ClassFile(Collection<String> texts, List<String> named, int flags, List<String> supertypes) {

  /** What is missing, or is no class file, is left to the class loader. */
  private static final ClassFile NONE = new ClassFile(List.of(), List.of(), 0, List.of());

  private static final int MAGIC = 0xCAFEBABE;
  private static final int ACC_ANNOTATION = 0x2000;
  private static final int MAX_BYTES = 4 << 20;

  boolean isAnnotation() {
    return (flags & ACC_ANNOTATION) != 0;
  }

  static boolean isIn(List<JarFile> jars, String name) {
    return jars.stream().anyMatch(jar -> jar.getEntry(name + ".class") != null);
  }

  /** Reads a class from the first jar that has it. */
  static ClassFile read(List<JarFile> jars, String name) throws IOException {
    for (JarFile jar : jars) {
      ZipEntry entry = jar.getEntry(name + ".class");
      if (entry != null) {
        try (InputStream in = jar.getInputStream(entry)) {
          return parse(new DataInputStream(new ByteArrayInputStream(in.readNBytes(MAX_BYTES))));
        } catch (EOFException | UTFDataFormatException malformed) {
          return NONE;
        }
      }
    }
    return NONE;
  }

  private static ClassFile parse(DataInputStream in) throws IOException {
    if (in.readInt() != MAGIC) {
      return NONE;
    }
    in.skipNBytes(4); // the version
    int count = in.readUnsignedShort();
    Map<Integer, String> texts = new HashMap<>();
    Map<Integer, Integer> classes = new HashMap<>();
    for (int at = 1; at < count; at++) {
      switch (in.readUnsignedByte()) {
        case 1 -> texts.put(at, in.readUTF());
        case 7 -> classes.put(at, in.readUnsignedShort());
        case 8, 16, 19, 20 -> in.skipNBytes(2);
        case 15 -> in.skipNBytes(3);
        case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
        case 5, 6 -> {
          in.skipNBytes(8);
          at++; // a long or a double takes two places
        }
        default -> {
          return NONE;
        }
      }
    }
    int flags = in.readUnsignedShort();
    in.skipNBytes(2); // the class itself
    List<String> supertypes = new ArrayList<>();
    supertypes.add(texts.getOrDefault(classes.get(in.readUnsignedShort()), ""));
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      supertypes.add(texts.getOrDefault(classes.get(in.readUnsignedShort()), ""));
    }
    List<String> named = classes.values().stream().map(at -> texts.getOrDefault(at, "")).toList();
    return new ClassFile(texts.values(), named, flags, supertypes);
  }
}
