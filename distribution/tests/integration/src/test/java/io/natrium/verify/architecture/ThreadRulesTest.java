package io.natrium.verify.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.natrium.verify.architecture.fixture.alpha.AsksExecutors;
import io.natrium.verify.architecture.fixture.alpha.CommonPoolWays;
import io.natrium.verify.architecture.fixture.alpha.HoldsThreadLocal;
import io.natrium.verify.architecture.fixture.alpha.StartsThread;
import io.natrium.verify.architecture.fixture.alpha.StartsTimer;
import io.natrium.verify.architecture.fixture.alpha.UsesCommonPool;
import io.natrium.verify.architecture.fixture.tcp.netty.TcpLoop;
import java.util.List;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinTask;
import java.util.stream.BaseStream;
import org.junit.jupiter.api.Test;

/** Threads of a plugin come from the kernel, which ends them when the plugin is unloaded. */
@AnalyzeClasses(packages = "io.natrium", importOptions = ShippedCode.class)
class ThreadRulesTest {

  /**
   * Classes, relative to the root, whose library runs loops on threads it is given, or that run as
   * a command without a server.
   */
  private static final Set<String> OWN_THREADS =
      Set.of("tcp.netty.TcpLoop", "jetstream.migration.StoreCommands");

  @ArchTest static final ArchRule NO_THREADS = pluginsMakeNoThreads(Codebase.NATRIUM);

  @ArchTest static final ArchRule NO_COMMON_POOL = nothingUsesTheCommonPool(Codebase.NATRIUM);

  private final Bite bite = new Bite();

  static ArchRule pluginsMakeNoThreads(Codebase code) {
    DescribedPredicate<JavaClass> listed =
        describe(
            "with threads of their own",
            type ->
                OWN_THREADS.stream()
                    .map(code::name)
                    .anyMatch(n -> type.getName().equals(n) || type.getName().startsWith(n + "$")));
    return classes()
        .that(code.plugins().or(code.in("shared.http", "shared.jetstream")).and(not(listed)))
        .should(takeThreadsFromTheKernel())
        .because("a thread or a thread local that stays behind keeps the plugin's classes loaded");
  }

  private static ArchCondition<JavaClass> takeThreadsFromTheKernel() {
    return new ArchCondition<>("take threads from PluginExecutors only") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        for (JavaAccess<?> access : type.getAccessesFromSelf()) {
          if (makesThreads(access)) {
            events.add(SimpleConditionEvent.violated(type, access.getDescription()));
          }
        }
      }
    };
  }

  private static boolean makesThreads(JavaAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    String member = access.getTarget().getName();
    boolean constructs = access.getTarget() instanceof AccessTarget.ConstructorCallTarget;
    return (constructs && ownsThreads(owner))
        || (owner.isEquivalentTo(ThreadLocal.class) && member.equals("withInitial"))
        || owner.getName().equals("java.util.concurrent.Executors")
        || owner.getName().equals("java.util.concurrent.ForkJoinPool")
        || member.equals("addShutdownHook");
  }

  private static boolean ownsThreads(JavaClass type) {
    return type.isAssignableTo(Thread.class)
        || type.isAssignableTo(Timer.class)
        || type.isAssignableTo(ExecutorService.class)
        || type.isAssignableTo(ThreadLocal.class);
  }

  /** The benchmarks and the contract tests are no part of a server. */
  static ArchRule nothingUsesTheCommonPool(Codebase code) {
    return noClasses()
        .that(not(code.in("bench", "junit.contract")))
        .should()
        .accessTargetWhere(describe("the common pool is used", ThreadRulesTest::usesCommonPool))
        .because("an embedding application can fill that pool");
  }

  /**
   * Allows {@code orTimeout} and {@code completeOnTimeout}. They run on the JDK's timer thread,
   * which on Java 25 belongs to the common pool but needs none of its workers.
   */
  private static boolean usesCommonPool(JavaAccess<?> access) {
    if (!(access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget call)) {
      return false;
    }
    JavaClass owner = call.getOwner();
    String name = call.getName();
    List<JavaClass> parameters = call.getRawParameterTypes();
    boolean lacksExecutor = parameters.stream().noneMatch(p -> p.isAssignableTo(Executor.class));
    if (owner.isAssignableTo(CompletionStage.class)) {
      return lacksExecutor && name.matches(".*Async|delayedExecutor|defaultExecutor");
    }
    return switch (owner.getName()) {
      case "java.util.concurrent.ForkJoinPool" -> name.equals("commonPool");
      case "java.util.concurrent.SubmissionPublisher" -> name.equals("<init>") && lacksExecutor;
      case "java.util.concurrent.ConcurrentHashMap" ->
          !parameters.isEmpty() && parameters.get(0).isEquivalentTo(long.class);
      case "java.util.Arrays" -> name.startsWith("parallel");
      case "java.lang.Process", "java.lang.ProcessHandle" -> name.equals("onExit");
      case "java.net.http.HttpClient" -> name.matches("sendAsync|newWebSocketBuilder");
      case "com.github.benmanes.caffeine.cache.Caffeine" ->
          calls(access, "newBuilder|from") > calls(access, "executor");
      default ->
          name.equals("parallelStream")
              || (owner.isAssignableTo(BaseStream.class) && name.equals("parallel"))
              || owner.isAssignableTo(ForkJoinTask.class);
    };
  }

  /** How often the origin of an access calls such methods of the same type. */
  private static long calls(JavaAccess<?> access, String names) {
    return access.getOrigin().getMethodCallsFromSelf().stream()
        .filter(call -> call.getTargetOwner().equals(access.getTargetOwner()))
        .filter(call -> call.getName().matches(names))
        .count();
  }

  @Test
  void shouldCatchThreadsTimersAndExecutors() {
    ArchRule rule = pluginsMakeNoThreads(Codebase.FIXTURE);
    bite.catches(rule, StartsThread.class, StartsTimer.class, AsksExecutors.class);
  }

  @Test
  void shouldCatchEachWayToTheCommonPool() {
    ArchRule rule = nothingUsesTheCommonPool(Codebase.FIXTURE);
    bite.catches(rule, UsesCommonPool.class);
    bite.catches(rule, CommonPoolWays.class.getDeclaredClasses());
  }

  @Test
  void shouldCatchThreadLocals() {
    bite.catches(pluginsMakeNoThreads(Codebase.FIXTURE), HoldsThreadLocal.class);
  }

  @Test
  void shouldSpareTheListedOwnersOfThreads() {
    bite.spares(pluginsMakeNoThreads(Codebase.FIXTURE), TcpLoop.class);
  }
}
