package io.natrium.shared.trust;

/**
 * Which of two claims about an account wins. Among servers the order is total and that of
 * nats-server, so all of them end with the same claim whatever they have missed. Stateless.
 */
public final class ClaimOrder {

  /** How a claim arrives. That decides only between two JWTs of the same second. */
  public enum Source {
    /** A push or an edit. It wins a tie, since a tool issues several JWTs in a second. */
    CHANGE,
    /**
     * The same, long after its issue. It may be stale, so it loses a tie that would undo a
     * revocation.
     */
    LATE_CHANGE,
    /** Another server. The greater text wins a tie. */
    PEER,
    /** An unchanged preload or a web server, which may have missed a push. It loses a tie. */
    REPEAT
  }

  /** What becomes of the offered claim. Reasons are in the words of nats-server. */
  public enum Verdict {
    /** It replaces the held claim. */
    WINS(""),
    /** The held claim says the same already. */
    KNOWN(""),
    OLDER("jwt is older than the stored jwt, it must be re-issued"),
    DELETED("jwt was deleted, it must be re-issued"),
    REISSUED("jwt was re-issued after the delete"),
    UNTRUSTED("account JWT issuer is not trusted");

    private final String reason;

    Verdict(String reason) {
      this.reason = reason;
    }

    /** Whether the offered claim holds afterwards. */
    public boolean isAccepted() {
      return reason.isEmpty();
    }

    /** Why it does not. */
    public String reason() {
      return reason;
    }
  }

  private ClaimOrder() {}

  /** Judges an offered claim against the one that a server holds. */
  public static Verdict judge(Claim held, Claim offered, Source source, SigningRules rules) {
    if (offered instanceof Claim.Issued && !rules.trusts(offered.data())) {
      return Verdict.UNTRUSTED;
    }
    // A withdrawn key must not block an account with a JWT from the future. Its deletions stand,
    // or each rotation of the operator's keys would let deleted accounts return.
    if (held instanceof Claim.Issued && !rules.trusts(held.data())) {
      return Verdict.WINS;
    }
    int later = Long.compare(offered.data().issuedAt(), held.data().issuedAt());
    if (later > 0) {
      return Verdict.WINS;
    }
    return offered instanceof Claim.Issued
        ? judgeJwt(held, offered, later == 0, source)
        : judgeDeletion(held, offered, later == 0);
  }

  /**
   * Whether a stored deletion holds for a JWT that is stored beside it. Servers that kept no proof
   * let any push undo a deletion, and such an account is in use.
   */
  public static boolean hides(Claim deletion, Claim jwt) {
    return deletion instanceof Claim.Deleted && jwt.data().issuedAt() <= deletion.data().issuedAt();
  }

  /** Whether both are JWTs, and the next one lacks a revocation of the former. */
  public static boolean dropsRevocation(Claim former, Claim next) {
    return former instanceof Claim.Issued from
        && next instanceof Claim.Issued to
        && from.claims().revocations().until().entrySet().stream()
            .anyMatch(
                revoked ->
                    to.claims().revocations().until().getOrDefault(revoked.getKey(), 0L)
                        < revoked.getValue());
  }

  private static Verdict judgeJwt(Claim held, Claim offered, boolean sameSecond, Source source) {
    if (!(held instanceof Claim.Issued)) {
      return Verdict.DELETED;
    }
    if (held.token().equals(offered.token())) {
      return Verdict.KNOWN;
    }
    boolean winsTie =
        switch (source) {
          case CHANGE -> true;
          case LATE_CHANGE -> !dropsRevocation(held, offered);
          case PEER -> hasGreaterText(offered, held);
          case REPEAT -> false;
        };
    return sameSecond && winsTie ? Verdict.WINS : Verdict.OLDER;
  }

  private static Verdict judgeDeletion(Claim held, Claim offered, boolean sameSecond) {
    if (held instanceof Claim.Issued) {
      return sameSecond ? Verdict.WINS : Verdict.REISSUED;
    }
    boolean winsTie = held instanceof Claim.DeletedWithoutProof || hasGreaterText(offered, held);
    return sameSecond && winsTie ? Verdict.WINS : Verdict.KNOWN;
  }

  private static boolean hasGreaterText(Claim one, Claim other) {
    return one.token().compareTo(other.token()) > 0;
  }
}
