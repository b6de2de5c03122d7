package io.natrium.verify.logins;

import io.natrium.kernel.plugin.lifecycle.SourceJar;

/** Builds of the first guide's plugin. */
final class Doors {

  static final String ABSTAIN = "return done(new AuthDecision.Abstain());";
  static final String DENY = "return done(new AuthDecision.Deny(\"unknown user\"));";
  static final String UNLINKED = "throw new NoClassDefFoundError(\"org/example/Directory\");";

  private Doors() {}

  /**
   * The source of an authenticator that admits alice, and leaves the user of an auth callout alone.
   *
   * @param others what it does with everybody else
   */
  static String source(String others, String members) {
    return """
        import io.natrium.spi.auth.*;
        import java.time.Duration;
        import java.util.Optional;
        import java.util.concurrent.*;
        @org.pf4j.Extension
        public class Door implements Authenticator, org.pf4j.ExtensionPoint {
          public static class Main extends org.pf4j.Plugin {}
          static CompletionStage<AuthDecision> done(AuthDecision verdict) {
            return CompletableFuture.completedStage(verdict);
          }
          static CompletionStage<AuthDecision> admit(String user) {
            return done(new AuthDecision.Admit(new Grant("$G", user)));
          }
          public boolean required() { return true; }
          public Optional<Duration> timeout() { return Optional.of(Duration.ofSeconds(15)); }
          public CompletionStage<AuthDecision> decide(AuthRequest request) {
            String user = request.credentials().user();
            if (user.equals("alice") && request.credentials().password().equals("wonder")) return admit(user);
            if (user.equals("auth")) return done(new AuthDecision.Abstain());
            %s
          }
          %s
        }
        """
        .formatted(others, members);
  }

  static SourceJar of(String source) {
    return SourceJar.of("door").manifest("Plugin-Class", "Door$Main").source("Door", source);
  }

  static SourceJar that(String others) {
    return of(source(others, ""));
  }

  static SourceJar failingToStart() {
    return of(source(ABSTAIN, "int jam = Integer.parseInt(\"jam\");"));
  }

  static SourceJar withoutAnnotation() {
    return of(source(ABSTAIN, "").replace("@org.pf4j.Extension", ""));
  }
}
