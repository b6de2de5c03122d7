package io.natrium.kernel.auth;

/** Whose code an authenticator is. */
public enum Origin {
  /** The plugin that checks the users of the configuration. */
  CONFIGURED_USERS,
  /** Another of Natrium's plugins: operator mode, the auth callout or OIDC. */
  NATRIUM,
  /** Any other plugin, or the embedding application. */
  THIRD_PARTY
}
