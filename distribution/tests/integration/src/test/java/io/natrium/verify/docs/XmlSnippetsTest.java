package io.natrium.verify.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** The XML of the documentation is part of a file that this build runs, with the same versions. */
@Tag("slow")
class XmlSnippetsTest {
  private static final Pattern PROPERTY = Pattern.compile("\\$\\{(.+?)}");

  @Test
  void shouldShowOnlyWhatTheBuildRuns() throws Exception {
    List<Element> built = new ArrayList<>();
    for (Path file :
        Repository.files("**/{pom,assembly/*}.xml", "pom.xml", "distribution/authoring/examples")) {
      built.add(parse(Files.readString(file)));
    }
    for (Snippet snippet : Snippet.fenced("xml")) {
      for (Element shown : children(parse("<snippet>" + snippet.text() + "</snippet>"))) {
        assertTrue(
            built.stream()
                .flatMap(file -> elements(file.getElementsByTagName(shown.getTagName())).stream())
                .anyMatch(whole -> isExcerpt(shown, whole)),
            snippet.place() + ": no example has this <" + shown.getTagName() + ">");
      }
    }
  }

  private static boolean isExcerpt(Element part, Element whole) {
    if (!part.getTagName().equals(whole.getTagName())) {
      return false;
    }
    if (children(part).isEmpty()) {
      return part.getTextContent().equals(whole.getTextContent())
          || part.getTextContent().equals(resolved(whole));
    }
    return children(part).stream()
        .allMatch(child -> children(whole).stream().anyMatch(other -> isExcerpt(child, other)));
  }

  /** The value of the property that an element names, or null. */
  private static String resolved(Element element) {
    var property = PROPERTY.matcher(element.getTextContent());
    var definition =
        property.matches()
            ? element.getOwnerDocument().getElementsByTagName(property.group(1)).item(0)
            : null;
    return definition == null ? null : definition.getTextContent();
  }

  private static List<Element> children(Element parent) {
    return elements(parent.getChildNodes());
  }

  private static List<Element> elements(NodeList nodes) {
    return IntStream.range(0, nodes.getLength())
        .mapToObj(nodes::item)
        .filter(Element.class::isInstance)
        .map(Element.class::cast)
        .toList();
  }

  private static Element parse(String xml) throws Exception {
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(new InputSource(new StringReader(xml)))
        .getDocumentElement();
  }
}
