package io.natrium.system.monitor;

import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.AccountView;
import io.natrium.shared.system.TrafficSnapshot;
import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.SubjectMapping;
import io.natrium.spi.auth.TokenInfo;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/** What there is to say of accounts. Thread: any but a loop. */
public record AccountsDocument(AccountTable accounts, Descriptions parts, String serverId) {

  private static final String NONE = "Account %s does not exist";
  private static final int MOST_RESPONSES = 1024;

  /** Writes {@code ACCSTATZ}; false if the request chooses no account. */
  public boolean statistics(MonitorRequest request, JsonOut out) {
    boolean unused = request.flag("include_unused");
    List<String> names = request.texts("accounts");
    Collection<AccountView> chosen =
        names.isEmpty()
            ? accounts.all()
            : names.stream().flatMap(name -> accounts.byName(name).stream()).toList();
    List<AccountView> shown = chosen.stream().filter(one -> unused || one.isInUse()).toList();
    out.beginObject();
    out.name("server_id").value(serverId);
    out.name("now").value(ServerHeader.time(Instant.now()));
    out.name("account_statz").beginArray();

    for (AccountView account : shown) {
      out.beginObject();
      statistics(out, account);
      if (request.flag("totals")) {
        new ConnectionSums(account.connections()).write(out.name("totals"));
      }
      out.endObject();
    }
    out.endArray().endObject();
    return !shown.isEmpty();
  }

  /** Writes the statistics of one account into the open object. */
  public void statistics(JsonOut out, AccountView account) {
    // The traffic of leaf nodes is in that of the links.
    ConnectionSums open =
        new ConnectionSums(
            account.connections().stream().filter(one -> !one.isLeafNode()).toList());
    AccountView.Usage usage = account.usage();
    int connected = usage.connections();
    int leafNodes = usage.leafNodes();
    out.name("acc").value(account.name());
    out.name("name").value(account.spec().label());
    out.name("conns").value(connected);
    out.name("leafnodes").value(leafNodes);
    out.name("total_conns").value(connected + leafNodes);
    out.name("num_subscriptions").value(account.index().size());
    TrafficSnapshot past = account.pastTraffic();
    long messagesIn = past.total(TrafficSnapshot::messagesIn) + open.messagesIn;
    long bytesIn = past.total(TrafficSnapshot::bytesIn) + open.bytesIn;
    long messagesOut = past.total(TrafficSnapshot::messagesOut) + open.messagesOut;
    long bytesOut = past.total(TrafficSnapshot::bytesOut) + open.bytesOut;
    out.name("sent").beginObject().name("msgs").value(messagesOut).name("bytes").value(bytesOut);
    links(out, past, TrafficSnapshot::messagesOut, TrafficSnapshot::bytesOut).endObject();
    out.name("received").beginObject().name("msgs").value(messagesIn).name("bytes").value(bytesIn);
    links(out, past, TrafficSnapshot::messagesIn, TrafficSnapshot::bytesIn).endObject();
    out.name("slow_consumers").value(past.slowConsumers());
  }

  private static JsonOut links(
      JsonOut out,
      TrafficSnapshot all,
      ToLongFunction<TrafficSnapshot> messages,
      ToLongFunction<TrafficSnapshot> bytes) {
    for (LinkRole role : List.of(LinkRole.GATEWAY, LinkRole.ROUTE, LinkRole.LEAF)) {
      String name = role.name().toLowerCase(Locale.ROOT) + 's';
      ServerStatsDocument.amounts(out, name, all.over(role, messages), all.over(role, bytes));
    }
    return out;
  }

  /**
   * Writes {@code ACCOUNTZ}: the list of accounts, or all about one.
   *
   * @throws BadMonitorRequest if there is no such account
   */
  public void list(MonitorRequest request, JsonOut out) {
    String name = request.text("account");
    if (!name.isEmpty()) {
      find(name);
    }
    out.beginObject();
    out.name("server_id").value(serverId);
    out.name("now").value(ServerHeader.time(Instant.now()));
    if (accounts.hasSystem()) {
      out.name("system_account").value(accounts.system().name());
    }
    if (name.isEmpty()) {
      out.name("accounts").values(accounts.all().stream().map(AccountView::name).toList());
    } else {
      out.name("account_detail");
      info(out, name);
    }
    out.endObject();
  }

  private AccountView find(String name) {
    return accounts
        .byName(name)
        .orElseThrow(() -> new BadMonitorRequest(String.format(NONE, name)));
  }

  /**
   * Writes {@code INFO}: all about one account.
   *
   * @throws BadMonitorRequest if there is no such account
   */
  public void info(JsonOut out, String name) {
    AccountView account = find(name);
    AccountView.Usage usage = account.usage();
    out.beginObject();
    out.name("account_name").value(name);
    out.name("update_time").value(ServerHeader.time(usage.updated()));
    out.optional("is_system", accounts.hasSystem() && account.equals(accounts.system()));
    Map<String, String> described = parts.descriptionsOf(name);
    VarzDocument.part(out, "expired", described, "false");
    VarzDocument.part(out, "complete", described, "true");
    VarzDocument.part(out, "jetstream_enabled", described, "false");
    out.name("leafnode_connections").value(usage.leafNodes());
    out.name("client_connections").value(usage.connections());
    out.name("subscriptions").value(account.index().size());
    mappings(out, account.spec().mappings());
    exports(out, account.spec().exports());
    List<AccountImport> imports = new ArrayList<>(account.spec().imports());
    imports.addAll(account.systemImports());
    imports(out, account, imports);
    TokenInfo token = account.spec().token();
    out.optional("jwt", token.token());
    out.optional("issuer_key", token.issuer());
    out.name("name_tag").value(account.spec().label());
    out.optional("tags", token.tags());
    described.forEach((field, value) -> out.name(field).raw(value));
    SubscriptionsDocument.statistics(out.name("sublist_stats").beginObject(), List.of(account));
    out.endObject();
    responses(out, account.pendingReplies(MOST_RESPONSES));
    out.endObject();
  }

  /** Writes the replies that the account owes, each as an import of the requester's subject. */
  private static void responses(JsonOut out, Map<String, AccountView.PendingReply> owed) {
    if (owed.isEmpty()) {
      return;
    }
    out.name("responses").beginObject();
    owed.forEach(
        (reply, route) -> {
          AccountImport back =
              new AccountImport.Service(route.requester(), route.subject(), reply, false);
          imported(out.name(reply), back, false, route.tracked());
        });
    out.endObject();
  }

  private static void mappings(JsonOut out, List<SubjectMapping> mappings) {
    if (mappings.isEmpty()) {
      return;
    }
    out.name("mappings").beginObject();
    for (SubjectMapping mapping : mappings) {
      out.name(mapping.source()).beginArray();
      for (SubjectMapping.Destination destination : mapping.destinations()) {
        out.beginObject();
        out.name("subject").value(destination.subject());
        out.name("weight").value(destination.weight());
        out.optional("cluster", destination.cluster());
        out.endObject();
      }
      out.endArray();
    }
    out.endObject();
  }

  private static void exports(JsonOut out, List<AccountExport> exports) {
    if (exports.isEmpty()) {
      return;
    }
    out.name("exports").beginArray();
    for (AccountExport export : exports) {
      out.beginObject();
      out.name("subject").value(export.subject());
      out.name("type").value(export instanceof AccountExport.Service ? "service" : "stream");
      out.optional("token_req", export.access().activation());
      if (export instanceof AccountExport.Service service) {
        out.name("response_type").value(response(service));
        service.latency().ifPresent(latency -> latency(out.name("service_latency"), latency));
      }
      if (export.access().accounts().isPresent()) {
        out.name("approved_accounts")
            .values(export.access().accounts().get().stream().sorted().toList());
      }
      out.endObject();
    }
    out.endArray();
  }

  private static String response(AccountExport.Service service) {
    return switch (service.response()) {
      case SINGLETON -> "Singleton";
      case STREAM -> "Streamed";
      case CHUNKED -> "Chunked";
    };
  }

  private static void latency(JsonOut out, AccountExport.Latency latency) {
    out.beginObject()
        .name("sampling")
        .tree(latency.sampling() == 0 ? "headers" : latency.sampling());
    out.name("results").value(latency.subject()).endObject();
  }

  private static void imports(JsonOut out, AccountView account, List<AccountImport> imports) {
    if (imports.isEmpty()) {
      return;
    }
    Set<AccountImport> invalid = new HashSet<>(account.spec().imports());
    account.validImports().forEach(invalid::remove);
    out.name("imports").beginArray();
    imports.forEach(one -> imported(out, one, invalid.contains(one), false));
    out.endArray();
  }

  private static void imported(JsonOut out, AccountImport one, boolean invalid, boolean tracking) {
    boolean service = one instanceof AccountImport.Service;
    out.beginObject();
    out.name("subject").value(one.subject());
    out.name("account").value(one.account());
    out.optional("to", service ? one.to() : "");
    out.name("local_subject").value(one.to());
    out.name("type").value(service ? "service" : "stream");
    out.name("invalid").value(invalid);
    out.name("share").value(one instanceof AccountImport.Service asked && asked.share());
    out.name("tracking").value(tracking);
    out.endObject();
  }
}
