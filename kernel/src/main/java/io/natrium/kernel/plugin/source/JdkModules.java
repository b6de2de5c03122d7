package io.natrium.kernel.plugin.source;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The modules of the JDK that a linked runtime may lack. A runtime knows nothing of the modules
 * that were left out, so their packages are listed here. Thread: any.
 */
@NullMarked
public final class JdkModules {

  /** Each module with the roots of its packages. The longest root wins. */
  private static final String ROOTS =
      """
      java.compiler javax.annotation.processing javax.lang.model javax.tools
      java.datatransfer java.awt.datatransfer
      java.desktop java.applet java.awt java.beans javax.accessibility javax.imageio javax.print
      java.desktop javax.sound javax.swing
      java.instrument java.lang.instrument
      java.logging java.util.logging
      java.management java.lang.management javax.management
      java.management.rmi javax.management.remote.rmi
      java.naming javax.naming
      java.net.http java.net.http
      java.prefs java.util.prefs
      java.rmi java.rmi javax.rmi.ssl
      java.scripting javax.script
      java.security.jgss javax.security.auth.kerberos org.ietf.jgss
      java.security.sasl javax.security.sasl
      java.smartcardio javax.smartcardio
      java.sql java.sql javax.sql
      java.sql.rowset javax.sql.rowset
      java.transaction.xa javax.transaction.xa
      java.xml javax.xml org.w3c.dom org.xml.sax
      java.xml.crypto javax.xml.crypto
      jdk.attach com.sun.tools.attach
      jdk.compiler com.sun.source com.sun.tools.javac
      jdk.dynalink jdk.dynalink
      jdk.httpserver com.sun.net.httpserver
      jdk.jfr jdk.jfr
      jdk.jshell jdk.jshell
      jdk.management com.sun.management
      jdk.management.jfr jdk.management.jfr
      jdk.net jdk.net
      jdk.sctp com.sun.nio.sctp
      jdk.security.auth com.sun.security.auth
      jdk.security.jgss com.sun.security.jgss
      jdk.xml.dom org.w3c.dom.css org.w3c.dom.html org.w3c.dom.stylesheets org.w3c.dom.xpath
      """;

  private static final Map<String, String> MODULES = byRoot();

  private JdkModules() {}

  private static Map<String, String> byRoot() {
    Map<String, String> modules = new HashMap<>();
    for (String line : ROOTS.split("\n")) {
      String[] words = line.split(" ");
      for (int at = 1; at < words.length; at++) {
        modules.put(words[at], words[0]);
      }
    }
    return Map.copyOf(modules);
  }

  /** The module of a class, named with dots or slashes; empty for java.base and for libraries. */
  public static Optional<String> of(String className) {
    String name = className.replace('/', '.');
    for (int end = name.lastIndexOf('.'); end > 0; end = name.lastIndexOf('.', end - 1)) {
      String module = MODULES.get(name.substring(0, end));
      if (module != null) {
        return Optional.of(module);
      }
    }
    return Optional.empty();
  }

  /** Whether this runtime lacks a module. */
  public static boolean isMissing(String module) {
    return ModuleLayer.boot().findModule(module).isEmpty();
  }

  /** Tells the operator that a plugin needs missing modules. */
  public static String advice(List<String> missing) {
    return ("it needs the Java module%s %s, which this runtime lacks; set NATRIUM_JAVA to a JDK,"
            + " or make a build with natrium bundle --jdk JDK --modules %s")
        .formatted(
            missing.size() > 1 ? "s" : "", String.join(", ", missing), String.join(",", missing));
  }

  /** The advice if a missing module is what caused a failure. */
  public static Optional<String> explain(Throwable failure) {
    return failure instanceof NoClassDefFoundError || failure instanceof ClassNotFoundException
        ? of(String.valueOf(failure.getMessage()))
            .filter(JdkModules::isMissing)
            .map(module -> advice(List.of(module)))
        : Optional.empty();
  }
}
