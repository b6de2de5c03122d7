package io.natrium.auth.jwt;

import static io.natrium.auth.jwt.Resolver.account;
import static io.natrium.auth.jwt.Resolver.cache;
import static io.natrium.auth.jwt.Resolver.deletion;
import static io.natrium.auth.jwt.Resolver.full;
import static io.natrium.auth.jwt.Resolver.jwt;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.shared.trust.Claim;
import io.natrium.shared.trust.ClaimOrder.Verdict;
import io.natrium.spi.nkey.PublicNkey.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Directories as other releases, crashes and people leave them, and what peers are told. */
class ClaimStoreTest {
  private static final String SHOP = account(1);

  @TempDir private Path folder;
  private Instant now = Instant.ofEpochSecond(1000);

  private Resolver start() throws IOException {
    return new Resolver(full(folder, false), Map.of(), () -> now);
  }

  private void write(String extension, Claim claim) throws IOException {
    Files.writeString(folder.resolve(SHOP + extension), claim.token());
  }

  @Test
  @DisabledOnOs(
      value = OS.WINDOWS,
      disabledReason = "Windows has no file keys, which tell a mount point from the mount")
  void refusesUpdatesUntilItsDirectoryIsBack() throws Exception {
    Path mount = folder.resolve("mount");
    Resolver server = new Resolver(full(mount, false), Map.of(), () -> now);
    server.push(jwt(SHOP, 5, ""));
    Path volume = Files.move(mount, folder.resolve("volume"));
    assertThrows(IOException.class, () -> server.push(jwt(SHOP, 6, "")));
    Files.createDirectory(mount);
    assertThrows(IOException.class, server::reload);
    assertThrows(IOException.class, () -> server.push(deletion(SHOP, 6, "")));
    Files.copy(volume.resolve(SHOP + ".jwt"), mount.resolve(SHOP + ".jwt"));
    server.reload();
    assertEquals(Verdict.WINS, server.push(jwt(SHOP, 6, "")));
  }

  @Test
  void keepsAnAccountThatAFormerReleaseDeletedAndTookAgain() throws Exception {
    write(".jwt.deleted", jwt(SHOP, 5, ""));
    write(".jwt", jwt(SHOP, 5, ""));
    assertEquals(jwt(SHOP, 5, "").token(), start().login(SHOP));
  }

  @Test
  void honoursTheDeletionOfAFormerReleaseWithoutPassingItOn() throws Exception {
    write(".jwt.deleted", jwt(SHOP, 5, ""));
    Resolver server = start();
    assertEquals(Verdict.DELETED, server.push(jwt(SHOP, 5, "")));
    assertEquals(List.of(), server.answer(new byte[] {1}, "reply"));
    assertEquals(Verdict.WINS, server.push(jwt(SHOP, 6, "")));
  }

  @Test
  void finishesADeletionThatACrashInterrupted() throws Exception {
    write(".jwt", jwt(SHOP, 5, ""));
    write(".jwt.deleted", deletion(SHOP, 5, ""));
    Resolver server = start();
    assertEquals("", server.login(SHOP));
    assertEquals(List.of(), server.directory.accounts());
    assertEquals(jwt(SHOP, 5, "").token(), Files.readString(new ClaimFiles(folder).lastJwt(SHOP)));
  }

  @Test
  void leavesOnlyTheRequestOfAHardDelete() throws Exception {
    Resolver server = new Resolver(full(folder, true), Map.of(), () -> now);
    server.push(jwt(SHOP, 5, ""));
    server.push(deletion(SHOP, 5, ""));
    try (Stream<Path> files = Files.walk(folder)) {
      assertEquals(
          List.of(folder.resolve(".deleted/" + SHOP + ".request")),
          files.filter(Files::isRegularFile).toList());
    }
    assertEquals(Verdict.DELETED, start().push(jwt(SHOP, 5, "")));
  }

  @Test
  void takesACopiedFileOnlyIfItIsNotOlder() throws Exception {
    Resolver server = start();
    server.push(jwt(SHOP, 5, ""));
    server.login(SHOP);
    for (int second : new int[] {6, 4}) {
      Files.writeString(
          folder.resolve(SHOP + ".jwt"), "\ufeff" + jwt(SHOP, second, "").token() + "\r\n");
      server.reload();
      assertEquals(jwt(SHOP, 6, "").token(), server.login(SHOP));
      assertEquals(jwt(SHOP, 6, "").token(), start().login(SHOP));
    }
  }

  @Test
  void ignoresAnAnswerThatLeftBeforeAPushOfTheSameSecond() throws Exception {
    Resolver server = start();
    String stale = SHOP + '|' + jwt(SHOP, 5, "b").token();
    server.push(jwt(SHOP, 5, "a"));
    server.packs.merge(stale);
    assertEquals(jwt(SHOP, 5, "a").token(), server.login(SHOP));
    now = now.plus(ClaimStore.PUSH_IN_FLIGHT);
    server.packs.merge(stale);
    assertEquals(jwt(SHOP, 5, "b").token(), server.login(SHOP));
  }

  @Test
  void letsOnlyAPromptPushOfTheSameSecondUndoARevocation() throws Exception {
    Resolver server = start();
    Claim plain = jwt(SHOP, 1000, "");
    Claim revoking =
        Claim.Issued.read(
            SHOP,
            Resolver.OPERATOR.token(
                SHOP, 1000, "{\"revocations\":{\"*\":1000},\"type\":\"account\",\"version\":2}"));
    server.push(revoking);
    assertEquals(Verdict.WINS, server.push(plain));

    now = now.plusSeconds(6);
    assertEquals(Verdict.WINS, server.push(revoking));
    assertEquals(Verdict.OLDER, server.push(plain));
    assertEquals(revoking.token(), server.login(SHOP));
  }

  @Test
  void tellsDeletionsOnlyToThoseWhoUnderstandThem() throws Exception {
    Resolver server = start();
    server.push(deletion(SHOP, 5, ""));
    assertEquals(
        List.of('-' + SHOP + '|' + deletion(SHOP, 5, "").token()),
        server.answer(new byte[] {1}, "$SYS._INBOX.nats.server"));
    assertEquals(List.of(), server.answer(new byte[0], "_INBOX.nsc"));
    assertEquals(List.of(), server.answer(new byte[] {1}, "$SYS._INBOX.FORMER.CLAIMS"));
  }

  @Test
  void mergesNoDeletionWithoutProof() throws Exception {
    Resolver server = start();
    server.push(jwt(SHOP, 5, ""));
    TestKey stranger = TestKey.of(Kind.OPERATOR, 9);
    String forged =
        stranger.token(stranger.name(), 6, "{\"accounts\":[\"" + SHOP + "\"],\"version\":2}");
    for (String proof :
        List.of("", forged, jwt(SHOP, 6, "").token(), deletion(account(2), 6, "").token())) {
      server.packs.merge('-' + SHOP + '|' + proof);
    }
    assertEquals(jwt(SHOP, 5, "").token(), server.login(SHOP));
  }

  @Test
  void bringsACacheUpToDateWithItsOwnAccountsOnly(@TempDir Path other) throws Exception {
    Resolver server = start();
    Resolver cache = new Resolver(cache(other, 9), Map.of(), () -> now);
    cache.push(jwt(SHOP, 4, ""));
    cache.push(jwt(account(2), 4, ""));
    for (Claim claim :
        List.of(jwt(SHOP, 5, ""), deletion(account(2), 5, ""), jwt(account(3), 5, ""))) {
      server.push(claim);
    }
    assertEquals(2, cache.ask(server).size());
    cache.ask(server).forEach(cache.packs::merge);
    assertEquals(jwt(SHOP, 5, "").token(), cache.login(SHOP));
    assertEquals(List.of(SHOP), cache.directory.accounts());
  }

  @Test
  void doesNotEvictWhatHasReplacedAPreloadedJwt() throws Exception {
    Map<String, String> preload = Map.of(SHOP, jwt(SHOP, 4, "").token());
    Resolver cache = new Resolver(cache(folder, 2), preload, () -> now);
    for (int number = 1; number <= 3; number++) {
      cache.push(jwt(account(number), 5, ""));
    }
    assertEquals(Set.of(SHOP, account(3)), Set.copyOf(cache.directory.accounts()));
    assertEquals(
        jwt(SHOP, 5, "").token(), new Resolver(cache(folder, 2), preload, () -> now).login(SHOP));
  }
}
