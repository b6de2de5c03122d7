package io.natrium.kernel.plugin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RecordMethodsTest {

  @Test
  void linksAllMethodsOfTheFillerOnThisJdk() {
    assertTrue(RecordMethods.forget());
  }
}
