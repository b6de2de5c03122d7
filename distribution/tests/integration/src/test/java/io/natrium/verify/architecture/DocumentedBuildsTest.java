package io.natrium.verify.architecture;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.verify.docs.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/** Who follows the documents waits for what he asked for, not for benchmarks and tests. */
class DocumentedBuildsTest {

  private static final Path ROOT = Path.of("../../..");

  @Test
  void shouldBuildNothingButWhatIsAskedFor() throws IOException {
    List<String> commands = new ArrayList<>();
    try (Stream<Path> documents = Files.walk(ROOT.resolve("distribution/docs"))) {
      for (Path document :
          Stream.concat(Stream.of(ROOT.resolve("README.md")), documents)
              .filter(file -> file.toString().endsWith(".md"))
              .toList()) {
        Files.readAllLines(document).stream()
            .filter(line -> line.matches(".*\\bmvn .*\\b(package|install)\\b.*\\bdistribution/.*"))
            .forEach(commands::add);
      }
    }
    assertTrue(commands.size() > 3, commands.toString());
    assertEquals(
        List.of(),
        commands.stream()
            .filter(
                line -> !line.matches(".* \"?-Dmaven.test.skip\"? .*") || !line.contains(" -pl "))
            .toList());
  }

  /** With {@code -am} Maven builds whatever a module names, for its tests too. */
  @Test
  void shouldNeedNothingThatOnlyTestsStandOn() throws Exception {
    Map<String, Element> modules = new HashMap<>();
    for (Path pom : Repository.files("**/pom.xml", "")) {
      Element project =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(pom.toFile())
              .getDocumentElement();
      modules.put(child(project, "artifactId").getTextContent(), project);
    }
    Set<String> built = new TreeSet<>();
    Deque<String> open = new ArrayDeque<>(List.of("natrium-distribution-full"));
    while (!open.isEmpty()) {
      Element project = modules.get(open.pop());
      Element dependencies = project == null ? null : child(project, "dependencies");
      if (dependencies == null || !built.add(child(project, "artifactId").getTextContent())) {
        continue;
      }
      NodeList each = dependencies.getElementsByTagName("dependency");
      for (int i = 0; i < each.getLength(); i++) {
        open.push(child((Element) each.item(i), "artifactId").getTextContent());
      }
    }
    assertTrue(built.contains("natrium-kernel"), built.toString());
    assertEquals(
        Set.of(),
        built.stream()
            .filter(name -> name.matches(".*-(junit|testkit|embedded|verify|bench)"))
            .collect(toSet()));
  }

  private static Element child(Element parent, String name) {
    for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node.getNodeName().equals(name)) {
        return (Element) node;
      }
    }
    return null;
  }
}
