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
import io.natrium.verify.architecture.fixture.jetstream.consumer.state.KnowsDelivery;
import io.natrium.verify.architecture.fixture.jetstream.index.KnowsShard;
import io.natrium.verify.architecture.fixture.jetstream.shard.KnowsIndex;
import io.natrium.verify.architecture.fixture.jetstream.unlisted.InNoLayer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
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
          List.of("shared.log.loss"),
          List.of("shared.log"),
          List.of("shared.log.format", "shared.log.journal", "shared.log.task"),
          List.of("shared.log.files", "shared.log.memory"),
          List.of("shared.log.wal", "shared.log.read", "shared.log.seal"),
          List.of("shared.log.engine"),
          List.of("shared.log.tool"),
          List.of("shared.raft", "jetstream.time", "jetstream.heap"),
          List.of("jetstream.config", "jetstream.advisory", "jetstream.schedule", "jetstream.work"),
          List.of("jetstream.declared"),
          List.of("jetstream.options", "jetstream.peer", "jetstream.cold"),
          List.of("jetstream.index"),
          List.of("jetstream.messages"),
          List.of("jetstream.ingest"),
          List.of("jetstream.objects"),
          List.of("jetstream.stream"),
          List.of("jetstream.shard", "jetstream.repair"),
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

  /** The same within {@code jetstream.consumer}, whose own classes are the top layer. */
  private static final List<List<String>> CONSUMER_LAYERS =
      List.of(
          List.of("consumer.protocol", "consumer.state", "consumer.info"),
          List.of("consumer.filter", "consumer.receiver"),
          List.of("consumer.delivery"),
          List.of("consumer.delay"),
          List.of("consumer.running"),
          List.of("consumer"));

  @ArchTest static final ArchRule CONSUMER_DOWNWARDS = consumerDependsDownwards(Codebase.NATRIUM);

  @ArchTest static final ArchRule DOWNWARDS = dependDownwards(Codebase.NATRIUM);

  static ArchRule dependDownwards(Codebase code) {
    return classes()
        .that(code.in("jetstream", "shared.log", "shared.raft"))
        .should(knowOnlyLowerLayers(LAYERS, type -> part(code, type)));
  }

  static ArchRule consumerDependsDownwards(Codebase code) {
    return classes()
        .that(code.in("jetstream.consumer"))
        .should(knowOnlyLowerLayers(CONSUMER_LAYERS, type -> consumerPart(code, type)));
  }

  private static Optional<String> consumerPart(Codebase code, JavaClass type) {
    return code.in("jetstream.consumer").test(type)
        ? Optional.of(type.getPackageName().substring((code.root() + ".jetstream.").length()))
        : Optional.empty();
  }

  private static ArchCondition<JavaClass> knowOnlyLowerLayers(
      List<List<String>> layers, Function<JavaClass, Optional<String>> parts) {
    return new ArchCondition<>("be in a layer and depend on lower layers only") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        String from = parts.apply(type).orElseThrow();
        if (layer(layers, from) < 0) {
          events.add(SimpleConditionEvent.violated(type, type.getName() + " is in no layer"));
        }
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          parts
              .apply(dependency.getTargetClass().getBaseComponentType())
              .filter(to -> !to.equals(from) && layer(layers, to) >= layer(layers, from))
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

  private static int layer(List<List<String>> layers, String part) {
    return IntStream.range(0, layers.size())
        .filter(layer -> layers.get(layer).contains(part))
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

  @Test
  void shouldCatchAnUpwardReferenceWithinConsumers() {
    new Bite().catches(consumerDependsDownwards(Codebase.FIXTURE), KnowsDelivery.class);
  }
}
