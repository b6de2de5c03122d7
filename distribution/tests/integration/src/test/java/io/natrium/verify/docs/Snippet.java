package io.natrium.verify.docs;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A block of code in the documentation, with its page and line. */
record Snippet(String place, String text) {

  static List<Snippet> fenced(String language) throws IOException {
    return matching("(?ms)^ *```" + language + "\n(.*?)^ *```");
  }

  /** The first group of each match in all pages. */
  static List<Snippet> matching(String regex) throws IOException {
    List<Snippet> snippets = new ArrayList<>();
    for (Path page : Repository.files("**.md", "README.md", "distribution/docs")) {
      String text = Files.readString(page);
      for (MatchResult match : Pattern.compile(regex).matcher(text).results().toList()) {
        long line = text.substring(0, match.start(1)).lines().count();
        snippets.add(new Snippet(page.getFileName() + ":" + line, match.group(1)));
      }
    }
    assertFalse(snippets.isEmpty(), regex);
    return snippets;
  }
}
