package io.natrium.gateway.domain;

import io.natrium.spi.Registration;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.subject.Subjects;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sends requests on {@code $JS.DOMAIN.API} to other domains through the system account, as a server
 * without JetStream does. So one server answers, learns who asks, and loads the account if it must.
 * Owned by the dial thread.
 */
final class ForeignApis {
  /** All requests but pulls, direct gets and writes to buckets, which {@link DomainEntry} takes. */
  private static final List<String> REQUESTS =
      List.of(
          "INFO",
          "STREAM.>",
          "CONSUMER.*.*",
          "CONSUMER.*.*.*",
          "CONSUMER.CREATE.*.*.>",
          "CONSUMER.DURABLE.*.*.*",
          "CONSUMER.LEADER.*.*.*",
          "CONSUMER.PEER.*.*.*");

  private final Accounts accounts;
  private final Map<String, List<Registration>> byDomain = new HashMap<>();

  ForeignApis(Accounts accounts) {
    this.accounts = accounts;
  }

  /** Makes exactly these domains reachable. */
  void follow(Set<String> domains) {
    byDomain.forEach(
        (domain, loans) -> {
          if (!domains.contains(domain)) {
            loans.forEach(Registration::close);
          }
        });
    byDomain.keySet().retainAll(domains);
    domains.forEach(domain -> byDomain.computeIfAbsent(domain, this::lend));
  }

  private List<Registration> lend(String domain) {
    return REQUESTS.stream()
        .map(request -> "$JS." + domain + ".API." + request)
        .map(subject -> accounts.lendSystemService(subject, name -> !imports(name, subject)))
        .toList();
  }

  /** An account that imports these requests gets its answers from the exporter's streams. */
  private boolean imports(String account, String subject) {
    return accounts.spec(account).stream()
        .flatMap(spec -> spec.imports().stream())
        .anyMatch(
            one -> one instanceof AccountImport.Service && Subjects.overlap(one.to(), subject));
  }
}
