package io.natrium.kernel.plugin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.plugin.PluginState;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Manifests and sources that were written for a former release. */
class FormerPluginsTest {

  @TempDir Path directory;

  private final HostKit kit = new HostKit();

  @AfterEach
  void close() {
    kit.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {">=0.1.0 & <0.2.0", ">=1.0.0 & <1.1.0", "1.0.0", ">1.0.0 & <2.0.0"})
  void shouldLoadAJarForAnyReleasedSpi(String range) throws IOException {
    assertStarts(SourceJar.of("former", "").manifest("Plugin-Requires", range));
  }

  @Test
  void shouldSatisfyADependencyOnTheFormerVersionOfItsOwnPluginsOnly() throws IOException {
    SourceJar.of("tcp", "").manifest("Plugin-Version", "0.4.0").write(directory, "tcp.jar");
    SourceJar.of("other", "").manifest("Plugin-Version", "0.4.0").write(directory, "other.jar");
    SourceJar.of("a", "")
        .manifest("Plugin-Dependencies", "tcp@>=0.1.0 & <0.2.0")
        .write(directory, "a.jar");
    SourceJar.of("b", "")
        .manifest("Plugin-Dependencies", "other@>=0.1.0 & <0.2.0")
        .write(directory, "b.jar");
    kit.jars(directory).discover();
    assertEquals(PluginState.DISCOVERED, kit.state("a"));
    assertEquals(PluginState.FAILED, kit.state("b"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "import io.natrium.spi.monitor.JsonOut;",
        "import io.natrium.spi.json.*; import io.natrium.spi.json.JsonOut;"
      })
  void shouldCompileSourceWithEitherJsonOut(String imports) throws IOException {
    assertAnswers(endpoint(imports));
  }

  @Test
  void shouldRunSourceWithBothWildcardsThatIsCompiledAgainstItsRelease() throws IOException {
    assertAnswers(
        endpoint("import io.natrium.spi.json.*;")
            .against("../spi/src/baseline/natrium-spi-0.2.0.jar"));
  }

  private static SourceJar endpoint(String imports) {
    return SourceJar.of("former")
        .source(
            "test.former.Entry",
            """
            package test.former;
            import io.natrium.spi.monitor.*;
            import io.natrium.spi.plugin.*;
            %s
            public class Entry implements ServerPlugin, MonitorEndpoint {
              public void start(PluginContext context) { context.monitoring().register(this); }
              public String name() { return "SEATZ"; }
              public void answer(MonitorRequest request, JsonOut out) { out.beginArray().value(3).endArray(); }
            }
            """
                .formatted(imports));
  }

  private void assertStarts(SourceJar jar) throws IOException {
    jar.write(directory, "former.jar");
    kit.jars(directory).start();
    assertEquals(PluginState.ACTIVE, kit.state("former"));
  }

  private void assertAnswers(SourceJar jar) throws IOException {
    assertStarts(jar);
    JsonOut out = new JsonOut();
    kit.kernel.monitoring.byName("SEATZ").orElseThrow().answer(MonitorRequest.EMPTY, out);
    assertEquals("[3]", out.text());
  }
}
