package io.natrium.system.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.AccountView;
import io.natrium.shared.system.AccountView.IndexCounts;
import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionSnapshot.Subscribed;
import io.natrium.shared.system.SubscriptionView;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.subject.Subjects;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** The list of subscriptions ({@code SUBSZ}). Thread: any but a loop. */
public record SubscriptionsDocument(AccountTable accounts, String serverId) {

  private static final int MOST = 1024;

  private record Found(AccountView account, SubscriptionView entry) {

    /** Made for the first request: the class cache cannot hold the lambdas of Comparator. */
    static final Comparator<Found> ORDER =
        Comparator.comparingLong(Found::connection)
            .thenComparing(found -> found.entry().sid(), Arrays::compareUnsigned)
            .thenComparing(found -> found.entry().subjectBytes(), Arrays::compareUnsigned);

    long connection() {
      return entry.connection();
    }
  }

  /** Counts subscriptions, and keeps only as many of the first as a page needs. */
  private static final class FirstOf {
    final PriorityQueue<Found> kept = new PriorityQueue<>(Found.ORDER.reversed());
    final long max;
    long total;

    FirstOf(long max) {
      this.max = max;
    }

    void add(Found one) {
      total++;
      if (kept.size() < max) {
        kept.add(one);
      } else if (max > 0 && Found.ORDER.compare(one, kept.element()) < 0) {
        kept.remove();
        kept.add(one);
      }
    }
  }

  public void write(MonitorRequest request, JsonOut out) {
    byte[] test = request.text("test").getBytes(UTF_8);
    if (test.length > 0 && !Subjects.isValidLiteral(test, 0, test.length)) {
      throw new BadMonitorRequest(
          "invalid test subject, must be valid publish subject: " + request.text("test"));
    }
    String name = request.text("account");
    Collection<AccountView> chosen =
        name.isEmpty() ? accounts.all() : accounts.byName(name).map(List::of).orElse(List.of());
    int limit = request.limit(MOST);
    out.beginObject();
    out.name("server_id").value(serverId);
    out.name("now").value(ServerHeader.time(Instant.now()));
    statistics(out, chosen);
    FirstOf found = new FirstOf((long) request.offset() + limit);
    if (request.flag("subscriptions")) {
      for (AccountView account : chosen) {
        account.forEachSubscription(
            entry -> {
              if (!entry.isRemote()
                  && (test.length == 0
                      || Subjects.matches(entry.subjectBytes(), test, 0, test.length))) {
                found.add(new Found(account, entry));
              }
            });
      }
    }
    out.name("total").value(found.total);
    out.name("offset").value(request.offset());
    out.name("limit").value(limit);
    if (found.total > 0) {
      out.name("subscriptions_list").beginArray();
      found.kept.stream()
          .sorted(Found.ORDER)
          .skip(request.offset())
          .limit(limit)
          .forEach(one -> subscription(out, one.account(), one.entry()));
      out.endArray();
    }
    out.endObject();
  }

  /** Writes the numbers of some accounts' counts. An index has no cache: the loops have them. */
  static void statistics(JsonOut out, Collection<AccountView> accounts) {
    List<IndexCounts> counts = accounts.stream().map(AccountView::index).toList();
    long matches = counts.stream().mapToLong(IndexCounts::matches).sum();
    long receivers = counts.stream().mapToLong(IndexCounts::receivers).sum();
    out.name("num_subscriptions").value(counts.stream().mapToLong(IndexCounts::size).sum());
    out.name("num_cache").value(0);
    out.name("num_inserts").value(counts.stream().mapToLong(IndexCounts::inserts).sum());
    out.name("num_removes").value(counts.stream().mapToLong(IndexCounts::removes).sum());
    out.name("num_matches").value(matches);
    out.name("cache_hit_rate").value(0);
    out.name("max_fanout").value(counts.stream().mapToLong(IndexCounts::maxFanOut).max().orElse(0));
    out.name("avg_fanout").value((double) receivers / Math.max(1, matches));
  }

  /** Writes one subscription; without its account if that is null. */
  static void subscription(JsonOut out, @Nullable AccountView account, SubscriptionView entry) {
    byte[] sid = entry.sid();
    out.beginObject();
    if (account != null) {
      out.name("account").value(account.name());
      out.name("account_tag").value(account.spec().label());
    }
    out.name("subject").value(entry.subject());
    out.optional("qgroup", entry.queue());
    out.name("sid").value(sid == null ? "" : new String(sid, UTF_8));
    out.name("msgs").value(entry.delivered());
    out.optional("max", Math.max(0, entry.max()));
    out.name("cid").value(entry.connection());
    out.endObject();
  }

  static void former(JsonOut out, ConnectionSnapshot connection, Subscribed had) {
    out.beginObject();
    out.optional("account", connection.account());
    out.optional("account_tag", connection.accountLabel());
    out.name("subject").value(had.subject());
    out.optional("qgroup", had.queue());
    out.name("sid").value(had.sid());
    out.name("msgs").value(had.delivered());
    out.name("cid").value(connection.id());
    out.endObject();
  }
}
