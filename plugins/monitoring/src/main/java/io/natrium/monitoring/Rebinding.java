package io.natrium.monitoring;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The defense against DNS rebinding. Who owns a domain can point it at this server, and a browser
 * then takes that domain's pages for this server's own. Thread: any.
 */
final class Rebinding {

  static final String REFUSAL =
      "the name in the address may be another site's; use the IP address, https_port or a login"
          + " for monitoring, or list the address in \"allowed_origins\" of \"monitoring\"";

  /** Nobody can register these in the public DNS. */
  private static final Pattern PRIVATE_NAME =
      Pattern.compile("[^.]*|.*\\.(localhost|local|internal|svc|home\\.arpa)");

  private static final Pattern BROWSER = Pattern.compile("Mozilla/(?!.*(PowerShell|compatible;))");

  private Rebinding() {}

  /** Whether a request gets an answer. Programs other than browsers may use any name. */
  static boolean mayRead(MonitoringOptions options, Request request) {
    return options.origins().includesAll()
        || !isFromBrowser(request)
        || isThroughTlsProxy(request)
        || isRuledOut(options, request);
  }

  /** Whether no other site can have led a browser to the host of a request. */
  static boolean isRuledOut(MonitoringOptions options, Request request) {
    String authority = request.header("Host").toLowerCase(Locale.ROOT);
    String host = authority.replaceFirst(":\\d*$", "");
    return options.encrypted()
        || options.login().isAsked()
        || host.startsWith("[")
        || NetUtil.isValidIpV4Address(host)
        || PRIVATE_NAME.matcher(host).matches()
        || host.equalsIgnoreCase(options.host())
        || options.origins().names(authority);
  }

  /**
   * A page can change its User-Agent, but can neither remove Accept-Language nor add
   * Sec-Fetch-Mode, which Node.js sends with it.
   */
  private static boolean isFromBrowser(Request request) {
    return BROWSER.matcher(request.header("User-Agent")).lookingAt()
        || request.headers().contains("Origin")
        || request.headers().contains("Sec-Fetch-Site")
        || (request.headers().contains("Accept-Language")
            && !request.headers().contains("Sec-Fetch-Mode"));
  }

  /** A browser sends Sec-Fetch-Site only after it has checked the certificate for the name. */
  private static boolean isThroughTlsProxy(Request request) {
    return request.headers().contains("Sec-Fetch-Site") && request.isProxied();
  }
}
