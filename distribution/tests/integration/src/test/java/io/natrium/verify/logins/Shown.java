package io.natrium.verify.logins;

/** The credentials of a client. */
record Shown(String user, String password, String token, String jwt) {

  static final Shown NOTHING = user("", "");
  static final Shown ALICE = user("alice", "wonder");
  static final Shown BOB = user("bob", "builder");

  static Shown user(String name, String password) {
    return new Shown(name, password, "", "");
  }

  static Shown token(String token) {
    return new Shown("", "", token, "");
  }

  static Shown jwt(String jwt) {
    return new Shown("", "", "", jwt);
  }

  String secret() {
    return password + token + jwt;
  }

  String connect() {
    return "CONNECT {'verbose':false,'user':'%s','pass':'%s','auth_token':'%s','jwt':'%s'}\r\nPING\r\n"
        .formatted(user, password, token, jwt)
        .replace('\'', '"');
  }
}
