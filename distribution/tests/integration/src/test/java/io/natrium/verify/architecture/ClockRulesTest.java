package io.natrium.verify.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.natrium.verify.architecture.fixture.jetstream.index.ReadsClock;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** JetStream and MQTT say of each reading of a clock whether it is for a duration or a date. */
@AnalyzeClasses(packages = "io.natrium", importOptions = ShippedCode.class)
class ClockRulesTest {
  private static final Set<String> CLOCKS =
      Set.of("java.time.Clock", "java.time.InstantSource", "java.util.Date", "java.util.Calendar");

  @ArchTest static final ArchRule ONE_MODEL_OF_TIME = onlyTimePackagesReadClocks(Codebase.NATRIUM);

  static ArchRule onlyTimePackagesReadClocks(Codebase code) {
    return classes()
        .that(code.in("jetstream", "mqtt").and(not(code.in("jetstream.time", "mqtt.time"))))
        .should(
            new ArchCondition<>("use Monotonic for durations and WallClock for dates") {
              @Override
              public void check(JavaClass type, ConditionEvents events) {
                type.getAccessesFromSelf().stream()
                    .filter(ClockRulesTest::readsClock)
                    .forEach(
                        access ->
                            events.add(
                                SimpleConditionEvent.violated(type, access.getDescription())));
              }
            });
  }

  private static boolean readsClock(JavaAccess<?> access) {
    String owner = access.getTargetOwner().getName();
    String member = access.getTarget().getName();
    return CLOCKS.contains(owner)
        || member.equals("nanoTime")
        || member.equals("currentTimeMillis")
        || (owner.startsWith("java.time.") && member.equals("now"));
  }

  @Test
  void shouldCatchCallsAndReferences() {
    new Bite()
        .catches(
            onlyTimePackagesReadClocks(Codebase.FIXTURE),
            ReadsClock.Calling.class,
            ReadsClock.Referring.class);
  }
}
