package io.natrium.verify.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.verify.docs.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

/** What the kernel may need and know of plugins, where byte code does not show it. */
class KernelBoundaryTest {

  private static final Pattern PLUGIN_SUBJECT = Pattern.compile("\"\\\\*\\$(JS|MQTT|NRG)");

  @Test
  void shouldNeedNoModuleOutsideKernelAndSpi() throws XPathExpressionException {
    Set<String> needed =
        inKernelPoms(
            "//*[name()='dependency'][*='io.natrium'][not(*='test')]/*[name()='artifactId']");
    assertTrue(needed.contains("natrium-system"), needed.toString());

    needed.removeAll(inKernelPoms("/*/*[name()='artifactId']"));
    assertEquals(Set.of(), needed);
  }

  @Test
  void shouldRouteWithTheSpiAlone() throws IOException {
    String pom = Files.readString(Repository.files("**/routing/pom.xml", "kernel").getFirst());
    assertEquals(
        List.of("natrium-routing", "natrium-spi"),
        Pattern.compile("<artifactId>(natrium-.*)<")
            .matcher(pom)
            .results()
            .map(it -> it.group(1))
            .toList());
  }

  @Test
  void shouldNameTheSubjectsOfPluginsInOneClass() throws IOException {
    List<String> naming = new ArrayList<>();
    for (Path source : Repository.files("**/src/main/**.java", "kernel")) {
      if (PLUGIN_SUBJECT.matcher(Files.readString(source)).find()) {
        naming.add(source.getFileName().toString());
      }
    }
    assertEquals(List.of("WellKnownSubjects.java"), naming);
  }

  private static Set<String> inKernelPoms(String xpath) throws XPathExpressionException {
    Set<String> texts = new TreeSet<>();
    for (Path pom : Repository.files("**/pom.xml", "kernel", "spi")) {
      XPathFactory.newInstance()
          .newXPath()
          .evaluateExpression(xpath, new InputSource(pom.toUri().toString()), XPathNodes.class)
          .forEach(node -> texts.add(node.getTextContent()));
    }
    return texts;
  }
}
