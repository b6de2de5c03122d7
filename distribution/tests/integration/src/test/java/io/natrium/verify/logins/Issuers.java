package io.natrium.verify.logins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.testkit.CalloutService;
import io.nats.client.NKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.util.Base64;

/** The keys of an operator and of an OIDC provider, with what they sign. */
final class Issuers {

  private final SecureRandom random = new SecureRandom();
  private final NKey operator;
  private final NKey system = CalloutService.newIssuer();
  private final NKey account = CalloutService.newIssuer();
  private final KeyPair provider;

  Issuers() throws Exception {
    operator = NKey.createOperator(random);
    KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
    keys.initialize(256);
    provider = keys.generateKeyPair();
  }

  String operatorConfig() throws Exception {
    String limits =
        "'type':'account','limits':{'subs':-1,'data':-1,'payload':-1,'conn':-1,'leaf':-1";
    String jetStream = ",'mem_storage':-1,'disk_storage':-1,'streams':-1,'consumer':-1";
    return "operator: '%s', system_account: %s, resolver: MEMORY, resolver_preload { %2$s: '%s', %s: '%s' }"
        .formatted(
            sign(operator, operator, "'type':'operator'"),
            CalloutService.publicKey(system),
            sign(operator, system, limits + '}'),
            CalloutService.publicKey(account),
            sign(operator, account, limits + jetStream + '}'));
  }

  /** A bearer token that only a server with {@link #operatorConfig} trusts. */
  Shown user() throws Exception {
    return Shown.jwt(
        sign(
            account,
            NKey.createUser(random),
            "'type':'user','bearer_token':true,'subs':-1,'data':-1,'payload':-1"));
  }

  String oidcConfig(Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("provider.pem"),
            "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(provider.getPublic().getEncoded())
                + "\n-----END PUBLIC KEY-----\n");
    return "plugins { auth-oidc { issuers: [{ issuer: 'https://issuer.invalid', audience: nats, algorithms: [ES256], key_file: '%s', rules: [{ account: '$G' }] }] } }"
        .formatted(file);
  }

  Shown oidcToken() throws Exception {
    String signed =
        json("{'alg':'ES256'}")
            + '.'
            + json(
                "{'iss':'https://issuer.invalid','aud':'nats','sub':'ann','exp':%d}"
                    .formatted(Instant.now().getEpochSecond() + 3000));
    Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
    signature.initSign(provider.getPrivate());
    signature.update(signed.getBytes(UTF_8));
    return Shown.token(signed + '.' + base64(signature.sign()));
  }

  private static String sign(NKey issuer, NKey subject, String nats) throws Exception {
    String signed =
        json("{'typ':'JWT','alg':'ed25519-nkey'}")
            + '.'
            + json(
                "{'jti':'1','iat':1,'iss':'%s','sub':'%s','nats':{%s,'version':2}}"
                    .formatted(
                        CalloutService.publicKey(issuer), CalloutService.publicKey(subject), nats));
    return signed + '.' + base64(issuer.sign(signed.getBytes(UTF_8)));
  }

  private static String json(String text) {
    return base64(text.replace('\'', '"').getBytes(UTF_8));
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
