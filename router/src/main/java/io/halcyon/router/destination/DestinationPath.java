package io.halcyon.router.destination;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.regex.Pattern;

/// A place within a destination, as a job's specification stores it. It holds neither a location
/// nor a credential. Immutable.
///
/// @param path folders separated by slashes, or a topic; empty for the destination itself
/// @param identity a digest of what the name meant to all routers when the job was submitted
public record DestinationPath(String name, String path, String identity) {
  private static final int PATH_LENGTH_MAX = 120;
  private static final Pattern FORM =
      Pattern.compile("([A-Za-z0-9_][A-Za-z0-9._=:+-]*(/[A-Za-z0-9_][A-Za-z0-9._=:+-]*)*)?");

  /// @throws SqlError 22023 if the path could lead out of the destination
  public DestinationPath {
    if (path.length() > PATH_LENGTH_MAX || !FORM.matcher(path).matches()) {
      throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE,
              "invalid path within destination \"%s\"".formatted(name))
          .withHint(
              "A path has at most %d characters. Each part begins with a letter, a digit or _, and goes on with those and . = : + -"
                  .formatted(PATH_LENGTH_MAX));
    }
  }

  /// Returns another path of the same destination.
  public DestinationPath withPath(String other) {
    return new DestinationPath(name, other, identity);
  }

  /// Returns the name and the path, as `SHOW JOBS` shows them.
  public String target() {
    return path.isEmpty() ? name : name + "/" + path;
  }
}
