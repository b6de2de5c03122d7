package io.natrium.system.monitor;

import io.natrium.shared.system.ServerView;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.ServerIdentity;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** What every answer and event of the server begins with: which server says it. Thread: any. */
public final class ServerHeader {

  private static final Map<String, Boolean> FLAGS =
      Map.of(
          "js_ack_fc_v2", false,
          "js_api_reply_v2", false,
          "js_raft_delete_range", true,
          "js_snapshot_sources", false);

  private static final int HAS_JETSTREAM = 1;

  private final ServerIdentity identity;
  private final String host;
  private final ServerView server;
  private final Descriptions parts;
  private final AtomicLong sequence = new AtomicLong();

  public ServerHeader(ServerIdentity identity, ServerView server, Descriptions parts) {
    this.parts = parts;
    this.identity = identity;
    this.host = server.labels().host();
    this.server = server;
  }

  public ServerIdentity identity() {
    return identity;
  }

  public String host() {
    return host;
  }

  ServerView.Labels labels() {
    return server.labels();
  }

  /** True if the request chooses this server. */
  public boolean isMeantBy(MonitorRequest request) {
    Advertisement place = labels().advertised();
    String domain = request.text("domain");
    return names(request, "server_name", identity.name())
        && names(request, "host", host)
        && names(request, "cluster", cluster(place))
        && request.texts("tags").stream().allMatch(this::hasTag)
        && (domain.isEmpty() || domain.equals(place.domain()));
  }

  /** A leaf node without a cluster counts as a cluster of its own name. */
  private String cluster(Advertisement place) {
    return place.cluster().isEmpty() && parts.description(Descriptions.OWN_CLUSTER).isPresent()
        ? identity.name()
        : place.cluster();
  }

  private boolean hasTag(String tag) {
    return labels().tags().contains(tag.trim().toLowerCase(Locale.ROOT));
  }

  private static boolean names(MonitorRequest request, String field, String value) {
    String wanted = request.text(field);
    boolean exact = request.flag("exact_match");
    return wanted.isEmpty() || (exact ? value.equals(wanted) : value.contains(wanted));
  }

  /** Writes the field {@code server}. */
  public void write(JsonOut out) {
    writeServer(out.name("server"));
  }

  /** Writes the server as a value, which is the whole document where it says nothing else. */
  public void writeServer(JsonOut out) {
    ServerView.Labels now = labels();
    Advertisement place = now.advertised();
    out.beginObject();
    out.name("name").value(identity.name());
    out.name("host").value(host);
    out.name("id").value(identity.id());
    out.optional("cluster", cluster(place));
    out.optional("domain", place.domain());
    out.name("ver").value(identity.version());
    out.optional("tags", now.tags());
    if (!now.metadata().isEmpty()) {
      out.name("metadata").beginObject();
      now.metadata().forEach((name, value) -> out.name(name).value(value));
      out.endObject();
    }
    flags(out);
    out.name("jetstream").value(place.jetStream());
    out.name("flags").value(place.jetStream() ? HAS_JETSTREAM : 0);
    out.name("seq").value(sequence.incrementAndGet());
    out.name("time").value(time(Instant.now()));
    out.endObject();
  }

  /** Writes the field {@code feature_flags}. */
  void flags(JsonOut out) {
    Map<String, Boolean> flags = new TreeMap<>(FLAGS);
    flags.putAll(labels().featureFlags());
    out.name("feature_flags").beginObject();
    flags.forEach((name, value) -> out.name(name).value(value.booleanValue()));
    out.endObject();
  }

  public static String time(Instant instant) {
    return DateTimeFormatter.ISO_INSTANT.format(instant);
  }
}
