package io.natrium.verify.logins;

/** How a login ends for the client. */
enum Answer {
  ADMITTED,
  /** It is told that its credentials are wrong. */
  REFUSED,
  /** It is closed or timed out, and may try again. */
  UNCHECKED
}
