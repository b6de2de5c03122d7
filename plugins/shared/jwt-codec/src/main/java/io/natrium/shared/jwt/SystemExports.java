package io.natrium.shared.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The services of the system account that each account may import for itself. Pure. */
final class SystemExports {

  private static final int ACCOUNT_POSITION = 4;
  private static final List<ExportClaim> IMPLICIT =
      List.of(
          service("$SYS.REQ.ACCOUNT.*.CONNZ", "Stream"),
          service("$SYS.REQ.ACCOUNT.*.STATZ", "Stream"),
          service("$SYS.REQ.USER.*.INFO", "Singleton"));

  private SystemExports() {}

  private static ExportClaim service(String subject, String response) {
    return new ExportClaim(
        subject,
        true,
        false,
        Revocations.of(new JsonObject(Map.of())),
        response,
        0,
        Optional.empty(),
        ACCOUNT_POSITION,
        false);
  }

  /** The exports of the JWT take precedence, since they may be stricter. */
  static List<ExportClaim> addedTo(List<ExportClaim> named) {
    List<ExportClaim> all = new ArrayList<>(named);
    for (ExportClaim implicit : IMPLICIT) {
      byte[] subject = implicit.subject().getBytes(UTF_8);
      if (named.stream()
          .noneMatch(
              one -> one.service() && Subjects.covers(one.subject().getBytes(UTF_8), subject))) {
        all.add(implicit);
      }
    }
    return all;
  }
}
