package io.natrium.verify.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.natrium.verify.architecture.fixture.jetstream.index.BlockingCalls;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Only apply and recovery may wait for an index on disk, through however many calls. */
@AnalyzeClasses(packages = "io.natrium", importOptions = ShippedCode.class)
class JetStreamReadRulesTest {

  /** Where the log and Raft put their records into effect. */
  private static final Set<String> APPLY_AND_RECOVERY =
      Set.of(
          "StreamTable.apply",
          "DeferredRemovals.step", // the log goes on with a record
          "StreamTable.moved",
          "StreamTable.damaged",
          "StreamTable.restore",
          "StreamTable.restored",
          "StreamTable.recovered",
          "StreamLosses.recovered",
          "StreamReplica.apply",
          "StreamReplica.install",
          "StreamReplica.installed",
          "StreamReplica.acceptLoss");

  @ArchTest static final ArchRule READERS_NEVER_BLOCK = blockOnlyWithin(APPLY_AND_RECOVERY);

  static ArchRule blockOnlyWithin(Set<String> entries) {
    return methods()
        .that()
        .haveName("pageInBlocking")
        .should(
            new ArchCondition<>("be reached only from apply and recovery") {
              @Override
              public void check(JavaMethod method, ConditionEvents events) {
                new Callers(entries, new HashSet<>(), events).follow(method, "");
              }
            });
  }

  private record Callers(Set<String> entries, Set<JavaCodeUnit> seen, ConditionEvents events) {

    void follow(JavaCodeUnit code, String calls) {
      String name = code.getOwner().getSimpleName() + "." + code.getName();
      if (entries.contains(name) || !seen.add(code)) {
        return;
      }
      // A call through a supertype cannot be followed, so it could come from anywhere.
      if (code.getAccessesToSelf().isEmpty() || overrides(code)) {
        events.add(SimpleConditionEvent.violated(code, code.getFullName() + calls));
      } else {
        code.getAccessesToSelf().forEach(call -> follow(call.getOrigin(), " > " + name + calls));
      }
    }

    private static boolean overrides(JavaCodeUnit code) {
      JavaClass owner = code.getOwner();
      return Stream.concat(
              owner.getAllRawSuperclasses().stream(), owner.getAllRawInterfaces().stream())
          .flatMap(type -> type.getMethods().stream())
          .anyMatch(method -> method.getName().equals(code.getName()));
    }
  }

  @Test
  void shouldCatchAReaderThatBlocksThroughAHelperAndSpareApply() {
    ArchRule rule = blockOnlyWithin(Set.of("Applier.apply"));
    new Bite().catches(rule, BlockingCalls.Reader.class);
    new Bite().spares(rule, BlockingCalls.Applier.class);
  }
}
