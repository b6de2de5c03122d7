package io.natrium.kernel.intercept;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.PublishHooks;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.MessageInterceptor;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Enters interceptors as rules of the account whose publishes they watch. Thread: any. */
public final class InterceptorRegistry implements InterceptorSlots {

  private static final Logger LOG = LoggerFactory.getLogger(InterceptorRegistry.class);

  private final Accounts accounts;
  private final LongAdder refused = new LongAdder();
  private final List<Slot> vacant = new ArrayList<>();

  public InterceptorRegistry(Accounts accounts) {
    this.accounts = accounts;
  }

  @Override
  public InterceptorSlot register(
      String owner, InterceptorSpec spec, MessageInterceptor interceptor) {
    if (!Subjects.isValid(spec.subject())) {
      throw new IllegalArgumentException('"' + spec.subject() + "\" is not a valid subject");
    }
    Account account =
        accounts
            .byName(spec.account())
            .orElseThrow(
                () ->
                    new IllegalArgumentException("there is no account \"" + spec.account() + '"'));
    Slot kept = reclaim(owner, account, spec);
    if (kept != null && kept.rule.spec().equals(spec)) {
      kept.rule.take(interceptor);
      return kept;
    }
    Slot slot = new Slot(owner, account, new InterceptorRule(spec, interceptor, refused));
    account.index().addRule(slot.rule);
    if (kept != null) { // on other terms: what waits goes to it, what comes finds the new rule
      kept.rule.take(interceptor);
      account.index().removeRule(kept.rule);
    }
    return slot;
  }

  /** The slot that the owner left on the subject, whatever its other terms were. */
  private Slot reclaim(String owner, Account account, InterceptorSpec spec) {
    synchronized (vacant) {
      for (Iterator<Slot> all = vacant.iterator(); all.hasNext(); ) {
        Slot slot = all.next();
        if (slot.owner.equals(owner)
            && slot.account == account
            && slot.rule.spec().subject().equals(spec.subject())
            && slot.rule.spec().order() == spec.order()) {
          all.remove();
          return slot;
        }
      }
      return null;
    }
  }

  @Override
  public Set<String> absent() {
    Set<String> owners = new LinkedHashSet<>();
    synchronized (vacant) {
      vacant.forEach(slot -> owners.add(slot.owner));
    }
    LimiterSlot.left(hooks()).forEach(slot -> owners.add(slot.owner()));
    AuditSlot.left(hooks().audit()).forEach(slot -> owners.add(slot.owner()));
    return owners;
  }

  private List<Slot> vacantOf(String owner) {
    synchronized (vacant) {
      return vacant.stream().filter(slot -> slot.owner.equals(owner)).toList();
    }
  }

  @Override
  public void shut(String owner) {
    for (LimiterSlot slot : LimiterSlot.leftBy(hooks(), owner)) {
      if (slot.shut()) {
        LOG.error("Messages that plugin {} might limit are refused until it is back", owner);
      }
    }
    List<Slot> shut = vacantOf(owner);
    shut.forEach(slot -> slot.rule.shut());
    if (!shut.isEmpty()) {
      LOG.error(
          "Messages that interceptors of plugin {} would see are refused until it is back: {}",
          owner,
          shut);
    }
  }

  @Override
  public void free(String owner) {
    vacantOf(owner).forEach(Slot::close);
    LimiterSlot.leftBy(hooks(), owner).forEach(LimiterSlot::close);
    AuditSlot.leftBy(hooks().audit(), owner).forEach(AuditSlot::close);
  }

  @Override
  public PublishHooks hooks() {
    return accounts.hooks();
  }

  @Override
  public long refused() {
    return refused.sum() + hooks().unchecked().sum();
  }

  private final class Slot implements InterceptorSlot {

    private final String owner;
    private final Account account;
    private final InterceptorRule rule;

    Slot(String owner, Account account, InterceptorRule rule) {
      this.owner = owner;
      this.account = account;
      this.rule = rule;
    }

    @Override
    public void leave() {
      if (rule.spec().failOpen()) {
        close();
        return;
      }
      synchronized (vacant) {
        vacant.add(this);
      }
      rule.vacate();
      LOG.info("An interceptor of plugin {} is away; messages on {} wait for it", owner, this);
    }

    @Override
    public void close() {
      synchronized (vacant) {
        vacant.remove(this);
      }
      account.index().removeRule(rule);
      rule.free();
    }

    @Override
    public String toString() {
      return rule.spec().account() + " " + rule.spec().subject();
    }
  }
}
