package io.natrium.kernel.plugin.source;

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
import java.util.OptionalInt;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;

/**
 * A class file (JVMS 4.1), read without loading the class. Names have slashes.
 *
 * @param texts all texts of its constant pool
 * @param named the classes that it names
 * @param called the classes whose methods, constructors or fields it uses
 * @param strings its string literals
 * @param supertypes its superclass and interfaces
 * @param methods by name and descriptor, each with its result if it only returns an int or a
 *     boolean constant
 */
public record ClassFile(
    String name,
    Collection<String> texts,
    List<String> named,
    List<String> called,
    List<String> strings,
    int flags,
    List<String> supertypes,
    Map<String, OptionalInt> methods) {

  /** What is missing, or is no class file, is left to the class loader. */
  private static final ClassFile NONE =
      new ClassFile("", List.of(), List.of(), List.of(), List.of(), 0, List.of(), Map.of());

  private static final int MAGIC = 0xCAFEBABE;
  private static final int ACC_ANNOTATION = 0x2000;
  private static final int MAX_BYTES = 4 << 20;

  private static final int ICONST_0 = 0x03;
  private static final int BIPUSH = 0x10;
  private static final int SIPUSH = 0x11;
  private static final int IRETURN = 0xAC;

  public boolean isAnnotation() {
    return (flags & ACC_ANNOTATION) != 0;
  }

  /** Whether it seems to call {@code load} or {@code loadLibrary} of the JDK. */
  public boolean loadsNativeLibrary() {
    return (called.contains("java/lang/System") || called.contains("java/lang/Runtime"))
        && (texts.contains("load") || texts.contains("loadLibrary"))
        && texts.contains("(Ljava/lang/String;)V");
  }

  /** Whether one of the jars has a class. */
  public static boolean isIn(List<JarFile> jars, String name) {
    return jars.stream().anyMatch(jar -> jar.getEntry(name + ".class") != null);
  }

  /** Reads a class from the first jar that has it. */
  public static ClassFile read(List<JarFile> jars, String name) throws IOException {
    for (JarFile jar : jars) {
      ZipEntry entry = jar.getEntry(name + ".class");
      if (entry != null) {
        try (InputStream in = jar.getInputStream(entry)) {
          return read(in);
        }
      }
    }
    return NONE;
  }

  static ClassFile read(InputStream in) throws IOException {
    try {
      return parse(data(in.readNBytes(MAX_BYTES)));
    } catch (EOFException | UTFDataFormatException malformed) {
      return NONE;
    }
  }

  private static DataInputStream data(byte[] bytes) {
    return new DataInputStream(new ByteArrayInputStream(bytes));
  }

  private static ClassFile parse(DataInputStream in) throws IOException {
    if (in.readInt() != MAGIC) {
      return NONE;
    }
    in.skipNBytes(4); // the version
    int count = in.readUnsignedShort();
    Map<Integer, String> texts = new HashMap<>();
    Map<Integer, Integer> classes = new HashMap<>();
    List<Integer> strings = new ArrayList<>();
    List<Integer> owners = new ArrayList<>();
    for (int at = 1; at < count; at++) {
      switch (in.readUnsignedByte()) {
        case 1 -> texts.put(at, in.readUTF());
        case 7 -> classes.put(at, in.readUnsignedShort());
        case 8 -> strings.add(in.readUnsignedShort());
        case 9, 10, 11 -> owners.add(in.readInt() >>> 16); // a member's class, then its name
        case 16, 19, 20 -> in.skipNBytes(2);
        case 15 -> in.skipNBytes(3);
        case 3, 4, 12, 17, 18 -> in.skipNBytes(4);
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
    String name = texts.getOrDefault(classes.get(in.readUnsignedShort()), "");
    List<String> supertypes = new ArrayList<>();
    supertypes.add(texts.getOrDefault(classes.get(in.readUnsignedShort()), ""));
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      supertypes.add(texts.getOrDefault(classes.get(in.readUnsignedShort()), ""));
    }
    members(in, texts); // the fields
    owners.replaceAll(classes::get);
    return new ClassFile(
        name,
        texts.values(),
        resolve(classes.values(), texts),
        resolve(owners, texts),
        resolve(strings, texts),
        flags,
        supertypes,
        members(in, texts));
  }

  private static List<String> resolve(Collection<Integer> indexes, Map<Integer, String> texts) {
    return indexes.stream().map(at -> texts.getOrDefault(at, "")).toList();
  }

  private static Map<String, OptionalInt> members(DataInputStream in, Map<Integer, String> texts)
      throws IOException {
    Map<String, OptionalInt> members = new HashMap<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      in.skipNBytes(2); // the flags
      String member = texts.get(in.readUnsignedShort()) + texts.get(in.readUnsignedShort());
      members.put(member, OptionalInt.empty());
      for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
        boolean isCode = "Code".equals(texts.get(in.readUnsignedShort()));
        int length = Math.max(0, in.readInt());
        if (isCode && (member.endsWith("()I") || member.endsWith("()Z"))) {
          members.put(member, constant(data(in.readNBytes(length))));
        } else {
          in.skipNBytes(length);
        }
      }
    }
    return members;
  }

  private static OptionalInt constant(DataInputStream code) throws IOException {
    code.skipNBytes(8); // the sizes of the stack, the locals and the code
    int opcode = code.readUnsignedByte();
    boolean isIconst = opcode >= ICONST_0 - 1 && opcode <= ICONST_0 + 5;
    if (!isIconst && opcode != BIPUSH && opcode != SIPUSH) {
      return OptionalInt.empty();
    }
    int value =
        isIconst ? opcode - ICONST_0 : opcode == BIPUSH ? code.readByte() : code.readShort();
    return code.readUnsignedByte() == IRETURN ? OptionalInt.of(value) : OptionalInt.empty();
  }
}
