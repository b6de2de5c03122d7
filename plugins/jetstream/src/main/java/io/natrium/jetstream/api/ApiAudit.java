package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.consumer.info.Blocker;
import io.natrium.spi.json.JsonOut;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Publishes the audit event of each request. An event shows nothing of stored messages, because
 * anybody in the account may get it, and a stream may keep it. Thread: any.
 *
 * @param maxPayload that of the server
 */
@NullMarked
record ApiAudit(String server, ApiAccounts accounts, IntSupplier maxPayload) {

  private static final String OMITTED = "{}";

  /** Room for the fields that every advisory has, and for the names of the others. */
  private static final int FRAME = 256;

  void tell(ApiAccount account, ApiRequest request, Endpoint endpoint, Reply reply) {
    if (!reply.isError() && endpoint.type().equals(MessageEndpoints.GET_TYPE)) {
      return; // as in nats-server; else each get of an event would make another
    }
    if (MigrationReads.isUnaudited(request, reply)) {
      return;
    }
    account
        .advisories()
        .tell(
            "API",
            "api_audit",
            out -> {
              String header = request.header(ApiRequest.WHO_ASKS);
              String client = header == null ? "null" : header;
              String subject = ApiSubjects.PREFIX + request.subject();
              out.name("server").value(server).name("client").raw(client);
              out.name("subject").value(subject);
              // A larger event could not be copied to another server.
              long room =
                  accounts.maxPayload(account, maxPayload.getAsInt())
                      - FRAME
                      - size(server + subject)
                      - client.getBytes(UTF_8).length;
              boolean namesErased = endpoint.path().equals(ErasureEndpoints.PREPARE);
              String body = namesErased ? OMITTED : within(room, request.body());
              out.optional("request", body);
              boolean isShown = reply.isError() || !isSecret(account, endpoint, reply.response());
              out.name("response")
                  .value(isShown ? within(room - size(body), reply.response()) : OMITTED);
            });
  }

  /** Whether an answer may have stored subjects, keys, checksums or the values of headers. */
  private boolean isSecret(ApiAccount account, Endpoint endpoint, String response) {
    String path = endpoint.path();
    return accounts.limitsReads(account)
        || path.startsWith("STANDBY.")
        || (path.equals("STREAM.INFO") && response.contains("\"subjects\":{"))
        || (path.startsWith("CONSUMER.")
            && (response.contains("\"blocked\":[") || Blocker.mayNameKey(response)));
  }

  private static String within(long room, String text) {
    return text.isEmpty() || (text.length() <= room && size(text) <= room) ? text : OMITTED;
  }

  private static int size(String text) {
    return new JsonOut().value(text).bytes().length;
  }
}
