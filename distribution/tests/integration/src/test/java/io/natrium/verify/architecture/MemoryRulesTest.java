package io.natrium.verify.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.natrium.spi.memory.MemoryBudget;

/** Limits on the heap come from the server's memory budget. */
@AnalyzeClasses(packages = "io.natrium", importOptions = ShippedCode.class)
class MemoryRulesTest {
  @ArchTest
  static final ArchRule ONE_BUDGET =
      noClasses()
          .that()
          .doNotBelongToAnyOf(MemoryBudget.class)
          .should()
          .callMethod(Runtime.class, "maxMemory")
          .because("an embedded server may have only a part of the heap");
}
