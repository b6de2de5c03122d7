package io.natrium.leafnode.config;

import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.LookAlikes;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.subject.TransformException;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads one entry of {@code remotes}. Thread: the reader of the configuration. */
record RemoteReader(ConfigFields fields, LocalAccounts accounts) {

  private static final Duration FIRST_INFO_TIMEOUT = Duration.ofSeconds(1);

  /** Reads the entry; {@code dialTimeout} counts unless it has its own. */
  RemoteOptions read(Duration dialTimeout) {
    ConfigFields proxy = LeafSection.block(fields, "proxy");
    RemoteOptions.Dialing dialing =
        new RemoteOptions.Dialing(
            !flag("no_randomize", "dont_randomize"),
            !flag("ignore_discovered_servers"),
            LeafSection.time(
                proxy, LeafSection.time(fields, dialTimeout, "dial_timeout"), "timeout"),
            LeafSection.time(fields, FIRST_INFO_TIMEOUT, "first_info_timeout"),
            proxy(proxy),
            flag("ws_compression", "ws_compress", "websocket_compression", "websocket_compress"),
            !flag("ws_no_masking", "websocket_no_masking"));
    RemoteOptions.Traffic traffic =
        new RemoteOptions.Traffic(
            flag("hub"),
            subjects("deny_imports", "deny_import"),
            subjects("deny_exports", "deny_export"),
            flag("isolate_leafnode_interest", "isolate"),
            flag("request_isolation"),
            migration());
    RemoteOptions remote =
        new RemoteOptions(
            name(),
            dialing,
            traffic,
            LeafSection.tls(fields),
            LeafSection.tls(proxy),
            LeafSection.compression(fields),
            flag("disabled"));
    proxy.finish();
    fields.finish();
    return remote;
  }

  private boolean flag(String... names) {
    return fields.bool(names).orElse(false);
  }

  private void error(String text, String... names) {
    fields
        .problems()
        .error(fields.has(names) ? fields.positionOf(names) : fields.map().position(), text);
  }

  private RemoteOptions.Name name() {
    String account = accounts.read(fields, "account", "local");
    if (accounts.byKey() && account.equals(Grant.GLOBAL_ACCOUNT)) {
      error(
          "operator mode requires account nkeys in remotes: add `account` with a public key",
          "account");
    }
    String credentials = fields.text("credentials", "creds").orElse("");
    String seed = fields.text("nkey", "seed").orElse("");
    if (!seed.isEmpty() && PublicNkey.decodeSeed(seed, PublicNkey.Kind.USER).isEmpty()) {
      error(
          PublicNkey.postQuantumProblem(seed)
              .orElse("Remote leafnode nkey is not a valid seed: that of a user begins with SU"),
          "nkey",
          "seed");
    } else if (!seed.isEmpty() && !credentials.isEmpty()) {
      error("Remote leafnode can not have both creds and nkey defined", "nkey", "seed");
    }
    return new RemoteOptions.Name(urls(), account, credentials, seed);
  }

  private List<RemoteUrl> urls() {
    List<String> texts = fields.texts("url", "urls").orElse(List.of());
    List<RemoteUrl> urls = new ArrayList<>();
    for (String text : texts) {
      try {
        urls.add(RemoteUrl.parse(text));
      } catch (IllegalArgumentException wrong) {
        error("error parsing leafnode url: " + wrong.getMessage(), "url", "urls");
      }
    }
    if (texts.isEmpty()) {
      fields
          .problems()
          .advice(fields.map().position(), "the remote has no url, so it never connects");
    } else if (urls.stream().map(RemoteUrl::isWebsocket).distinct().count() > 1) {
      error(
          "remote leaf node configuration cannot have a mix of websocket and non-websocket urls",
          "url",
          "urls");
    }
    return urls.stream().distinct().toList();
  }

  private List<String> subjects(String... names) {
    List<String> subjects = fields.texts(names).orElse(List.of());
    for (String subject : subjects) {
      LookAlikes.refuseInRule(subject, fields.positionOf(names), fields.problems());
      try {
        if (!Subjects.isValid(AccountHash.fillForLeaf(subject, "", ""))) {
          error("subject " + Quoted.of(subject) + " is not a valid subject", names);
        }
      } catch (TransformException wrong) {
        error("invalid " + names[0] + ": " + wrong.getMessage(), names);
      }
    }
    return subjects;
  }

  private Optional<Duration> migration() {
    String[] names = {"jetstream_cluster_migrate", "js_cluster_migrate"};
    if (fields.value(names).orElse(null) instanceof ConfigMap) {
      ConfigFields block = LeafSection.block(fields, names);
      Duration delay = LeafSection.time(block, Duration.ZERO, "leader_migrate_delay");
      block.finish();
      return Optional.of(delay);
    }
    return flag(names) ? Optional.of(Duration.ZERO) : Optional.empty();
  }

  private Optional<RemoteUrl> proxy(ConfigFields proxy) {
    String user = proxy.text("username").orElse("");
    String password = proxy.text("password").orElse("");
    String text = proxy.text("url").orElse("");
    if (text.isEmpty()) {
      if (!(user + password).isEmpty() || proxy.has("timeout", "tls")) {
        error("proxy URL must be specified when other proxy options are set", "proxy");
      }
      return Optional.empty();
    }
    try {
      RemoteUrl url = RemoteUrl.parse(text);
      if (!url.scheme().equals("http") && !url.scheme().equals("https")) {
        error("proxy URL scheme must be http or https, got: " + url.scheme(), "proxy");
      } else if (proxy.has("tls") && !url.isSecure()) {
        error("proxy TLS configuration requires an https proxy URL, got: http", "proxy");
      } else if (user.isEmpty() != password.isEmpty()) {
        error("proxy username and password must both be specified or both be empty", "proxy");
      }
      return Optional.of(
          user.isEmpty()
              ? url
              : new RemoteUrl(url.scheme(), url.address().withCredentials(user, password), ""));
    } catch (IllegalArgumentException wrong) {
      error("invalid proxy URL: " + wrong.getMessage(), "proxy");
      return Optional.empty();
    }
  }
}
