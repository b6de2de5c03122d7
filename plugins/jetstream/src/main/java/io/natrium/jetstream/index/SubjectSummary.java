package io.natrium.jetstream.index;

/** What is known about the subjects of some messages without looking at each. */
public interface SubjectSummary {

  /** False if no message has the subject. */
  boolean mayHave(int subject);

  /** False if no message has a subject with a number from one to another. */
  boolean mayHaveBetween(int min, int max);
}
