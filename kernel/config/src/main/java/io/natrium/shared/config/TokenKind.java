package io.natrium.shared.config;

/** What a token of the configuration text is. */
enum TokenKind {
  ERROR,
  END,
  KEY,
  TEXT,
  BOOLEAN,
  INTEGER,
  DECIMAL,
  TIME,
  LIST_START,
  LIST_END,
  MAP_START,
  MAP_END,
  VARIABLE,
  INCLUDE;

  boolean isScalar() {
    return switch (this) {
      case TEXT, BOOLEAN, INTEGER, DECIMAL, TIME, VARIABLE -> true;
      default -> false;
    };
  }
}
