package io.natrium.shared.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.config.Url;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProxyVariablesTest {
  private static String proxy(Map<String, String> environment, String url) {
    return new ProxyVariables(environment).of(Url.parse(url)).map(Url::toString).orElse("direct");
  }

  @Test
  void choosesByScheme() {
    Map<String, String> both =
        Map.of("http_proxy", "my_proxy:3128", "HTTPS_PROXY", "socks5://other");
    assertEquals("http://my_proxy:3128", proxy(both, "http://ca.test"));
    assertEquals("socks5://other", proxy(both, "https://ca.test"));
    assertEquals("direct", proxy(Map.of("HTTP_PROXY", "proxy"), "https://ca.test"));
  }

  @Test
  void sparesLoopbackAndWhatNoProxyNames() {
    Map<String, String> environment =
        Map.of(
            "HTTP_PROXY",
            "proxy",
            "NO_PROXY",
            "a.test, .b.test,c.test:81,192.0.2.0/28,2001:db8::1,bad/x");
    for (String host :
        List.of(
            "localhost",
            "127.0.0.2",
            "A.test",
            "x.a.test",
            "x.b.test",
            "c.test:81",
            "192.0.2.9",
            "[2001:db8::1]")) {
      assertEquals("direct", proxy(environment, "http://" + host), host);
    }
    for (String host : List.of("xa.test", "b.test", "c.test", "192.0.2.17", "[2001:db8::2]")) {
      assertEquals("http://proxy", proxy(environment, "http://" + host), host);
    }
    assertEquals("direct", proxy(Map.of("HTTP_PROXY", "proxy", "no_proxy", "*"), "http://a.test"));
  }
}
