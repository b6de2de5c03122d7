package io.natrium.schemas.validation;

/** The outcome of compiling a schema. */
public sealed interface Compilation {

  /** It validates documents. */
  record Compiled(CompiledSchema schema) implements Compilation {}

  /** It cannot be used; the reason is one line for its author. */
  record Failed(String reason) implements Compilation {}

  /** It refers to a key that has yet to be read. */
  record Incomplete(String key) implements Compilation {}
}
