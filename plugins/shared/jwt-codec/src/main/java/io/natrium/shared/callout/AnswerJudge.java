package io.natrium.shared.callout;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jwt.AuthorizationResponse;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.jwt.LoginRestriction;
import io.natrium.shared.jwt.SignedToken;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.shared.jwt.UserTerms;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.auth.TrustedProxies;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Judges what the service answers. What it says is believed only if it is for this question and
 * this server, and comes from somebody who may say it. Texts are the reference's. Thread: any of
 * the plugin.
 */
public final class AnswerJudge {

  private final String serverId;
  private final Placement placement;
  private final Supplier<Optional<TrustedProxies>> proxies;

  public AnswerJudge(
      String serverId, Placement placement, Supplier<Optional<TrustedProxies>> proxies) {
    this.serverId = serverId;
    this.placement = placement;
    this.proxies = proxies;
  }

  /** As what the peer is let in. */
  Grant judge(Question question, byte[] answer, Optional<SealedBox> box, Instant now)
      throws RefusedException {
    String account = question.callee().account();
    if (answer.length == 0) {
      throw new RefusedException(
          "auth callout violation: \"no reason supplied\" on account \"" + account + '"');
    }

    String userToken = userToken(question, plain(answer, box, account), now);
    UserClaims user;
    try {
      user = UserClaims.read(userToken, Ed25519Check::isGood);
    } catch (BadTokenException bad) {
      throw new RefusedException(bad.getMessage());
    }
    String proxy = proxy(question);
    List<String> problems = user.problems(now);
    if (!problems.isEmpty()) {
      throw new RefusedException("error validating user JWT: " + problems.get(0));
    }
    checkUser(question, user);
    Placement.Placed placed = placement.place(question.callee(), user, question.knownAs(), now);
    checkPeer(question, placed.terms(), proxy, now);
    Grant grant = placed.grant().through(proxy);
    // Without a name from the service, the user has the one that the peer has chosen.
    return user.claims().name().isEmpty() ? grant.anonymous() : grant;
  }

  private static String plain(byte[] answer, Optional<SealedBox> box, String account)
      throws RefusedException {
    byte[] plain = answer;
    if (box.isPresent() && !SignedToken.looksLike(answer)) {
      plain =
          box.get()
              .open(answer)
              .orElseThrow(
                  () ->
                      new RefusedException(
                          "error decrypting auth callout response on account \""
                              + account
                              + "\": nkeys: could not decrypt input"));
    }
    return new String(plain, UTF_8);
  }

  /** The user's token within an answer that is meant for the question. */
  private String userToken(Question question, String answer, Instant now) throws RefusedException {
    AuthorizationResponse response;
    try {
      response = AuthorizationResponse.read(answer, Ed25519Check::isGood);
    } catch (BadTokenException bad) {
      throw new RefusedException(bad.getMessage());
    }
    List<String> problems = response.problems(now);
    if (!problems.isEmpty()) {
      throw new RefusedException(
          "authorization response had validation errors: " + problems.get(0));
    }
    if (!response.claims().subject().equals(question.userKey())) {
      throw new RefusedException(
          "auth callout violation: auth callout response is not for expected user");
    }
    if (!response.claims().audience().equals(serverId)) {
      throw new RefusedException("auth callout violation: auth callout response is not for server");
    }
    try {
      placement.checkSigner(question.callee(), response);
    } catch (BadTokenException refused) {
      throw new RefusedException(refused.getMessage());
    }
    if (!response.error().isEmpty()) {
      throw new RefusedException("auth callout service returned an error: " + response.error());
    }

    return response.jwt();
  }

  /** The trusted proxy that the peer comes through, empty for none. */
  private String proxy(Question question) throws RefusedException {
    TrustedProxies.Finding found =
        proxies
            .get()
            .map(known -> known.find(question.request()))
            .orElseGet(TrustedProxies.Finding.None::new);
    if (found instanceof TrustedProxies.Finding.Through through) {
      return through.key();
    }
    if (found instanceof TrustedProxies.Finding.Untrusted) {
      throw new RefusedException("proxy is not trusted", Refusal.PROXY_NOT_TRUSTED);
    }
    return "";
  }

  private static void checkUser(Question question, UserClaims user) throws RefusedException {
    String account = question.callee().account();
    if (!user.claims().subject().equals(question.userKey())) {
      throw new RefusedException(
          "expected authorized user of \"%s\" but got \"%s\" on account \"%s\""
              .formatted(question.userKey(), user.claims().subject(), account));
    }
  }

  private static void checkPeer(Question question, UserTerms terms, String proxy, Instant now)
      throws RefusedException {
    LoginRestriction unmet =
        LoginRestriction.unmet(terms, question.request(), proxy, now).orElse(null);
    if (unmet != null) {
      String user = "authorized user on account \"" + question.callee().account() + "\" ";
      String reason =
          switch (unmet) {
            case PROXY -> "proxy connection required";
            case CONNECTION_TYPE ->
                user
                    + (terms.knownConnectionTypes().isEmpty()
                        ? "using invalid connection type"
                        : "may not connect this way");
            case NETWORK -> user + "may not connect from this address";
            case TIME -> user + "outside of valid connect times";
          };
      throw new RefusedException(reason, unmet.refusal());
    }
  }
}
