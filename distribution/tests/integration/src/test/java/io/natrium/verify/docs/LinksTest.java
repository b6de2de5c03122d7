package io.natrium.verify.docs;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The links of the manual resolve in an unpacked archive, where the source tree is absent. */
class LinksTest {
  private static final String MANUAL = "distribution/docs";
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern LINK = Pattern.compile("]\\((?!https?://)([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Pattern HTML_ANCHOR = Pattern.compile("<a id=\"([^\"]+)\"");

  @Test
  void shouldHaveNoDeadLinkInTheManual() throws IOException {
    List<Path> pages = Repository.files("**.md", MANUAL);

    assertFalse(pages.isEmpty());
    assertEquals(List.of(), deadLinks(pages, Repository.ROOT.resolve(MANUAL)));
  }

  /** A subset of the pages would leave links to the others dead. */
  @ParameterizedTest
  @ValueSource(strings = {"full", "edge"})
  void shouldPackTheWholeManual(String build) throws IOException {
    Path assembly = Path.of("../..", build, "src/main/assembly/content.xml");
    String unfiltered =
        "<fileSet><directory>../docs</directory><outputDirectory>docs</outputDirectory>"
            + "<fileMode>0644</fileMode><directoryMode>0755</directoryMode></fileSet>";

    assertTrue(Files.readString(assembly).replaceAll("\\s", "").contains(unfiltered));
  }

  @Test
  void shouldHaveNoDeadLinkInAReadme() throws IOException {
    assertEquals(List.of(), deadLinks(Repository.files("**/README.md", ""), Repository.ROOT));
  }

  @Test
  void shouldListEveryPageInTheIndex() throws IOException {
    Path manual = Repository.ROOT.resolve(MANUAL);
    List<String> listed = matches(LINK, manual.resolve("README.md")).toList();

    assertEquals(
        List.of(manual.resolve("README.md")),
        Repository.files("**.md", MANUAL).stream()
            .filter(page -> listed.stream().map(manual::resolve).noneMatch(page::equals))
            .toList());
  }

  @Test
  void shouldReportMissingFilesMissingAnchorsAndLinksOutOfTheArchive(@TempDir Path tree)
      throws IOException {
    Path docs = Files.createDirectory(tree.resolve("docs"));
    Files.writeString(tree.resolve("outside.md"), "# Outside");
    Path page =
        Files.writeString(
            docs.resolve("a.md"),
            """
            # The `$SYS` account
            [good](#the-sys-account) [good](a.md) [good](https://nats.io)
            [bad](b.md) [bad](a.md#comment) [bad](../outside.md)
            ```sh
            # comment
            ```
            """);

    assertEquals(
        List.of(page + ": b.md", page + ": a.md#comment", page + ": ../outside.md"),
        deadLinks(List.of(page), docs));
  }

  private static List<String> deadLinks(List<Path> pages, Path root) throws IOException {
    Path within = root.toAbsolutePath().normalize();
    List<String> dead = new ArrayList<>();
    for (Path page : pages) {
      for (String link : matches(LINK, page).toList()) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        if (!target.toAbsolutePath().normalize().startsWith(within)
            || !Files.isRegularFile(target)
            || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
          dead.add(page + ": " + link);
        }
      }
    }
    return dead;
  }

  private static Set<String> anchors(Path page) throws IOException {
    Stream<String> headings =
        matches(HEADING, page)
            .map(title -> title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", ""))
            .map(title -> title.replace(' ', '-'));
    return Stream.concat(headings, matches(HTML_ANCHOR, page)).collect(toSet());
  }

  private static Stream<String> matches(Pattern pattern, Path page) throws IOException {
    String prose = CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    return pattern.matcher(prose).results().map(match -> match.group(1));
  }
}
