package io.natrium.verify.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.natrium.verify.architecture.fixture.jetstream.index.KnowsShard;
import io.natrium.verify.architecture.fixture.jetstream.shard.KnowsIndex;
import io.natrium.verify.architecture.fixture.jetstream.unlisted.InNoLayer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The packages of JetStream and its libraries depend on lower layers only, so none is in a cycle.
 */
@AnalyzeClasses(packages = "io.natrium", importOptions = ShippedCode.class)
class JetStreamLayerRulesTest {

  /** Lowest first. Packages of one layer do not know each other. */
  private static final List<List<String>> LAYERS =
      List.of(
          List.of("shared.log.encryption"),
          List.of("shared.log.chunk"),
          List.of("shared.log"),
          List.of("shared.log.format", "shared.log.journal", "shared.log.task"),
          List.of("shared.log.files", "shared.log.memory"),
          List.of("shared.log.wal", "shared.log.read", "shared.log.seal"),
          List.of("shared.log.engine"),
          List.of("shared.log.tool"),
          List.of("shared.raft", "jetstream.time"),
          List.of("jetstream.config", "jetstream.advisory", "jetstream.schedule", "jetstream.work"),
          List.of("jetstream.declared"),
          List.of("jetstream.options", "jetstream.peer", "jetstream.cold"),
          List.of("jetstream.index"),
          List.of("jetstream.messages"),
          List.of("jetstream.ingest"),
          List.of("jetstream.objects"),
          List.of("jetstream.stream"),
          List.of("jetstream.shard"),
          List.of(
              "jetstream.consumer",
              "jetstream.source",
              "jetstream.direct",
              "jetstream.replica",
              "jetstream.archive"),
          List.of("jetstream.host", "jetstream.meta", "jetstream.blocks"),
          List.of("jetstream.placement", "jetstream.backup", "jetstream.migration"),
          List.of("jetstream.cluster"),
          List.of("jetstream.api"),
          List.of("jetstream"));

  @ArchTest static final ArchRule DOWNWARDS = dependDownwards(Codebase.NATRIUM);

  static ArchRule dependDownwards(Codebase code) {
    return classes()
        .that(code.in("jetstream", "shared.log", "shared.raft"))
        .should(knowOnlyLowerLayers(code));
  }

  private static ArchCondition<JavaClass> knowOnlyLowerLayers(Codebase code) {
    return new ArchCondition<>("be in a layer and depend on lower layers only") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        String from = part(code, type).orElseThrow();
        if (layer(from) < 0) {
          events.add(SimpleConditionEvent.violated(type, type.getName() + " is in no layer"));
        }
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          part(code, dependency.getTargetClass().getBaseComponentType())
              .filter(to -> !to.equals(from) && layer(to) >= layer(from))
              .ifPresent(
                  to ->
                      events.add(SimpleConditionEvent.violated(type, dependency.getDescription())));
        }
      }
    };
  }

  /**
   * The first two segments of a class's package below the root, three in the log; empty outside of
   * JetStream.
   */
  private static Optional<String> part(Codebase code, JavaClass type) {
    if (!code.pluginOf(type).equals("jetstream")) {
      return Optional.empty();
    }
    List<String> segments =
        List.of(type.getPackageName().substring(code.root().length() + 1).split("\\."));
    int depth = code.in("shared.log").test(type) ? 3 : 2;
    return Optional.of(String.join(".", segments.subList(0, Math.min(depth, segments.size()))));
  }

  private static int layer(String part) {
    return IntStream.range(0, LAYERS.size())
        .filter(layer -> LAYERS.get(layer).contains(part))
        .findFirst()
        .orElse(-1);
  }

  @Test
  void shouldCatchAnUpwardReferenceAndAPackageInNoLayer() {
    new Bite().catches(dependDownwards(Codebase.FIXTURE), KnowsShard.class, InNoLayer.class);
  }

  @Test
  void shouldAllowADownwardReference() {
    new Bite().spares(dependDownwards(Codebase.FIXTURE), KnowsIndex.class);
  }
}
