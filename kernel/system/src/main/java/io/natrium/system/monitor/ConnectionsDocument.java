package io.natrium.system.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.AccountView;
import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionSnapshot.Subscribed;
import io.natrium.shared.system.ConnectionTable;
import io.natrium.shared.system.ConnectionView;
import io.natrium.shared.system.SubscriptionView;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.subject.Subjects;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The list of connections ({@code CONNZ}). Thread: any but a loop. */
public record ConnectionsDocument(
    AccountTable accounts, ConnectionTable connections, String serverId) {

  private static final int MOST = 1024;
  private static final long OPEN = 0;
  private static final long CLOSED = 1;
  private static final long ALL = 2;

  /**
   * A connection at its place in the list. An open one has a snapshot only once it is on the page,
   * so a long list takes some 60 bytes for each.
   *
   * @param session null for a closed connection
   * @param snapshot null for an open connection that is not on the page
   */
  private record Ranked(
      long rank, long id, @Nullable ConnectionView session, @Nullable ConnectionSnapshot snapshot) {

    /** Made for the first request: the class cache cannot hold the lambdas of Comparator. */
    static final Comparator<Ranked> ORDER =
        Comparator.comparingLong(Ranked::rank).thenComparingLong(Ranked::id);

    ConnectionSnapshot connection() {
      return Objects.requireNonNull(snapshot);
    }

    Ranked onPage(ToLongFunction<ConnectionSnapshot> order) {
      ConnectionSnapshot now = session == null ? connection() : session.snapshot();
      return new Ranked(order.applyAsLong(now), id, session, now);
    }
  }

  public void write(MonitorRequest request, JsonOut out) {
    String account = request.text("acc");
    Instant now = Instant.now();
    ToLongFunction<ConnectionSnapshot> order =
        ConnectionOrder.named(request.text("sort"), request.number("state") == CLOSED, now);
    String subject = request.text("filter_subject");
    if (!subject.isEmpty() && !subject.equals(">") && account.isEmpty()) {
      throw new BadMonitorRequest("filter by subject only valid with account filtering");
    }
    long id = request.number("cid");
    if (id < 0) {
      throw new JsonException("field \"cid\" cannot be negative");
    }
    int limit = id > 0 ? 1 : request.limit(MOST);
    if (!account.isEmpty() && accounts.byName(account).isEmpty()) {
      head(out, "", now, 0, 0, request.offset(), limit);
      out.name("connections").value((String) null).endObject();
      return;
    }
    List<Ranked> chosen = choose(request, order);
    if (!subject.isEmpty() && !subject.equals(">")) {
      keepSubscribers(chosen, subject.getBytes(UTF_8));
    }
    chosen.sort(Ranked.ORDER);
    List<Ranked> shown =
        chosen.stream()
            .skip(request.offset())
            .limit(limit)
            .map(one -> one.onPage(order))
            .sorted(Ranked.ORDER)
            .toList();
    Map<Long, List<SubscriptionView>> subscriptions = subscriptions(shown, request);
    head(out, serverId, now, shown.size(), chosen.size(), request.offset(), limit);
    out.name("connections").beginArray();
    shown.forEach(one -> connection(out, one, subscriptions, request, now));
    out.endArray().endObject();
  }

  private static void head(
      JsonOut out, String id, Instant now, int shown, int total, int offset, int limit) {
    out.beginObject();
    out.name("server_id").value(id);
    out.name("now").value(ServerHeader.time(now));
    out.name("num_connections").value(shown);
    out.name("total").value(total);
    out.name("offset").value(offset);
    out.name("limit").value(limit);
  }

  private List<Ranked> choose(MonitorRequest request, ToLongFunction<ConnectionSnapshot> order) {
    Predicate<ConnectionSnapshot> wanted = filter(request);
    long state = request.number("state");
    boolean allById =
        request.number("cid") == 0
            && Stream.of("sort", "user", "mqtt_client")
                .map(request::text)
                .allMatch(String::isEmpty);
    List<Ranked> chosen = new ArrayList<>();
    if (state == OPEN || state == ALL) {
      String account = request.text("acc");
      for (ConnectionView session :
          account.isEmpty()
              ? Stream.concat(connections.open().stream(), connections.leafNodes().stream())
                  .toList()
              : accounts.byName(account).map(AccountView::connections).orElse(List.of())) {
        if (allById) {
          chosen.add(new Ranked(session.id(), session.id(), session, null));
          continue;
        }
        ConnectionSnapshot open = session.snapshot();
        if (wanted.test(open)) {
          chosen.add(new Ranked(order.applyAsLong(open), open.id(), session, null));
        }
      }
    }
    if (state == CLOSED || state == ALL) {
      connections.closed().stream()
          .filter(wanted)
          .forEach(one -> chosen.add(new Ranked(order.applyAsLong(one), one.id(), null, one)));
    }
    return chosen;
  }

  private static Predicate<ConnectionSnapshot> filter(MonitorRequest request) {
    long id = request.number("cid");
    String account = request.text("acc");
    String user = request.text("user");
    String mqttClient = request.text("mqtt_client");
    return one ->
        (id == 0 || one.id() == id)
            && (account.isEmpty() || one.account().equals(account))
            && (user.isEmpty() || one.user().equals(user))
            && (mqttClient.isEmpty() || one.mqttClient().equals(mqttClient));
  }

  private static void keepSubscribers(List<Ranked> chosen, byte[] pattern) {
    Set<Long> owners = new HashSet<>();
    eachSubscription(
        chosen,
        entry -> {
          if (Subjects.overlap(entry.subjectBytes(), pattern)) {
            owners.add(entry.connection());
          }
        });
    chosen.removeIf(
        one ->
            one.session() != null
                ? !owners.contains(one.id())
                : one.connection().end().orElseThrow().subscriptions().stream()
                    .noneMatch(had -> Subjects.overlap(had.subject().getBytes(UTF_8), pattern)));
  }

  /** The subscriptions of a page by session, if the request asks for them. */
  private static Map<Long, List<SubscriptionView>> subscriptions(
      List<Ranked> page, MonitorRequest request) {
    Map<Long, List<SubscriptionView>> byOwner = new HashMap<>();
    if (request.flag("subscriptions") || request.flag("subscriptions_detail")) {
      Set<Long> shown = page.stream().map(Ranked::id).collect(Collectors.toSet());
      eachSubscription(
          page,
          entry -> {
            if (shown.contains(entry.connection())) {
              byOwner.computeIfAbsent(entry.connection(), key -> new ArrayList<>()).add(entry);
            }
          });
    }
    return byOwner;
  }

  /** Visits the subscriptions in the accounts of some connections. */
  private static void eachSubscription(List<Ranked> some, Consumer<SubscriptionView> visitor) {
    some.stream()
        .flatMap(one -> Stream.ofNullable(one.session()))
        .flatMap(session -> session.account().stream())
        .distinct()
        .forEach(
            account ->
                account.forEachSubscription(
                    entry -> {
                      if (entry.isOwn()) { // not the shadow of a client in another account
                        visitor.accept(entry);
                      }
                    }));
  }

  private static void connection(
      JsonOut out,
      Ranked shown,
      Map<Long, List<SubscriptionView>> subscriptions,
      MonitorRequest request,
      Instant now) {
    ConnectionSnapshot one = shown.connection();
    out.beginObject();
    out.name("cid").value(one.id());
    boolean leafNode = one.type().equals(LeafPort.PROTOCOL);
    out.name("kind").value(leafNode ? "Leafnode" : "Client");
    out.optional("type", leafNode ? "" : one.type());
    out.name("ip").value(one.host());
    out.name("port").value(one.port());
    out.name("start").value(ServerHeader.time(one.started()));
    out.name("last_activity").value(ServerHeader.time(one.lastActivity()));
    if (one.end().isPresent()) {
      out.name("stop").value(ServerHeader.time(one.end().get().at()));
      out.name("reason").value(one.end().get().text());
    }
    out.name("rtt").value(GoDuration.format(Duration.ofNanos(one.roundTrip())));
    out.name("uptime").value(GoDuration.formatSeconds(one.uptime(now)));
    out.name("idle").value(GoDuration.formatSeconds(one.idle(now)));
    amounts(out, one);
    details(out, one, request.flag("auth") ? certificates(shown.session()) : List.of());
    if (request.flag("auth")) {
      authorization(out, one);
    }
    if (one.end().isPresent()) {
      former(out, one, request);
    } else {
      current(out, subscriptions.get(shown.id()), request);
    }
    if (request.flag("auth")) {
      out.optional("jwt", one.token().token());
      out.optional("issuer_key", one.token().issuer());
      out.optional("name_tag", one.accountLabel());
      out.optional("tags", one.token().tags());
    }
    out.optional("mqtt_client", one.mqttClient());
    if (!one.proxy().isEmpty()) {
      out.name("proxy").beginObject().name("key").value(one.proxy()).endObject();
    }
    out.endObject();
  }

  private static void amounts(JsonOut out, ConnectionSnapshot one) {
    ConnectionSnapshot.Counts counts = one.counts();
    out.name("pending_bytes").value(one.pending());
    out.name("in_msgs").value(counts.messagesIn());
    out.name("out_msgs").value(counts.messagesOut());
    out.name("in_bytes").value(counts.bytesIn());
    out.name("out_bytes").value(counts.bytesOut());
    out.optional("stalls", counts.stalls());
    out.name("subscriptions").value(one.subscriptions());
  }

  private static void current(
      JsonOut out, @Nullable List<SubscriptionView> subscriptions, MonitorRequest request) {
    if (subscriptions != null && request.flag("subscriptions_detail")) {
      out.name("subscriptions_list_detail").beginArray();
      subscriptions.forEach(entry -> SubscriptionsDocument.subscription(out, null, entry));
      out.endArray();
    } else if (subscriptions != null && request.flag("subscriptions")) {
      out.name("subscriptions_list")
          .values(subscriptions.stream().map(SubscriptionView::subject).toList());
    }
  }

  private static void former(JsonOut out, ConnectionSnapshot one, MonitorRequest request) {
    List<Subscribed> had = one.end().orElseThrow().subscriptions();
    if (had.isEmpty()) {
      return;
    }
    if (request.flag("subscriptions_detail")) {
      out.name("subscriptions_list_detail").beginArray();
      had.forEach(each -> SubscriptionsDocument.former(out, one, each));
      out.endArray();
    } else if (request.flag("subscriptions")) {
      out.name("subscriptions_list").values(had.stream().map(Subscribed::subject).toList());
    }
  }

  private static void details(JsonOut out, ConnectionSnapshot one, List<X509Certificate> shown) {
    out.optional("name", one.mqttClient().isEmpty() ? one.client().name() : "");
    out.optional("lang", one.client().language());
    out.optional("version", one.client().version());
    if (one.tls().isPresent()) {
      out.optional("tls_version", one.tls().get().version().replace("TLSv", ""));
      out.optional("tls_cipher_suite", one.tls().get().cipherSuite());
      if (!shown.isEmpty()) {
        out.name("tls_peer_certs").beginArray();
        shown.forEach(certificate -> certificate(out, certificate));
        out.endArray();
      }
      out.optional("tls_first", one.tls().get().first());
    }
  }

  private static List<X509Certificate> certificates(@Nullable ConnectionView open) {
    return open == null ? List.of() : open.certificates();
  }

  private static void certificate(JsonOut out, X509Certificate certificate) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      byte[] key = sha256.digest(certificate.getPublicKey().getEncoded());
      byte[] whole = sha256.digest(certificate.getEncoded());
      out.beginObject().optional("subject", certificate.getSubjectX500Principal().getName());
      out.name("spki_sha256").value(HexFormat.of().formatHex(key));
      out.name("cert_sha256").value(HexFormat.of().formatHex(whole)).endObject();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("a verified certificate has no digest", impossible);
    }
  }

  private static void authorization(JsonOut out, ConnectionSnapshot one) {
    out.optional("authorized_user", one.user());
    if (!one.account().equals(Grant.GLOBAL_ACCOUNT)) {
      out.optional("account", one.account());
    }
  }
}
