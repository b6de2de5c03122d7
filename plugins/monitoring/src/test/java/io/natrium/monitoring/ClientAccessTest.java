package io.natrium.monitoring;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.monitoring.MonitoringOptions.Clients;
import io.natrium.spi.plugin.ServerProfile;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientAccessTest {
  private static final String HERE = "192.0.2.1";
  private static final String THERE = "192.0.2.2";
  private static final String LOOPBACK = "127.0.0.1";
  private static final Login LOGIN = new Login("", "", "token");

  private final HttpHeaders headers =
      new DefaultHttpHeaders().add("Host", "my_host:8222").add("Origin", "http://my_host:8222");
  private Clients clients = Clients.AS_CLIENT_PORT;
  private Login login = Login.NONE;
  private List<String> clientUrls = List.of("any:4222");

  private boolean admits(String listen, String peer, String local) {
    Map<String, Object> answers =
        Map.of("listenHost", listen, "connectUrls", clientUrls, "tls", Optional.empty());
    ServerProfile server =
        (ServerProfile)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServerProfile.class},
                (self, method, arguments) -> answers.get(method.getName()));
    return new ClientAccess(
            () ->
                new MonitoringOptions("", 8222, 0, "", login, false, clients, AllowedOrigins.NONE),
            () -> Optional.of(server),
            new LinkToken())
        .refusal(
            new Request("", "", Map.of(), headers),
            new ClientAccess.Ends(
                NetUtil.createInetAddressFromIpAddressString(peer),
                NetUtil.createInetAddressFromIpAddressString(local)))
        .isEmpty();
  }

  @Test
  void takesOnlyThisMachineWithoutALogin() {
    assertTrue(admits("0.0.0.0", LOOPBACK, LOOPBACK));
    assertTrue(admits(LOOPBACK, "::1", "::1"));
    assertFalse(admits("0.0.0.0", THERE, HERE));
    assertFalse(admits("0.0.0.0", "127.0.0.6", HERE), "a sidecar");
  }

  @Test
  void takesNobodyWhereTheClientPortIsNot() {
    login = LOGIN;
    assertTrue(admits("0.0.0.0", THERE, HERE));
    assertTrue(admits(HERE, THERE, HERE));
    assertFalse(admits(LOOPBACK, THERE, HERE));
    assertFalse(admits(LOOPBACK, LOOPBACK, "127.0.0.2"));
    clientUrls = List.of();
    assertFalse(admits("0.0.0.0", LOOPBACK, LOOPBACK));
  }

  @Test
  void takesNobodyThroughAProxy() {
    headers.add("x-forwarded-for", THERE);
    assertFalse(admits("0.0.0.0", LOOPBACK, LOOPBACK));
  }

  @Test
  void takesTheRefererOnlyForAPlainRequestWithoutAnOrigin() {
    headers.set("Origin", "http://other").add("Referer", "http://my_host:8222/nats/");
    assertFalse(admits(LOOPBACK, LOOPBACK, LOOPBACK));
    headers.remove("Origin");
    assertTrue(admits(LOOPBACK, LOOPBACK, LOOPBACK));
    headers.add("Upgrade", "websocket");
    assertFalse(admits(LOOPBACK, LOOPBACK, LOOPBACK));
  }

  @Test
  void followsAnExplicitSetting() {
    clients = Clients.ALL;
    assertTrue(admits(LOOPBACK, THERE, HERE));
    clients = Clients.NONE;
    assertFalse(admits(LOOPBACK, LOOPBACK, LOOPBACK));
  }
}
