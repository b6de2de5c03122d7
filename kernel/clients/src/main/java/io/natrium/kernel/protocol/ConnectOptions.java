package io.natrium.kernel.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.wire.Quoted;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The options of CONNECT; those that a later one leaves out stay. Owned by the loop. */
final class ConnectOptions {

  private static final Pattern NKEY = Pattern.compile("\"nkey\"\\s*:\\s*\"(\\w+)");

  boolean verbose = true;
  boolean pedantic = true;
  boolean echo = true;
  boolean headers;
  boolean noResponders;
  boolean newAccount;
  long protocol;
  String account = "";
  String name = "";
  String language = "";
  String version = "";
  private String user = "";
  private String password = "";
  private String token = "";
  private String jwt = "";
  private String nkey = "";
  private String signature = "";
  private String proxySignature = "";

  Credentials credentials() {
    return new Credentials(user, password, token, jwt, nkey, signature, proxySignature);
  }

  /**
   * Reads a JSON object. Names count in any case, unknown fields are ignored.
   *
   * @throws JsonException if the text is no JSON object or a field has the wrong type
   */
  void read(byte[] bytes, int offset, int length) {
    String text = new String(bytes, offset, length, UTF_8);
    if (!text.strip().equals("null")) {
      take(JsonObject.read(text).withNamesInLowerCase());
    }
  }

  private void take(JsonObject fields) {
    verbose = fields.flag("verbose", verbose);
    pedantic = fields.flag("pedantic", pedantic);
    echo = fields.flag("echo", echo);
    headers = fields.flag("headers", headers);
    noResponders = fields.flag("no_responders", noResponders);
    fields.flag("tls_required"); // for its type
    newAccount = fields.flag("new_account", newAccount);
    protocol = fields.number("protocol", protocol);
    account = fields.text("account", account);
    name = fields.text("name", name);
    language = fields.text("lang", language);
    version = fields.text("version", version);
    user = fields.text("user", user);
    password = fields.text("pass", password);
    token = fields.text("auth_token", token);
    jwt = fields.text("jwt", jwt);
    nkey = fields.text("nkey", nkey);
    signature = fields.text("sig", signature);
    proxySignature = fields.text("proxy_sig", proxySignature);
  }

  ClientDescription description(long id) {
    return new ClientDescription(id, name, language, version, protocol);
  }

  /** What the log shows of the client, empty if it said nothing. */
  String label() {
    StringBuilder text = new StringBuilder();
    if (!version.isEmpty()) {
      text.append('v').append(version);
    }
    if (!language.isEmpty()) {
      text.append(text.isEmpty() ? "" : ":").append(language);
    }
    if (!name.isEmpty()) {
      text.append(text.isEmpty() ? "" : ":").append(name);
    }
    return text.isEmpty() ? "" : " - " + Quoted.of(text.toString());
  }

  /** Finds a post-quantum key in the beginning of a CONNECT, which such a key makes too long. */
  static Optional<String> postQuantumProblem(byte[] buffer, int offset, int length) {
    Matcher nkey = NKEY.matcher(new String(buffer, offset, length, UTF_8));
    return nkey.find() ? PublicNkey.postQuantumProblem(nkey.group(1)) : Optional.empty();
  }
}
