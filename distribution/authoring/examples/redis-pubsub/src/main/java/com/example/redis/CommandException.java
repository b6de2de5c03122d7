package com.example.redis;

/** Refuses a command. The peer gets the message as an error, and stays connected. */
final class CommandException extends Exception {

  private static final long serialVersionUID = 1L;

  CommandException(String error) {
    super(error);
  }
}
