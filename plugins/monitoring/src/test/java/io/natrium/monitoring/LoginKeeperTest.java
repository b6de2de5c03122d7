package io.natrium.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import org.junit.jupiter.api.Test;

/** When a login of the dashboard is kept, and what ends it. */
class LoginKeeperTest {

  private static final String CONNECT = "CONNECT {\"user\":\"zoë\",\"pass\":\"pw\"}\r\n";

  private long now;
  private final KeptLogins logins = new KeptLogins(() -> now);

  private static BinaryWebSocketFrame frame(String text) {
    return new BinaryWebSocketFrame(Unpooled.wrappedBuffer(text.getBytes(UTF_8)));
  }

  private EmbeddedChannel page(String subprotocol) {
    EmbeddedChannel page = new EmbeddedChannel();
    page.pipeline().addLast(LoginKeeper.of(logins, subprotocol, page).orElseThrow());
    return page;
  }

  private EmbeddedChannel signIn(String ticket, String connect) {
    EmbeddedChannel page = page("keep." + ticket);
    page.writeInbound(frame(connect.substring(0, 3)), frame(connect.substring(3) + "PING\r\n"));
    page.writeOutbound(frame("PO"), frame("NG\r\n"));
    return page;
  }

  private static void unload(EmbeddedChannel page) {
    page.writeInbound(new CloseWebSocketFrame(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE));
    page.finishAndReleaseAll();
  }

  private boolean resumes(String ticket) {
    return logins.resume(ticket, new EmbeddedChannel()).isPresent();
  }

  @Test
  void shouldPresentTheFirstConnectAndNonceAgain() {
    EmbeddedChannel first = signIn("a", CONNECT);
    String nonce = first.pipeline().get(LoginKeeper.class).nonce();
    unload(first);
    signIn("a", "CONNECT {}\r\n").finishAndReleaseAll();
    EmbeddedChannel second = page("resume.a");
    second.writeInbound(frame("PING\r\n"));
    assertEquals(frame(CONNECT), second.readInbound());
    assertEquals(frame("PING\r\n"), second.readInbound());
    assertEquals(nonce, second.pipeline().get(LoginKeeper.class).nonce());
  }

  @Test
  void shouldKeepNoRefusedOrOverlongLogin() {
    EmbeddedChannel page = page("keep.refused");
    page.writeInbound(frame(CONNECT));
    page.writeOutbound(frame("-ERR 'Authorization Violation'\r\n"));
    assertFalse(resumes("refused"));
    signIn("long", CONNECT.replace("pw", "x".repeat(20_000)));
    assertFalse(resumes("long"));
  }

  @Test
  void shouldEndInAllTabsAtSignOut() {
    EmbeddedChannel first = signIn("a", CONNECT);
    page("resume.a").writeInbound(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE));
    assertFalse(first.isOpen());
    assertFalse(resumes("a"));
  }

  @Test
  void shouldEndWhenTheServerCloses() {
    signIn("a", CONNECT).finishAndReleaseAll();
    assertFalse(resumes("a"));
  }

  @Test
  void shouldExpire() {
    unload(signIn("back", CONNECT));
    unload(signIn("gone", CONNECT));
    now = KeptLogins.WITHOUT_PAGE.toNanos() - 1;
    assertTrue(resumes("back"));
    now++;
    assertFalse(resumes("gone"));
    now = KeptLogins.LIFETIME.toNanos() - 1;
    assertTrue(resumes("back"));
    now++;
    assertFalse(resumes("back"));
  }

  @Test
  void shouldMakeRoomOnlyAtTheCostOfLoginsWithoutAPage() {
    unload(signIn("gone", CONNECT));
    for (int i = 0; i <= KeptLogins.MAX_LOGINS; i++) {
      signIn("open" + i, CONNECT);
    }
    assertFalse(resumes("gone"));
    assertTrue(resumes("open0"));
    assertTrue(resumes("open" + (KeptLogins.MAX_LOGINS - 1)));
    assertFalse(resumes("open" + KeptLogins.MAX_LOGINS));
  }
}
