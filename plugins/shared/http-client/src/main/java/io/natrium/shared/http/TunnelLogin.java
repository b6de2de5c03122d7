package io.natrium.shared.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.PasswordAuthentication;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Answers a proxy's challenge to {@code CONNECT}, to which the JDK adds no header of ours. It
 * answers once for each connection: the JDK would repeat a wrong password 20 times, which locks
 * accounts. Thread: any; the JDK calls back on the connecting thread.
 */
final class TunnelLogin extends Authenticator {
  private static final String DISABLED_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";
  private static final Pattern REFUSAL =
      Pattern.compile("Unable to tunnel through proxy.*?\"HTTP/\\S+ (\\d{3})");

  private final Map<Thread, String> unasked = new ConcurrentHashMap<>();

  /** Connects, with {@code user:password} for the proxy unless that is empty. */
  void connect(HttpURLConnection connection, String login) throws IOException {
    if (!login.isEmpty()) {
      connection.setAuthenticator(this);
      unasked.put(Thread.currentThread(), login);
    }
    try {
      connection.connect();
    } catch (IOException e) {
      Matcher refusal = REFUSAL.matcher(String.valueOf(e.getMessage())); // only the text tells
      if (refusal.lookingAt()) {
        int status = Integer.parseInt(refusal.group(1));
        throw new HttpException(
            "the proxy refuses the tunnel with status " + status + advice(status), e);
      }
      throw e;
    } finally {
      unasked.remove(Thread.currentThread());
    }
  }

  private String advice(int status) {
    if (status != HttpURLConnection.HTTP_PROXY_AUTH) {
      return "";
    }
    boolean mayBeDisabled = !"".equals(System.getProperty(DISABLED_SCHEMES));
    return mayBeDisabled && unasked.containsKey(Thread.currentThread())
        ? "; Java sends Basic credentials only if it starts with -D" + DISABLED_SCHEMES + "="
        : "; check the user and password in its URL";
  }

  @Override
  protected @Nullable PasswordAuthentication getPasswordAuthentication() {
    String login =
        getRequestorType() == RequestorType.PROXY ? unasked.remove(Thread.currentThread()) : null;
    if (login == null) {
      return null;
    }
    // The JDK encodes in ISO 8859-1, where other clients send UTF-8.
    String[] parts = new String(login.getBytes(UTF_8), ISO_8859_1).split(":", 2);
    return new PasswordAuthentication(parts[0], (parts.length > 1 ? parts[1] : "").toCharArray());
  }
}
