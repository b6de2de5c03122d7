package io.natrium.auth.oidc;

import io.natrium.spi.config.ConfigFields;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The issuers from which anybody can get a token, with the claims that say whose it is. */
final class PublicIssuers {

  private static final String PERSON = "email sub";

  /** By the issuer's name without its scheme and a final slash. */
  private static final Map<String, List<String>> IDENTITIES =
      Map.ofEntries(
          entry("accounts.google.com", "email sub hd"),
          entry(
              "token.actions.githubusercontent.com",
              "sub repository repository_id repository_owner repository_owner_id enterprise enterprise_id workflow_ref actor actor_id"),
          entry(
              "gitlab.com",
              "sub project_path project_id namespace_path namespace_id user_login user_id user_email email groups_direct"),
          entry("agent.buildkite.com", "sub organization_slug organization_id pipeline_id"),
          entry(
              "app.terraform.io",
              "sub terraform_organization_name terraform_organization_id terraform_project_id terraform_workspace_id terraform_full_workspace"),
          entry(
              "login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0",
              "email sub oid preferred_username"),
          entry("appleid.apple.com", PERSON),
          entry("www.facebook.com", PERSON),
          entry("www.linkedin.com/oauth", PERSON),
          entry("id.twitch.tv/oauth2", PERSON),
          entry("api.login.yahoo.com", PERSON));

  private PublicIssuers() {}

  private static Map.Entry<String, List<String>> entry(String issuer, String claims) {
    return Map.entry(issuer, List.of(claims.split(" ", -1)));
  }

  /** Refuses a rule that would admit all users of such an issuer, unless it says so. */
  static void checkRule(String issuer, Set<String> matched, ConfigFields rule) {
    boolean allowsAnyone = rule.bool("allow_anyone").orElse(false);
    List<String> identities = IDENTITIES.get(issuer.replaceAll("^https://|/$", ""));
    if (identities != null && !allowsAnyone && Collections.disjoint(identities, matched)) {
      rule.error(
          "match",
          "anybody can get a token from %s; let this rule match one of %s, or write allow_anyone: true"
              .formatted(issuer, String.join(", ", identities)));
    }
  }
}
