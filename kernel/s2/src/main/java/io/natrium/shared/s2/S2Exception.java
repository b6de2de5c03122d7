package io.natrium.shared.s2;

import java.io.IOException;

/** Compressed bytes that are damaged, or larger than the reader allows. */
public final class S2Exception extends IOException {
  private static final long serialVersionUID = 1L;

  S2Exception(String message) {
    super(message);
  }
}
