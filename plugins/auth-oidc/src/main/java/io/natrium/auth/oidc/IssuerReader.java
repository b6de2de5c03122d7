package io.natrium.auth.oidc;

import io.natrium.auth.oidc.KeySource.Kind;
import io.natrium.shared.http.ProxyOption;
import io.natrium.spi.account.PermissionsReader;
import io.natrium.spi.auth.ConnectionType;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigInteger;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Url;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the block of one issuer, and reports what is wrong with it. */
record IssuerReader(ConfigFields fields) {

  /** None with a shared secret: whoever can verify such a token can also make one. */
  private static final List<String> ALGORITHMS =
      List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");

  private static final Duration MAX_DURATION = Duration.ofDays(7);

  /** The maps of a list that needs at least one. */
  static List<ConfigFields> blocks(ConfigFields parent, String key) {
    List<ConfigValue> values = parent.list(key).map(ConfigList::values).orElse(List.of());
    if (values.isEmpty()) {
      parent.error(key, key + " needs at least one entry, as in " + key + ": [{ ... }]");
    }
    List<ConfigFields> blocks = new ArrayList<>();
    for (ConfigValue value : values) {
      if (value instanceof ConfigMap map) {
        blocks.add(ConfigFields.of(map, parent.problems()));
      } else {
        parent.problems().error(value.position(), "each of " + key + " is a map in braces");
      }
    }
    return blocks;
  }

  Issuer read() {
    String name = fields.text("issuer").orElse("");
    if (name.isEmpty()) {
      fields.error("issuer", "issuer is required: the exact value of the claim iss");
    }
    List<String> audiences = fields.texts("audience").orElse(List.of());
    if (audiences.isEmpty() || audiences.contains("")) {
      fields.error("audience", "audience is required: a value of the claim aud, or a list");
    }
    List<String> algorithms = fields.texts("algorithms").orElse(List.of());
    if (algorithms.isEmpty() || !ALGORITHMS.containsAll(algorithms)) {
      fields.error("algorithms", "algorithms must list one or more of only these: " + ALGORITHMS);
    }
    String audienceClaim = fields.text("audience_claim").orElse("aud");
    if (audienceClaim.isBlank()) {
      fields.error("audience_claim", "audience_claim is the name of a claim, such as client_id");
    }
    Issuer issuer =
        new Issuer(
            keys(name),
            audienceClaim,
            audiences,
            algorithms,
            duration("clock_skew", Duration.ofMinutes(1), Duration.ZERO),
            blocks(fields, "rules").stream().map(rule -> rule(rule, name)).toList());
    fields.finish();
    return issuer;
  }

  private KeySource keys(String issuer) {
    Optional<String> discovery = fields.text("discovery_url");
    Optional<String> jwks = fields.text("jwks_url");
    Optional<String> file = fields.text("key_file");
    if (Stream.of(discovery, jwks, file).filter(Optional::isPresent).count() > 1) {
      fields.error("issuer", "write only one of discovery_url, jwks_url and key_file");
    }
    Kind kind = file.isPresent() ? Kind.FILE : jwks.isPresent() ? Kind.JWKS : Kind.DISCOVERY;
    String location =
        file.or(() -> jwks)
            .or(() -> discovery)
            .orElse(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
    if (kind == Kind.FILE) {
      for (String key : List.of("ca_file", "bearer_token_file", "allow_http", "proxy")) {
        if (fields.entry(key).isPresent()) {
          fields.error(key, key + " has no effect with key_file");
        }
      }
    } else if (!issuer.isEmpty()) {
      checkUrl(
          jwks.isPresent() ? "jwks_url" : discovery.isPresent() ? "discovery_url" : "issuer",
          location);
    }
    Duration second = Duration.ofSeconds(1);
    return new KeySource(
        issuer,
        kind,
        location,
        fields.text("ca_file").orElse(""),
        ProxyOption.read(fields, "proxy").orElseGet(ProxyOption::jvm),
        fields.text("bearer_token_file").orElse(""),
        duration("timeout", Duration.ofSeconds(5), Duration.ofMillis(100)),
        duration("refresh_interval", Duration.ofMinutes(15), second),
        duration("min_refresh_interval", Duration.ofSeconds(10), second));
  }

  private void checkUrl(String key, String text) {
    boolean allowsHttp = fields.bool("allow_http").orElse(false);
    try {
      Url url = Url.parse(text);
      url.toUri();
      if (!url.isHttp() || !url.credentials().isEmpty()) {
        throw new IllegalArgumentException();
      }

      if (url.scheme().equals("http") && !KeyFetch.isLocalHttp(url) && !allowsHttp) {
        fields.error(
            key, key + " needs https, since whoever can alter the keys can log in; see allow_http");
      } else if (url.scheme().equals("http") && fields.has("ca_file")) {
        fields.error("ca_file", "ca_file needs an address with https");
      }
    } catch (IllegalArgumentException noUrl) {
      fields.error(
          key,
          key.equals("issuer")
              ? "issuer is not an https URL, so discovery_url, jwks_url or key_file is required"
              : key + " is an https URL without credentials");
    }
  }

  private Duration duration(String key, Duration otherwise, Duration min) {
    Duration value = fields.duration(key).orElse(otherwise);
    if (value.compareTo(min) < 0 || value.compareTo(MAX_DURATION) > 0) {
      fields.error(key, "%s is from %d ms to 7 days".formatted(key, min.toMillis()));
    }
    return value;
  }

  private static Rule rule(ConfigFields rule, String issuer) {
    Template account = template(rule, "account", rule.text("account").orElse(Grant.GLOBAL_ACCOUNT));
    if (!account.hasClaims()) {
      rule.account("account");
    }
    Template user = template(rule, "user", rule.text("user").orElse("{{sub}}"));
    Optional<Permissions> permissions =
        rule.value("permissions").flatMap(new PermissionsReader(rule.problems())::read);
    permissions.stream()
        .flatMap(all -> Stream.concat(all.publish().stream(), all.subscribe().stream()))
        .flatMap(one -> Stream.concat(one.allow().orElse(List.of()).stream(), one.deny().stream()))
        .forEach(subject -> template(rule, "permissions", subject));
    Map<String, List<String>> match = new LinkedHashMap<>();
    for (ConfigMap.Entry claim : rule.block("match").map(ConfigMap::entries).orElse(List.of())) {
      match.put(claim.key(), wanted(rule, claim));
    }
    PublicIssuers.checkRule(issuer, match.keySet(), rule);
    Set<ConnectionType> types = connectionTypes(rule);
    rule.finish();
    return new Rule(match, account, user, permissions, types);
  }

  private static Set<ConnectionType> connectionTypes(ConfigFields rule) {
    String key = "allowed_connection_types";
    Set<ConnectionType> all = EnumSet.allOf(ConnectionType.class);
    Optional<List<String>> written = rule.texts(key);
    if (written.isEmpty()) {
      return all;
    }
    List<ConnectionType> types =
        written.get().stream().flatMap(name -> ConnectionType.named(name).stream()).toList();
    if (types.isEmpty() || types.size() < written.get().size()) {
      rule.error(key, key + " must list one or more of only these: " + all);
    }
    return Set.copyOf(types);
  }

  private static Template template(ConfigFields rule, String key, String text) {
    Template template = new Template(text);
    if (text.isEmpty() || !template.isWellFormed()) {
      rule.error(key, Quoted.of(text) + " is not a template; write a claim as {{name}}, no blanks");
    }
    template
        .unknownFunction()
        .ifPresent(
            name ->
                rule.problems()
                    .advice(
                        rule.positionOf(key),
                        Quoted.of(name)
                            + " is read as the name of a claim; the functions are escape, optional and relative"));
    return template;
  }

  private static List<String> wanted(ConfigFields rule, ConfigMap.Entry claim) {
    List<ConfigValue> written =
        claim.value() instanceof ConfigList list ? list.values() : List.of(claim.value());
    List<String> texts = new ArrayList<>();
    for (ConfigValue value : written) {
      if (value instanceof ConfigText text) {
        texts.add(text.value());
      } else if (value instanceof ConfigInteger number) {
        texts.add(Long.toString(number.value()));
      } else if (value instanceof ConfigBoolean flag) {
        texts.add(Boolean.toString(flag.value()));
      }
    }
    if (texts.isEmpty() || texts.size() < written.size()) {
      rule.problems()
          .error(
              claim.keyPosition(),
              "match needs a text, an integer, a boolean or a list of them for "
                  + Quoted.of(claim.key())
                  + "; write a nested claim as \"outer.inner\"");
    }
    return List.copyOf(texts);
  }
}
