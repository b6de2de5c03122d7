package io.natrium.verify.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewArrayTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Finds the configuration keys that the sources ask for. Owner: the thread of the test. */
final class KeyScanner extends TreeScanner<Void, Void> {

  /**
   * One key, as a method of a class reads it.
   *
   * @param names the key and its aliases
   * @param type empty where the reader takes several forms
   */
  record Key(String reader, String method, List<String> names, String type) {}

  /** The methods that read a value of one type. */
  private static final Map<String, String> TYPES =
      Map.of(
          "text|account|advertise|password", "text",
          "bool|flag", "boolean",
          "integer|smallInteger|count|limit|rateLimit|port", "integer",
          "decimal", "number",
          "size", "size",
          "duration|durationOrSeconds|time", "duration",
          "listen", "address",
          "texts|allowList|subjects|urls|connectionTypes", "texts",
          "list|blocks", "list",
          "fields|block|textMap", "block");

  /** The methods that name a key without reading it. */
  private static final String MENTIONS = "has|find.*|error|positionOf|refuse.*|foreignBlock|mode";

  private final List<Key> keys;
  private final String reader;
  private final Set<String> blocks = new HashSet<>(Set.of("fields", "block"));
  private final Map<String, List<String>> constants = new HashMap<>();
  private String method = "";

  private KeyScanner(String reader, List<Key> keys) {
    this.reader = reader;
    this.keys = keys;
  }

  /** The keys of the kernel and of all plugins. */
  static List<Key> scanSources() throws IOException {
    List<Path> readers = new ArrayList<>();
    for (Path file : Repository.files("**/src/main/**.java", "spi/src", "kernel", "plugins")) {
      if (Files.readString(file).contains("ConfigFields") || file.endsWith("TlsReader.java")) {
        readers.add(file);
      }
    }
    List<Key> keys = new ArrayList<>();
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, UTF_8)) {
      var sources = files.getJavaFileObjectsFromPaths(readers);
      JavacTask task =
          (JavacTask) javac.getTask(null, files, null, List.of("-proc:none"), null, sources);
      for (CompilationUnitTree unit : task.parse()) {
        String file = files.asPath(unit.getSourceFile()).getFileName().toString();
        new KeyScanner(file.replace(".java", ""), keys).scan(unit, null);
      }
    }
    return keys;
  }

  @Override
  public Void visitMethod(MethodTree tree, Void unused) {
    method = tree.getName().toString();
    return super.visitMethod(tree, null);
  }

  @Override
  public Void visitVariable(VariableTree tree, Void unused) {
    String name = tree.getName().toString();
    // Through "root" a reader looks at the keys of others.
    if (String.valueOf(tree.getType()).equals("ConfigFields")
        && !tree.toString().contains("root")) {
      blocks.add(name);
    }
    constants.put(name, names(tree.getInitializer()));
    return super.visitVariable(tree, null);
  }

  @Override
  public Void visitMethodInvocation(MethodInvocationTree tree, Void unused) {
    String select = tree.getMethodSelect().toString();
    int dot = select.lastIndexOf('.');
    String name = select.substring(dot + 1);
    String type = TYPES.keySet().stream().filter(name::matches).map(TYPES::get).collect(joining());
    boolean onBlock = dot < 0 ? !type.isEmpty() : blocks.contains(select.substring(0, dot));
    boolean withBlock = tree.getArguments().stream().map(Tree::toString).anyMatch(blocks::contains);
    boolean withRoot = tree.getArguments().stream().map(Tree::toString).anyMatch("root"::equals);
    if (name.equals("authorizationTimeout") && onBlock || select.equals("LinkAccess.timeout")) {
      keys.add(new Key(reader, method, List.of("timeout"), "duration"));
    } else if (!withRoot
        && (onBlock || withBlock || select.equals("key.equals"))
        && !name.matches(MENTIONS)) {
      Stream<? extends Tree> arguments = tree.getArguments().stream();
      // Two methods also take a word for their error messages.
      switch (name) {
        case "urls" -> add(arguments.limit(2).toList(), type);
        case "port" -> add(arguments.skip(3).toList(), type);
        default -> add(arguments.toList(), type);
      }
    }
    return super.visitMethodInvocation(tree, null);
  }

  @Override
  public Void visitSwitch(SwitchTree tree, Void unused) {
    if (tree.getExpression().toString().contains("key")) {
      tree.getCases().forEach(branch -> add(branch.getExpressions(), ""));
    }
    return super.visitSwitch(tree, null);
  }

  private void add(List<? extends Tree> arguments, String type) {
    List<String> names = names(arguments);
    if (!names.isEmpty()) {
      keys.add(new Key(reader, method, names, type));
    }
  }

  private List<String> names(List<? extends Tree> trees) {
    return trees.stream().flatMap(tree -> names(tree).stream()).toList();
  }

  private List<String> names(Tree tree) {
    if (tree instanceof LiteralTree literal && literal.getValue() instanceof String text) {
      return text.matches("[a-z][a-z0-9_]*") ? List.of(text) : List.of();
    }
    if (tree instanceof NewArrayTree array && array.getInitializers() != null) {
      return names(array.getInitializers());
    }
    return tree instanceof IdentifierTree
        ? constants.getOrDefault(tree.toString(), List.of())
        : List.of();
  }
}
