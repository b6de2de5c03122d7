package io.natrium.launcher.bundle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BundleOptionsTest {

  @Test
  void joinsRepeatedLists() {
    BundleOptions options =
        BundleOptions.parse(List.of("--plugins=a, b", "--output", "x=y", "--plugins", "c d.jar"));

    assertEquals(List.of("a", "b", "c d.jar"), options.plugins());
    assertEquals(Path.of("x=y"), options.output());
    assertEquals(BundleOptions.Format.DIRECTORY, options.format());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --plugins tcp           | --output is missing
          --output x --plugins=   | --plugins needs a value
          --for --output x        | --for needs a value
          --output x --output y   | --output is given twice
          --output x --format zip | --format is directory, tar or file
          --output y.tar.gz       | --output names an archive; add --format tar
          --output x tcp          | unknown option tcp
          """)
  void saysWhatIsWrong(String line, String message) {
    List<String> words = List.of(line.split(" "));
    assertEquals(
        message,
        assertThrows(IllegalArgumentException.class, () -> BundleOptions.parse(words))
            .getMessage());
  }
}
