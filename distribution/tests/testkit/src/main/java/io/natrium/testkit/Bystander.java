package io.natrium.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.InternalClient;
import java.util.List;

/** A subscriber that answers requests which are meant for JetStream, at once and in many ways. */
public final class Bystander {
  private static final List<String> REPLIES =
      List.of(
          "",
          "thank you very much",
          "{}",
          "{'error':'unknown subject'}",
          "{'error':{'code':404,'err_code':10059}}",
          "{'stream':'OTHER','seq':99}",
          "{'error':{'code':400,'err_code':10071},'stream':'OTHER','seq':0}");

  private Bystander() {}

  /** Answers until the client closes. It leaves deliveries alone, which a reply acknowledges. */
  public static void answer(InternalClient client, String subject) {
    client.subscribe(
        subject,
        null,
        request -> {
          String inbox = request.reply();
          if (inbox != null && !inbox.startsWith("$JS.")) {
            REPLIES.forEach(each -> client.publish(inbox, each.replace('\'', '"').getBytes(UTF_8)));
          }
        });
  }
}
