package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.ClassFile;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Link check of a plugin against this server's SPI. The JVM links lazily, so it would report a
 * missing method only at its first call, and an override that no longer matches never. Thread: any.
 */
@NullMarked
final class SpiLinkage {

  private static final String SPI = "io/natrium/spi/";
  private static final Pattern IN_DESCRIPTOR = Pattern.compile("L(" + SPI + "[\\w/$]+)[;<]");

  private SpiLinkage() {}

  /** The missing types and members that these entry and extension classes lead to, sorted. */
  static Set<String> missing(List<JarFile> jars, Set<String> classes) throws IOException {
    Set<String> types = new HashSet<>();
    Set<ClassFile.Member> members = new HashSet<>();
    List<String> entries = classes.stream().map(name -> name.replace('.', '/')).toList();
    Set<String> seen = new HashSet<>(entries);
    for (Deque<String> next = new ArrayDeque<>(seen); !next.isEmpty(); ) {
      ClassFile file = ClassFile.read(jars, next.remove());
      Set<String> named = spiTypesOf(file);
      if (!file.handlesLinkageErrors()) {
        types.addAll(named);
        file.used().stream().filter(member -> member.owner().startsWith(SPI)).forEach(members::add);
      }
      // A library that knows nothing of the SPI may have thousands of classes.
      if (!named.isEmpty() || entries.stream().anyMatch(it -> ModuleUse.isOwn(file.name(), it))) {
        file.named().stream().filter(it -> !it.startsWith(SPI) && seen.add(it)).forEach(next::add);
      }
    }
    Set<String> missing = new TreeSet<>();
    for (String type : types) {
      if (find(type).isEmpty()) {
        missing.add(type.replace('/', '.'));
      }
    }
    for (ClassFile.Member member : members) {
      find(member.owner())
          .filter(owner -> !has(owner, member))
          .map(owner -> nameOf(owner, member))
          .ifPresent(missing::add);
    }
    return missing;
  }

  private static String nameOf(Class<?> owner, ClassFile.Member member) {
    String name =
        member.name().equals("<init>")
            ? "new " + owner.getName()
            : owner.getName() + '.' + member.name();
    return !member.descriptor().startsWith("(")
        ? name
        : MethodTypeDesc.ofDescriptor(member.descriptor()).parameterList().stream()
            .map(ClassDesc::displayName)
            .collect(Collectors.joining(", ", name + '(', ")"));
  }

  private static Set<String> spiTypesOf(ClassFile file) {
    Set<String> types = new HashSet<>();
    file.named().stream().filter(name -> name.startsWith(SPI)).forEach(types::add);
    for (String text : file.texts()) {
      for (Matcher type = IN_DESCRIPTOR.matcher(text); type.find(); ) {
        types.add(type.group(1));
      }
    }
    return types;
  }

  private static Optional<Class<?>> find(String name) {
    try {
      return Optional.of(
          Class.forName(name.replace('/', '.'), false, ServerPlugin.class.getClassLoader()));
    } catch (ClassNotFoundException missing) {
      return Optional.empty();
    }
  }

  private static boolean has(Class<?> owner, ClassFile.Member member) {
    if (!member.descriptor().startsWith("(")) {
      return Arrays.stream(owner.getFields()).anyMatch(it -> it.getName().equals(member.name()));
    }
    if (member.name().equals("<init>")) {
      return Arrays.stream(owner.getConstructors())
          .anyMatch(it -> matches(member, void.class, it.getParameterTypes()));
    }
    for (Method method : owner.getMethods()) {
      if (method.getName().equals(member.name())
          && matches(member, method.getReturnType(), method.getParameterTypes())) {
        return true;
      }
    }
    return owner.isInterface() && has(Object.class, member);
  }

  private static boolean matches(ClassFile.Member member, Class<?> result, Class<?>[] parameters) {
    return MethodType.methodType(result, parameters).descriptorString().equals(member.descriptor());
  }
}
