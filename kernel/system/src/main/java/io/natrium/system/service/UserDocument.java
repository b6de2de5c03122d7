package io.natrium.system.service;

import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionView;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.json.JsonOut;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tells users who they are ({@code $SYS.REQ.USER.INFO}). Thread: any but a loop. */
final class UserDocument {

  private UserDocument() {}

  static void write(JsonOut out, ConnectionView session) {
    Grant grant = session.grant();
    ConnectionSnapshot user = session.snapshot();
    out.beginObject();
    out.name("user").value(user.user());
    out.name("account").value(user.account());
    out.name("account_name").value(user.accountLabel());
    out.optional("user_name", grant.token().name());
    grant.permissions().ifPresent(permissions -> permissions(out, permissions, false));
    if (grant.expires().isPresent()) {
      Duration left = Duration.between(Instant.now(), grant.expires().get());
      out.name("expires").value(Math.max(0, TimeUnit.NANOSECONDS.convert(left)));
    }
    out.endObject();
  }

  /**
   * Writes the field {@code permissions}.
   *
   * @param exact whether to write an empty allow list, which allows nothing; nats-server omits it
   */
  static void permissions(JsonOut out, Permissions permissions, boolean exact) {
    out.name("permissions").beginObject();
    permissions.publish().ifPresent(rules -> rules(out, "publish", rules, exact));
    permissions.subscribe().ifPresent(rules -> rules(out, "subscribe", rules, exact));
    permissions
        .responses()
        .ifPresent(
            rule -> {
              out.name("responses").beginObject().name("max").value(rule.max());
              out.name("ttl").value(rule.within().toNanos()).endObject();
            });
    out.endObject();
  }

  private static void rules(JsonOut out, String name, SubjectRules rules, boolean exact) {
    out.name(name).beginObject();
    if (exact && rules.allow().filter(List::isEmpty).isPresent()) {
      out.name("allow").beginArray().endArray();
    }
    out.optional("allow", rules.allow().orElse(List.of()));
    out.optional("deny", rules.deny()).endObject();
  }
}
