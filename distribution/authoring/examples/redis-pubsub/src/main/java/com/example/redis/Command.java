package com.example.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.subject.Subjects;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Locale;

/** A command of a peer, with its name in capitals. */
record Command(String name, List<byte[]> arguments) {

  /** Other servers get a subject in a control line, which has 4 KiB by default. */
  private static final int MAX_SUBJECT = 1024;

  static Command of(List<byte[]> words) {
    String name = new String(words.get(0), US_ASCII).toUpperCase(Locale.ROOT);
    return new Command(name, List.copyOf(words.subList(1, words.size())));
  }

  int count() {
    return arguments.size();
  }

  void requireCount(boolean isRight) throws CommandException {
    if (!isRight) {
      throw new CommandException("ERR wrong number of arguments for '" + name + "' command");
    }
  }

  String text(int index) throws CommandException {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(arguments.get(index))).toString();
    } catch (CharacterCodingException binary) {
      throw new CommandException("ERR argument " + (index + 1) + " is not UTF-8");
    }
  }

  /** A channel or a key is the subject of the same name. */
  String subject(int index) throws CommandException {
    String subject = text(index);
    if (arguments.get(index).length > MAX_SUBJECT || !Subjects.isValidLiteral(subject)) {
      throw new CommandException(
          "ERR a name must be a NATS subject of at most "
              + MAX_SUBJECT
              + " bytes, without spaces, wildcards or empty parts");
    }
    return subject;
  }

  /** The star of Redis also matches dots, so only one at the end has an equivalent in NATS. */
  String filter(int index) throws CommandException {
    String pattern = text(index);
    boolean isOpen = pattern.equals("*") || pattern.endsWith(".*");
    String fixed = isOpen ? pattern.substring(0, pattern.length() - 1) : pattern;
    String filter = isOpen ? fixed + ">" : fixed;
    if (arguments.get(index).length > MAX_SUBJECT
        || fixed.chars().anyMatch(each -> "*?[\\>".indexOf(each) >= 0)
        || !Subjects.isValid(filter)) {
      throw new CommandException("ERR a pattern must be *, a NATS subject, or one followed by .*");
    }
    return filter;
  }
}
