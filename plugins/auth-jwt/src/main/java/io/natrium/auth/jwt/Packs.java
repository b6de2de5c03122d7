package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.trust.Claim;
import io.natrium.shared.trust.ClaimOrder.Source;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.nkey.PublicNkey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of a synchronization: lines of {@code <account>|<JWT>} and, for deletions, of {@code
 * -<account>|<request>}. Thread: any that may read and write files.
 */
record Packs(
    ResolverOptions.Directory options,
    TokenDirectory directory,
    ClaimStore store,
    Supplier<SigningRules> rules) {

  private static final Logger LOG = LoggerFactory.getLogger(Packs.class);

  /** The payload of a request covers the JWTs alone, so its reply subject covers the deletions. */
  private static final String DELETIONS = ".DELETIONS.";

  private static final int SUM_BYTES = 32;
  private static final int PREFIX = 8;
  private static final int MAX_LISTED = 2000;

  /** The subjects on which a server takes answers. */
  static String replies(String inbox) {
    return inbox + DELETIONS + '*';
  }

  /** The reply subject of the next request. */
  String reply(String inbox) {
    return inbox + DELETIONS + HexFormat.of().formatHex(directory.deletionSum());
  }

  /**
   * The payload of the next request: the sum of the JWTs. A cache adds the beginnings of the keys
   * that it wants, so that it is not sent every account. To nats-server that is just another sum.
   */
  byte[] request() {
    Set<String> wanted = new TreeSet<>();
    if (!options.full()) {
      Stream.concat(directory.accounts().stream(), directory.deletedAccounts().stream())
          .forEach(account -> wanted.add(account.substring(0, PREFIX)));
    }
    byte[] list =
        (options.full() || wanted.size() > MAX_LISTED ? "" : ' ' + String.join(" ", wanted))
            .getBytes(UTF_8);
    return ByteBuffer.allocate(SUM_BYTES + list.length).put(directory.sum()).put(list).array();
  }

  private static List<String> wanted(List<String> accounts, byte[] request, String reply) {
    if (request.length <= SUM_BYTES || !reply.contains(DELETIONS)) {
      return accounts;
    }
    String list = new String(request, SUM_BYTES, request.length - SUM_BYTES, UTF_8);
    Set<String> prefixes = new TreeSet<>(List.of(list.split(" ", MAX_LISTED + 1)));
    return accounts.stream()
        .filter(account -> prefixes.contains(account.substring(0, PREFIX)))
        .toList();
  }

  /** Gives the lines that whoever sent a request may lack. */
  void pack(byte[] request, String reply, Consumer<String> lines) throws IOException {
    boolean differs = !Arrays.equals(request, directory.sum());
    // Tools send no sum. "nsc pull" fails on a deletion.
    boolean natsServer = request.length > 0 && !reply.endsWith(ClaimsRequests.INBOX_END);
    if (reply.contains(DELETIONS) ? !reply.endsWith(reply("")) : natsServer && differs) {
      for (String account : wanted(directory.deletedAccounts(), request, reply)) {
        store
            .held(account)
            .filter(claim -> claim instanceof Claim.Deleted && rules.get().trusts(claim.data()))
            .ifPresent(claim -> lines.accept('-' + account + '|' + claim.token()));
      }
    }
    if (differs) {
      for (String account : wanted(directory.accounts(), request, reply)) {
        store.shared(account).ifPresent(token -> lines.accept(account + '|' + token));
      }
    }
  }

  /** Offers the claim in a line of another server. */
  void merge(String line) {
    boolean deletion = line.startsWith("-");
    String[] parts = line.substring(deletion ? 1 : 0).split("\\|", 2);
    String account = parts[0];
    try {
      if (parts.length != 2 || !PublicNkey.isValid(account, PublicNkey.Kind.ACCOUNT)) {
        LOG.error(
            "Merging resulted in error: {}",
            PublicNkey.postQuantumProblem(account).orElse("a line is not of the form account|JWT"));
      } else if (options.full() || directory.knows(account)) {
        if (deletion) {
          mergeDeletion(account, parts[1]);
        } else if (!directory.has(account, parts[1])) {
          offer(Claim.Issued.read(account, parts[1]));
        }
      }
    } catch (BadTokenException | IOException refused) {
      LOG.error(
          "Merging resulted in error: account {}: {}",
          account,
          BadTokenException.inOneLine(BadTokenException.reason(refused)));
    }
  }

  private void mergeDeletion(String account, String request) throws BadTokenException, IOException {
    if (!options.allowDelete()) {
      if (directory.knows(account)) {
        LOG.warn(
            "Another server has deleted account {}, which stays here without allow_delete",
            account);
      }
    } else if (!directory.hasDeletion(account, request)) {
      offer(Claim.Deleted.read(account, request));
    }
  }

  private void offer(Claim claim) throws BadTokenException, IOException {
    ClaimStore.Outcome outcome = store.offer(claim, Source.PEER);
    LOG.debug("Merging account {}: {}", claim.account(), outcome.verdict());
    ClaimedAccounts.report(claim.account(), outcome.applied());
  }
}
