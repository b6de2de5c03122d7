package io.natrium.quotas;

import io.natrium.spi.intercept.PublishLimiter.Client;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.Metric;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The tenants that have published lately, and their document {@code QUOTAZ}. Thread: any. */
final class Tenants implements MonitorEndpoint {

  /** Further users and addresses share one budget for each quota and account. */
  private static final int MOST = 20_000;

  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final List<Quota> quotas;
  private final String systemAccount;
  private final StreamLists streams;
  private final Map<Tenant.Id, Tenant> byId = new ConcurrentHashMap<>();

  Tenants(List<Quota> quotas, String systemAccount, StreamLists streams) {
    this.quotas = quotas;
    this.systemAccount = systemAccount;
    this.streams = streams;
  }

  /** The budgets of a client: of each kind, that of the first quota that matches. */
  Tenant[] of(Client client, long now) {
    return Stream.of(Quota.Kind.values())
        .flatMap(kind -> quotaOf(kind, client).stream())
        .map(quota -> tenant(idOf(quota, client), quota, client, now))
        .toArray(Tenant[]::new);
  }

  private Optional<Quota> quotaOf(Quota.Kind kind, Client client) {
    return quotas.stream()
        .filter(quota -> quota.kind() == kind && quota.matches(client, systemAccount))
        .findFirst()
        .filter(Quota::isLimit);
  }

  private Tenant.Id idOf(Quota quota, Client client) {
    String account =
        quota.shared() || quota.kind() == Quota.Kind.ADDRESS ? quota.account() : client.account();
    Tenant.Id own = new Tenant.Id(quota.kind(), account, quota.nameOf(client));
    boolean shared = quota.shared() || (byId.size() >= MOST && !byId.containsKey(own));
    return shared ? new Tenant.Id(quota.kind(), account, quota.name()) : own;
  }

  void save(JsonOut out) {
    out.beginArray();
    byId.values().forEach(tenant -> tenant.save(out));
    out.endArray();
  }

  /** Takes over a tenant, if these quotas still give it a budget. */
  void restore(JsonObject saved, long now) {
    var id =
        new Tenant.Id(
            Quota.Kind.valueOf(saved.text("kind")), saved.text("account"), saved.text("name"));
    Client member = SavedUsage.client(saved.object("member"));
    quotaOf(id.kind(), member)
        .filter(quota -> id.equals(idOf(quota, member)) || id.name().equals(quota.name()))
        .ifPresent(quota -> tenant(id, quota, member, now).restore(saved));
  }

  private Tenant tenant(Tenant.Id id, Quota quota, Client member, long now) {
    return byId.compute(
        id,
        (key, known) -> {
          if (known != null) {
            known.touch(now);
            return known;
          }
          List<String> names =
              quota.streams().stream().map(name -> name.replace("{{name}}", id.name())).toList();
          return new Tenant(
              id, quota, member, new Storage(id.account(), quota.stored(), names, streams), now);
        });
  }

  /** Forgets idle tenants and measures the streams of the others. */
  void sweep(long now) {
    for (Tenant.Id id : byId.keySet()) {
      Tenant kept =
          byId.computeIfPresent(
              id, (key, tenant) -> tenant.isIdle(IDLE_NANOS, now) ? null : tenant);
      if (kept != null) {
        kept.storage().measure(now);
      }
    }
  }

  @Override
  public String name() {
    return "QUOTAZ";
  }

  @Override
  public List<Metric> metrics() {
    return byId.values().stream().flatMap(Tenant::metrics).toList();
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    out.beginObject().name("tenants").beginArray();
    byId.entrySet().stream()
        .sorted(
            Map.Entry.comparingByKey(
                Comparator.comparing(Tenant.Id::kind)
                    .thenComparing(Tenant.Id::account)
                    .thenComparing(Tenant.Id::name)))
        .forEach(entry -> entry.getValue().write(out));
    out.endArray().endObject();
  }
}
