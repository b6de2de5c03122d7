package io.natrium.tcp.ocsp;

import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The answers about certificates of peers as {@code ocsp_cache} has them at the moment: read when
 * somebody needs them first, written now and then and at the end. Thread: any; what may block on
 * files says so.
 */
public final class PeerAnswerStore {

  private static final Logger LOG = LoggerFactory.getLogger(PeerAnswerStore.class);

  private static final long MOST_BYTES = 20 << 20;

  private final ScheduledExecutorService pool;
  private final HeapMeter heap;
  private volatile PeerAnswers answers;
  private boolean begun;
  private Future<?> saving;

  /** Reads nothing yet. */
  public PeerAnswerStore(ScheduledExecutorService pool, CacheOptions options, MemoryBudget memory) {
    this.pool = pool;
    this.heap =
        memory.meter(
            "ocsp_answers", HeapMeter.Kind.CACHE, Math.min(MOST_BYTES, memory.total() / 16));
    this.answers = new PeerAnswers(options, heap);
    heap.onExcess(() -> answers.trim());
  }

  /** Certificates of peers are asked for from now on. Blocks. */
  public synchronized void begin() {
    if (begun) {
      return;
    }
    begun = true;
    answers.load();
    saveRegularly();
    LOG.info("OCSP peer cache online, type [{}]", answers.options().type());
  }

  private void saveRegularly() {
    if (saving != null) {
      saving.cancel(false);
      saving = null;
    }
    CacheOptions options = answers.options();
    if (!options.kept()) {
      return;
    }
    long millis = options.saveInterval().toMillis();
    try {
      saving =
          pool.scheduleWithFixedDelay(() -> answers.save(), millis, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException ended) {
      LOG.debug("Answers are not saved any more", ended);
    }
  }

  PeerAnswers answers() {
    return answers;
  }

  /** Describes the cache in VARZ; writes nothing where none is kept. */
  public synchronized void describe(JsonOut out) {
    if (begun && answers.options().kept()) {
      answers.describe(out);
    }
  }

  // ---- reload

  /** Plans to keep answers otherwise. Blocks on files. */
  public synchronized ReloadPlan plan(CacheOptions from, CacheOptions to) {
    if (from.equals(to)) {
      return ReloadPlan.unchanged();
    }
    if (from.kept() && to.kept() && from.store().equals(to.store())) {
      return ReloadPlan.apply(() -> change(to));
    }
    PeerAnswers others = new PeerAnswers(to, heap);
    if (begun) {
      others.load();
    }
    return ReloadPlan.apply(() -> replace(others));
  }

  private synchronized void change(CacheOptions options) {
    answers.change(options);
    changed();
  }

  private synchronized void replace(PeerAnswers others) {
    PeerAnswers former = answers;
    answers = others;
    changed();
    try {
      pool.execute(former::retire);
    } catch (RejectedExecutionException ended) {
      LOG.debug("The former answers are not saved", ended);
    }
  }

  private void changed() {
    if (begun) {
      saveRegularly();
    }
    LOG.info("Reloaded OCSP peer cache");
  }

  /** Saves what there is and ends. Blocks on the file. */
  public synchronized void stop() {
    if (saving != null) {
      saving.cancel(false);
    }
    if (begun) {
      answers.save();
    }
  }
}
