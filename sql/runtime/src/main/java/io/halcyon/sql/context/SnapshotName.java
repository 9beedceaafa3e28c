package io.halcyon.sql.context;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// The snapshot identifier of `pg_export_snapshot()`. It is the snapshot's timestamp, so every
/// router can import it. Stateless.
public final class SnapshotName {
  private static final Pattern FORM = Pattern.compile("(?!0+$)[0-7][0-9A-F]{15}");

  private SnapshotName() {}

  /// @param timestamp packed
  public static String of(long timestamp) {
    return HexFormat.of().withUpperCase().toHexDigits(timestamp);
  }

  /// Returns the packed timestamp.
  ///
  /// @throws SqlError 22023 if the identifier is invalid
  public static long parse(String name) {
    if (!FORM.matcher(name).matches()) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "invalid snapshot identifier: \"%s\"".formatted(name));
    }
    return HexFormat.fromHexDigitsToLong(name);
  }
}
