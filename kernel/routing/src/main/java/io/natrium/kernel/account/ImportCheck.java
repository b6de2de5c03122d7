package io.natrium.kernel.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.subject.SubjectTransform;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.subject.TransformException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Checks single imports: that they have an export, can be transformed and form no cycle. Thread:
 * any one.
 *
 * @param accounts gives an account by its name, null if there is none
 * @param sound gives the imports of an account that were checked before
 * @param activated true if activation tokens are checked by whoever applies the accounts
 */
public record ImportCheck(
    Function<String, AccountSpec> accounts,
    Function<String, List<AccountImport>> sound,
    boolean activated) {

  public static final String CYCLE = "import forms a cycle";

  private static final int DEEPEST = 1024;

  // the subject with which the search for a cycle goes on, from its own and that of an import
  private static final BinaryOperator<String> NARROWER =
      (own, local) -> covers(own, local) ? local : own;
  private static final BinaryOperator<String> WIDER =
      (own, local) -> covers(local, own) ? local : own;

  /** What is wrong with an import, or null; {@code seen} collects the streams of the account. */
  public String problemWith(AccountSpec account, AccountImport one, Set<String> seen) {
    return one instanceof AccountImport.Stream stream
        ? problemWith(account, stream, seen)
        : problemWith(account, (AccountImport.Service) one);
  }

  private String problemWith(AccountSpec account, AccountImport.Stream one, Set<String> seen) {
    if (!isAuthorized(account.name(), one)) {
      return "stream import not authorized";
    }
    if (isRefusedAsCycle(account, one)) {
      return CYCLE;
    }
    if (hasWildcard(one.subject()) && !one.to().equals(one.subject())) {
      try {
        SubjectTransform.reversible(one.subject(), SubjectTransform.numbered(one.to()));
      } catch (TransformException wrong) {
        return "failed to create mapping transform for stream import subject from \""
            + one.subject()
            + "\" to \""
            + one.to()
            + "\": "
            + wrong.getMessage();
      }
    }
    return seen.add(one.account() + ' ' + one.subject()) ? null : "stream import already exists";
  }

  private String problemWith(AccountSpec account, AccountImport.Service one) {
    if (!Subjects.isValid(one.subject()) || !Subjects.isValid(one.to())) {
      return "invalid subject";
    }
    if (!isAuthorized(account.name(), one)) {
      return "service import not authorized";
    }
    if (isRefusedAsCycle(account, one)) {
      return CYCLE;
    }
    try {
      ServiceSubjects.of(one);
    } catch (TransformException wrong) {
      return "failed to create mapping transform for service import subject from \""
          + one.to()
          + "\" to \""
          + one.subject()
          + "\": "
          + wrong.getMessage();
    }
    return null;
  }

  private boolean isAuthorized(String importer, AccountImport one) {
    boolean stream = one instanceof AccountImport.Stream;
    List<AccountExport> exports =
        accounts.apply(one.account()).exports().stream()
            .filter(export -> export instanceof AccountExport.Stream == stream)
            .toList();
    List<AccountExport> same =
        exports.stream().filter(export -> export.subject().equals(one.subject())).toList();
    if (!same.isEmpty()) {
      // One that is written several times is for all who are named in any.
      List<AccountExport> restricted =
          same.stream()
              .filter(export -> !export.access().equals(AccountExport.Access.PUBLIC))
              .toList();
      return (restricted.isEmpty() ? same : restricted)
          .stream().anyMatch(export -> mayImport(importer, export, one.subject()));
    }
    for (AccountExport export : exports) {
      if (covers(export.subject(), one.subject())) {
        return mayImport(importer, export, one.subject());
      }
    }
    return false;
  }

  private boolean mayImport(String importer, AccountExport export, String subject) {
    AccountExport.Access access = export.access();
    if (access.tokenPosition() > 0) {
      String[] tokens = subject.split("\\.", -1);
      return access.tokenPosition() <= tokens.length
          && tokens[access.tokenPosition() - 1].equals(importer);
    }
    return access
        .accounts()
        .map(names -> names.contains(importer))
        .orElse(activated || !access.activation());
  }

  /** Only a cycle that both searches find is refused, since the server ends every loop anyway. */
  private boolean isRefusedAsCycle(AccountSpec account, AccountImport one) {
    return formsCycle(account, one) && formsCycle(account, one, WIDER);
  }

  /** Whether nats-server finds a cycle. */
  public boolean formsCycle(AccountSpec account, AccountImport one) {
    return formsCycle(account, one, NARROWER);
  }

  private boolean formsCycle(AccountSpec account, AccountImport one, BinaryOperator<String> next) {
    if (one instanceof AccountImport.Stream) {
      return streamCycle(one.account(), one.to(), next, new HashSet<>(Set.of(account.name())))
          || streamCycle(one.account(), one.subject(), next, new HashSet<>(Set.of(account.name())));
    }
    String from = hasWildcard(one.subject()) ? SubjectTransform.pattern(one.to()) : one.to();
    return serviceCycle(one.account(), from, next, new HashSet<>(Set.of(account.name())));
  }

  private boolean streamCycle(
      String name, String to, BinaryOperator<String> next, Set<String> visited) {
    AccountSpec account = accounts.apply(name);
    if (account == null || visited.size() >= DEEPEST) {
      return account != null;
    }
    boolean exported =
        account.exports().stream()
            .anyMatch(
                export -> export instanceof AccountExport.Stream && covers(export.subject(), to));
    if (!exported) {
      return false;
    }
    for (AccountImport one : sound.apply(name)) {
      String local = SubjectTransform.pattern(one.to());
      if (one instanceof AccountImport.Stream stream && overlap(to, local)) {
        if (visited.contains(stream.account())) {
          return true;
        }
        visited.add(name);
        if (streamCycle(stream.account(), next.apply(to, local), next, visited)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean serviceCycle(
      String name, String from, BinaryOperator<String> next, Set<String> visited) {
    if (visited.size() >= DEEPEST) {
      return true;
    }
    for (AccountImport one : sound.apply(name)) {
      if (one instanceof AccountImport.Service service && overlap(from, service.subject())) {
        if (visited.contains(service.account())) {
          return true;
        }
        visited.add(name);
        String local = SubjectTransform.pattern(service.to());
        if (serviceCycle(service.account(), next.apply(from, local), next, visited)) {
          return true;
        }
      }
    }
    return false;
  }

  public static boolean hasWildcard(String subject) {
    byte[] bytes = subject.getBytes(UTF_8);
    return Subjects.hasWildcard(bytes, 0, bytes.length);
  }

  public static boolean covers(String pattern, String subject) {
    return Subjects.covers(pattern.getBytes(UTF_8), subject.getBytes(UTF_8));
  }

  private static boolean overlap(String one, String other) {
    return Subjects.overlap(one.getBytes(UTF_8), other.getBytes(UTF_8));
  }
}
