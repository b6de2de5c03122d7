package io.natrium.s3;

import com.github.davidmoten.aws.lw.client.Credentials;
import java.io.IOException;

/** Gives the credentials that sign requests. Thread: any that may block. */
@FunctionalInterface
interface Identity {
  /** The credentials for the next request. */
  Credentials credentials() throws IOException;

  /** Says that the bucket has found the last ones expired. */
  default void expired() {}
}
