package io.natrium.shared.jwt;

import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountLimits;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.SubjectMapping;
import io.natrium.spi.account.TraceDestination;
import io.natrium.spi.auth.TokenInfo;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.subject.TransformException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What an account's token says. Immutable.
 *
 * @param claims subject is the account's key
 * @param tags for people and templates
 * @param limits what it may use
 * @param sharing how much it may share
 * @param bearerForbidden whether its users have to prove that they have their keys
 * @param jetStream what it may use of JetStream, as the file has it; empty for nothing
 * @param signingKeys keys by which it signs users beside its own
 * @param strict whether only the signing keys sign
 * @param revocations tokens of users that were taken back
 * @param defaultRights what users may do whose tokens say nothing
 * @param exports what others may have of it
 * @param imports what it has of others
 * @param mappings where its publishes go
 * @param trace where traces of its messages go
 * @param callout the service that decides on its users
 */
public record AccountClaims(
    ClaimsData claims,
    List<String> tags,
    AccountLimits limits,
    SharingLimits sharing,
    boolean bearerForbidden,
    Optional<ConfigValue> jetStream,
    Map<String, SigningKey> signingKeys,
    boolean strict,
    Revocations revocations,
    ClaimedRights defaultRights,
    List<ExportClaim> exports,
    List<ImportClaim> imports,
    List<SubjectMapping> mappings,
    Optional<TraceDestination> trace,
    CalloutClaims callout) {

  private static final String KIND = "account";
  private static final int ALL = 100;

  /** How many exports and imports an account may have, and whether exports may have wildcards. */
  public record SharingLimits(long exports, long imports, boolean wildcards) {

    private List<String> problems(List<ExportClaim> exported, List<ImportClaim> imported) {
      List<String> problems = new ArrayList<>();
      if (imports >= 0 && imported.size() > imports) {
        problems.add("the account contains more imports than allowed by the operator");
      }
      if (exports >= 0 && exported.size() > exports) {
        problems.add("the account contains more exports than allowed by the operator");
      }
      if (exports != -1
          && !wildcards
          && exported.stream().anyMatch(one -> ClaimedSubjects.hasWildcard(one.subject()))) {
        problems.add("the account contains wildcard exports that are not allowed by the operator");
      }
      return problems;
    }
  }

  public AccountClaims {
    tags = List.copyOf(tags);
    signingKeys = Map.copyOf(signingKeys);
    exports = List.copyOf(exports);
    imports = List.copyOf(imports);
    mappings = List.copyOf(mappings);
  }

  public static AccountClaims read(String token, SignatureCheck check) throws BadTokenException {
    SignedToken read = SignedToken.read(token, check);
    if (!read.kind().equals(KIND)) {
      throw new BadTokenException("not account claim");
    }
    read.issuedBy(PublicNkey.Kind.ACCOUNT, PublicNkey.Kind.OPERATOR);
    try {
      AccountClaims account = of(read);
      SignedToken.refusePostQuantum(account.signingKeys.keySet());
      SignedToken.refusePostQuantum(account.callout.authUsers());
      SignedToken.refusePostQuantum(account.callout.allowedAccounts());
      SignedToken.refusePostQuantum(List.of(account.callout.curveKey()));
      return account;
    } catch (JsonException malformed) {
      throw new BadTokenException(malformed.getMessage());
    }
  }

  /** An account of which nothing is known but its key, without limits. */
  public static AccountClaims unlimited(String account) {
    JsonObject nothing = new JsonObject(Map.of());
    return new AccountClaims(
        new ClaimsData("", 0, "", "", 0, account, 0),
        List.of(),
        AccountLimits.NONE,
        new SharingLimits(-1, -1, true),
        false,
        Optional.empty(),
        Map.of(),
        false,
        new Revocations(Map.of()),
        ClaimedRights.of(nothing),
        List.of(),
        List.of(),
        List.of(),
        Optional.empty(),
        CalloutClaims.of(nothing));
  }

  private static AccountClaims of(SignedToken read) {
    boolean old = read.version() <= 1;
    JsonObject nats = read.nats();
    JsonObject limits = nats.object("limits");
    return new AccountClaims(
        read.claims(),
        (old ? read.fields() : nats).texts("tags"),
        new AccountLimits(
            limits.number("conn"),
            limits.number("leaf"),
            limits.number("subs"),
            limits.number("payload")),
        new SharingLimits(
            limits.number("exports"), limits.number("imports"), limits.flag("wildcards")),
        limits.flag("disallow_bearer"),
        old ? Optional.empty() : JetStreamClaims.of(limits).block(nats.text("cluster_traffic")),
        SigningKey.read(nats),
        nats.flag("strict_signing_key_usage"),
        Revocations.of(nats.object("revocations")),
        ClaimedRights.of(nats.object("default_permissions")),
        nats.objects("exports").stream().map(ExportClaim::of).toList(),
        nats.objects("imports").stream().map(ImportClaim::of).toList(),
        MappingClaims.of(nats.object("mappings")),
        nats.has("trace") ? Optional.of(trace(nats.object("trace"))) : Optional.empty(),
        CalloutClaims.of(nats.object("authorization")));
  }

  private static TraceDestination trace(JsonObject fields) {
    long sampling = fields.number("sampling");
    return new TraceDestination(
        fields.text("dest"), sampling == 0 ? ALL : (int) Math.max(-1, Math.min(sampling, ALL + 1)));
  }

  /** What is wrong with them whatever the time, in the reference's words. */
  public List<String> problems(SignatureCheck check) {
    List<String> problems = new ArrayList<>();
    if (!PublicNkey.isValid(claims.subject(), PublicNkey.Kind.ACCOUNT)) {
      problems.add("subject is not an account public key");
    }
    problems.addAll(ImportClaim.problems(imports, claims.subject(), check));
    problems.addAll(ExportClaim.problems(exports));
    problems.addAll(defaultRights.problems());
    problems.addAll(MappingClaims.check(mappings, claims.subject(), MappingClaims::problems));
    problems.addAll(callout.problems());
    trace.ifPresent(destination -> findProblems(destination, problems));
    problems.addAll(sharing.problems(exports, imports));
    if (strict && signingKeys.isEmpty()) {
      problems.add("strict signing key usage requires at least one signing key");
    }
    for (String key : signingKeys.keySet()) {
      if (!PublicNkey.isValid(key, PublicNkey.Kind.ACCOUNT)) {
        problems.add('"' + key + "\" is not a valid account signing key");
      }
    }
    return problems;
  }

  private static void findProblems(TraceDestination destination, List<String> problems) {
    ClaimedSubjects.problemWith(destination.subject())
        .ifPresent(wrong -> problems.add("the account Trace.Destination " + wrong));
    if (ClaimedSubjects.hasWildcard(destination.subject())) {
      problems.add(
          "the account Trace.Destination subject \""
              + destination.subject()
              + "\" is not a valid publish subject");
    }
    if (destination.sampling() < 0 || destination.sampling() > ALL) {
      problems.add(
          "the account Trace.Sampling value is not valid, should be in the range [1..100]");
    }
  }

  /**
   * The terms of a user that one of the account's keys signed: its own, or those of the key.
   *
   * @throws BadTokenException if the user has terms beside those of the key
   */
  public UserTerms terms(UserClaims user, SigningKey key) throws BadTokenException {
    if (key.scope().isEmpty()) {
      return user.terms();
    }
    if (!user.terms().isEmpty()) {
      throw new BadTokenException("scoped users require no permissions or limits set");
    }
    UserTerms scope = key.scope().get();
    return scope.with(new PermissionTemplate(user, claims.name(), tags).fill(scope.rights()));
  }

  /**
   * The account as the kernel takes it.
   *
   * @param allowed the imports for which it has what it needs
   * @param token the token that has the claims
   */
  public AccountSpec specified(List<ImportClaim> allowed, String token) throws TransformException {
    String name = claims.subject();
    List<AccountExport> exported = new ArrayList<>();
    for (ExportClaim export : exports) {
      exported.add(export.specified(name));
    }
    List<AccountImport> imported = new ArrayList<>();
    for (ImportClaim one : allowed) {
      imported.add(one.specified(name));
    }
    return new AccountSpec(
        name,
        name,
        limits,
        exported,
        imported,
        MappingClaims.specified(mappings, name),
        defaultRights.permissions(),
        trace,
        jetStream,
        new TokenInfo(claims.name(), tags, claims.issuer(), token));
  }

  /**
   * As {@link #problems}, with those that are tolerated in a JWT that an earlier release has
   * stored.
   */
  public List<String> problemsOfPush(SignatureCheck check) {
    List<String> problems = problems(check);
    return problems.isEmpty()
        ? MappingClaims.check(mappings, claims.subject(), MappingClaims::duplicates)
        : problems;
  }

  /** The same with the exports that a system account has without naming them. */
  public AccountClaims asSystemAccount() {
    return new AccountClaims(
        claims,
        tags,
        limits,
        sharing,
        bearerForbidden,
        jetStream,
        signingKeys,
        strict,
        revocations,
        defaultRights,
        SystemExports.addedTo(exports),
        imports,
        mappings,
        trace,
        callout);
  }

  /** Whether other accounts may have the same of it as of another version of it. */
  public boolean sharesAs(AccountClaims other) {
    return exports.equals(other.exports)
        && signingKeys.equals(other.signingKeys)
        && strict == other.strict
        && claims.issuer().equals(other.claims.issuer());
  }
}
