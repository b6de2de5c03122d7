package io.natrium.jetstream.cold;

import io.natrium.shared.log.Packed;

/**
 * Where a stream has last found its objects. What is not known is empty.
 *
 * @param archive the name that the configuration gives to that bucket and prefix
 * @param id what the bucket and prefix call themselves
 * @param manifest the name of the newest manifest of its own that the stream has seen there
 */
public record Location(String archive, String id, String manifest) {

  public static final Location UNKNOWN = new Location("", "", "");

  /** The same place with another manifest. */
  public Location with(String newest) {
    return new Location(archive, id, newest);
  }

  /** Writes it. */
  public void write(Packed to) {
    to.putText(archive);
    to.putText(id);
    to.putText(manifest);
  }

  /** Reads what {@link #write} wrote. */
  public static Location read(Packed from) {
    return new Location(from.getText(), from.getText(), from.getText());
  }
}
