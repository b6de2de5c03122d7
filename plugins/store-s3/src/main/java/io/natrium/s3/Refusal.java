package io.natrium.s3;

import io.natrium.shared.http.HttpException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.util.Locale;
import javax.net.ssl.SSLException;

/** A failure whose message is fit for logs and clients: it has no address, path or credential. */
final class Refusal extends IOException {
  private static final long serialVersionUID = 1;

  Refusal(String message) {
    super(message);
  }

  Refusal(String message, Throwable cause) {
    super(message, cause);
  }

  /** Of any other failure it tells only the kind. */
  static String describe(Throwable failure) {
    Throwable cause = failure;
    while (!(cause instanceof IOException) && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof Refusal || cause instanceof HttpException) {
      return String.valueOf(cause.getMessage());
    }
    if (cause instanceof SSLException) {
      return describeTls(cause);
    } else if (cause instanceof UnknownHostException) {
      return "the host name cannot be resolved";
    } else if (cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
      return "the server cannot be reached, or refuses the connection";
    }
    if (cause instanceof FileSystemException files && files.getReason() != null) {
      return files.getReason();
    }
    return inWords(cause);
  }

  /** For example "access denied error". The message may contain a secret. */
  private static String inWords(Throwable failure) {
    if (failure.getClass() == IOException.class) {
      return "input/output error";
    }
    String kind = failure.getClass().getSimpleName().replaceFirst("Exception$", "Error");
    return kind.replaceAll("(?<=.)(?=[A-Z][a-z])", " ").toLowerCase(Locale.ROOT);
  }

  private static String describeTls(Throwable failure) {
    String reason = "TLS fails: the server does not speak it, or has broken the connection off";
    // The innermost cause is the most exact.
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException
          || cause instanceof CertificateNotYetValidException) {
        reason = "the server's certificate has expired or is not valid yet";
      } else if (cause instanceof CertPathBuilderException
          || (cause instanceof CertPathValidatorException invalid
              && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR)) {
        reason = "the server's certificate is from an unknown CA; check ca_file";
      } else if (cause instanceof CertificateException) {
        // Only the text tells a wrong name from other faults.
        reason =
            String.valueOf(cause.getMessage()).matches("No (subject alternative|name matching).*")
                ? "the server's certificate is for another host name; check endpoint and path_style"
                : "the server's certificate is invalid";
      }
    }
    return reason;
  }
}
