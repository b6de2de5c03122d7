package io.natrium.kernel.plugin.source;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.reflect.AccessFlag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;

/**
 * A class file (JVMS 4.1), read without loading the class. Names have slashes.
 *
 * @param texts all texts of its constant pool
 * @param named the classes that it names
 * @param used the methods, constructors and fields that it uses
 * @param strings its string literals
 * @param supertypes its superclass and interfaces
 * @param methods by name and descriptor, each with its result if it only returns an int or a
 *     boolean constant
 */
public record ClassFile(
    String name,
    Collection<String> texts,
    List<String> named,
    List<Member> used,
    List<String> strings,
    int flags,
    List<String> supertypes,
    Map<String, OptionalInt> methods) {

  /** What is missing, or is no class file, is left to the class loader. */
  private static final ClassFile NONE =
      new ClassFile("", List.of(), List.of(), List.of(), List.of(), 0, List.of(), Map.of());

  private static final Set<String> LINKAGE_ERRORS =
      Set.of(
          "java/lang/LinkageError",
          "java/lang/NoClassDefFoundError",
          "java/lang/NoSuchMethodError");
  private static final int MAX_BYTES = 4 << 20;
  private static final int MAJOR_VERSION_OFFSET = 6;

  /** A reference to a method, a constructor or a field. */
  public record Member(String owner, String name, String descriptor) {}

  public boolean isAnnotation() {
    return (flags & AccessFlag.ANNOTATION.mask()) != 0;
  }

  /** The classes whose members it uses. */
  public List<String> called() {
    return used.stream().map(Member::owner).toList();
  }

  /** Whether it calls {@code load} or {@code loadLibrary} of the JDK. */
  public boolean loadsNativeLibrary() {
    return used.stream()
        .filter(member -> member.owner().matches("java/lang/(System|Runtime)"))
        .anyMatch(member -> member.name().matches("load|loadLibrary"));
  }

  /** Whether it catches the errors of missing classes or members. */
  public boolean handlesLinkageErrors() {
    return named.stream().anyMatch(LINKAGE_ERRORS::contains);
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

  /** Reads the beginning of a stream as a class file. */
  public static ClassFile read(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(MAX_BYTES);
    try {
      // An authenticator for a later Java cannot run, and must still keep the server closed.
      ByteBuffer.wrap(bytes)
          .putShort(
              MAJOR_VERSION_OFFSET, (short) java.lang.classfile.ClassFile.latestMajorVersion());
      return of(java.lang.classfile.ClassFile.of().parse(bytes));
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      return NONE;
    }
  }

  private static ClassFile of(ClassModel model) {
    Set<String> texts = new HashSet<>();
    List<String> named = new ArrayList<>();
    List<Member> used = new ArrayList<>();
    List<String> strings = new ArrayList<>();
    for (PoolEntry entry : model.constantPool()) {
      switch (entry) {
        case Utf8Entry text -> texts.add(text.stringValue());
        case ClassEntry type -> named.add(type.asInternalName());
        case StringEntry literal -> strings.add(literal.stringValue());
        case MemberRefEntry member ->
            used.add(
                new Member(
                    member.owner().asInternalName(),
                    member.name().stringValue(),
                    member.type().stringValue()));
        default -> {}
      }
    }
    List<String> supertypes = new ArrayList<>();
    supertypes.add(model.superclass().map(ClassEntry::asInternalName).orElse(""));
    model.interfaces().forEach(type -> supertypes.add(type.asInternalName()));
    Map<String, OptionalInt> methods = new HashMap<>();
    for (MethodModel method : model.methods()) {
      String key = method.methodName().stringValue() + method.methodType().stringValue();
      methods.put(
          key,
          key.endsWith("()I") || key.endsWith("()Z") ? constantOf(method) : OptionalInt.empty());
    }
    String name = model.thisClass().asInternalName();
    return new ClassFile(
        name, texts, named, used, strings, model.flags().flagsMask(), supertypes, methods);
  }

  private static OptionalInt constantOf(MethodModel method) {
    List<CodeElement> code =
        method.code().stream()
            .flatMap(CodeModel::elementStream)
            .filter(Instruction.class::isInstance)
            .toList();
    return code.size() == 2
            && code.getFirst() instanceof ConstantInstruction constant
            && constant.constantValue() instanceof Integer value
        ? OptionalInt.of(value)
        : OptionalInt.empty();
  }
}
