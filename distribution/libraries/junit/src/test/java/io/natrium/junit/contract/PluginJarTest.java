package io.natrium.junit.contract;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.jar.Attributes;
import java.util.jar.JarInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PluginJarTest {

  @Test
  void holdsTheManifestAndTheFirstFileOfEachName() throws IOException {
    byte[] bytes =
        PluginJar.of("stamp", "test.Entry")
            .manifest("Plugin-Version", null)
            .file("data", new byte[] {1})
            .file("data", new byte[] {2})
            .bytes();

    try (JarInputStream jar = new JarInputStream(new ByteArrayInputStream(bytes))) {
      Attributes manifest = jar.getManifest().getMainAttributes();
      assertEquals("stamp", manifest.getValue("Plugin-Id"));
      assertEquals("test.Entry", manifest.getValue("Plugin-Class"));
      assertNull(manifest.getValue("Plugin-Version"));
      assertEquals("data", jar.getNextJarEntry().getName());
      assertArrayEquals(new byte[] {1}, jar.readAllBytes());
      assertNull(jar.getNextJarEntry());
    }
  }
}
