package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.StreamInfo;
import java.util.Optional;

/** Why a copy cannot follow its origin. It may then hold the last copy of some messages. */
public record Divergence(Kind kind, String cause) {
  public static final Divergence DELETED =
      new Divergence(Kind.DELETED, "it was deleted at the origin");
  public static final Divergence EMPTY =
      new Divergence(Kind.EMPTY, "the origin has no streams any more");
  public static final Divergence RENEWED =
      new Divergence(Kind.RENEWED, "the origin has none of the copied streams any more");

  /** What an operator can do about an origin that has lost data. */
  public static final String REMEDY = "restore the origin, or run 'open' to go on with the copies";

  /** What has become of the origin's stream. */
  public enum Kind {
    /** It is gone, and other streams are not. */
    DELETED,
    /** It is gone with all others. */
    EMPTY,
    /** It is a newer one, and all others are newer too or gone, as after the loss of a store. */
    RENEWED,
    /** It is a newer one. */
    REPLACED,
    /** It has messages that the copy cannot take any more. */
    DIFFERENT,
    /** It has gone back to an earlier state, and may have grown again. */
    OLDER
  }

  /** Whether the origin seems to have lost data, so that only the operator may let a run go on. */
  public boolean isLoss() {
    return kind == Kind.EMPTY || kind == Kind.RENEWED || kind == Kind.OLDER;
  }

  /** Whether a new copy needs the name. */
  public boolean needsName() {
    return kind != Kind.DELETED && kind != Kind.EMPTY;
  }

  /** Compares a copy that has a record with the origin. It changes nothing. */
  public static Optional<Divergence> of(Migration migration, String stream) {
    Optional<StreamInfo> origin = migration.origin().findStream(stream);
    if (origin.isEmpty()) {
      return Optional.of(DELETED);
    }
    try {
      new StreamCopy(migration, origin.get(), new Room(Room.Policy.KEEP)).requireSameHistory();
      return Optional.empty();
    } catch (DivergedException e) {
      return Optional.of(e.divergence());
    }
  }
}
