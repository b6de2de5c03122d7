package io.natrium.spring;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/** Says where the application connects to. With a bean of this type no embedded server starts. */
public interface NatsConnectionDetails extends ConnectionDetails {

  /** The URLs of the servers, separated by commas. */
  String getUrl();

  /** The user to log in as; null leaves it to {@code natrium.username}. */
  default String getUsername() {
    return null;
  }

  /** The password of that user. */
  default String getPassword() {
    return "";
  }
}
