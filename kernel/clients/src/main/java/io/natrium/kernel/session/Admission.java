package io.natrium.kernel.session;

/** The result of {@link AccountBinding#admit}. */
public enum Admission {
  ADMITTED,
  NO_ACCOUNT,
  /** The account is at its limit of connections. */
  ACCOUNT_FULL
}
