package io.natrium.kernel.route;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Traffic;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.memory.SpareArrays;
import io.natrium.spi.transport.IoLoop;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The context of each loop; weak, because transports come and go. Thread: any. */
public final class LoopContexts {

  private static final Logger LOG = LoggerFactory.getLogger(LoopContexts.class);

  private final Traffic traffic;
  private final SpareArrays spares;
  private final PubAckBarriers barriers;
  private final Map<IoLoop, LoopContext> byLoop = new WeakHashMap<>();
  private final Set<LoopContext> inside = Collections.newSetFromMap(new WeakHashMap<>());

  /** Takes the threads that deliver replies whose PubAck is overdue. */
  public LoopContexts(Traffic traffic, MemoryBudget memory, Executor threads) {
    this.spares = memory.spares();
    this.barriers = new PubAckBarriers(memory, threads, this::inside);
    this.traffic = traffic;
  }

  public SpareArrays spares() {
    return spares;
  }

  public synchronized LoopContext of(IoLoop loop) {
    return byLoop.computeIfAbsent(
        loop, key -> new LoopContext(traffic, spares, LoopContext.Owner.LOOP, barriers));
  }

  /** A context for a publisher inside the server, which has no loop. */
  public synchronized LoopContext inside() {
    LoopContext context = new LoopContext(traffic, spares, LoopContext.Owner.PUBLISHER, barriers);
    inside.add(context);
    return context;
  }

  /** True if a context has tables that one call of {@link #tidy} does not cover. */
  public synchronized boolean rememberMuch() {
    boolean much = false;
    for (LoopContext context : byLoop.values()) {
      much |= context.remembersMuch();
    }
    for (LoopContext context : inside) {
      much |= context.remembersMuch();
    }
    return much;
  }

  /** Has all loops, or those with large tables, remove what is invalid. Does not wait. */
  public void tidy(boolean all, Predicate<Account> current) {
    Map<IoLoop, LoopContext> contexts;
    synchronized (this) {
      contexts = new IdentityHashMap<>(byLoop);
      inside.forEach(context -> context.tidyLater(current));
    }
    contexts.forEach(
        (loop, context) -> {
          if (all || context.remembersMuch()) {
            tidy(loop, context, current);
          }
        });
  }

  private static void tidy(IoLoop loop, LoopContext context, Predicate<Account> current) {
    try {
      loop.execute(() -> context.tidy(current));
    } catch (RejectedExecutionException ended) {
      LOG.trace("A loop ended before it was tidied", ended);
    }
  }
}
