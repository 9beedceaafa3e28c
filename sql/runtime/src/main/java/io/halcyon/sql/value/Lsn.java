package io.halcyon.sql.value;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.math.BigDecimal;

/// A value of `pg_lsn`. Monitoring tools name the type in their queries of the replication views,
/// which are empty; it can be read, written and subtracted, but not compared or stored.
///
/// @param position unsigned
public record Lsn(long position) {
  /// @throws SqlError 22P02 unless the text is two hexadecimal numbers around a slash
  public static Lsn parse(String text) {
    if (!text.matches("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}")) {
      throw new SqlError(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "invalid input syntax for type pg_lsn: \"%s\"".formatted(text));
    }
    int slash = text.indexOf('/');
    return new Lsn(
        (Long.parseLong(text, 0, slash, 16) << Integer.SIZE)
            | Long.parseLong(text, slash + 1, text.length(), 16));
  }

  /// Returns the distance in bytes.
  public Numeric minus(Lsn other) {
    return Numeric.of(decimal().subtract(other.decimal()));
  }

  private BigDecimal decimal() {
    return new BigDecimal(Long.toUnsignedString(position));
  }

  @Override
  public String toString() {
    return "%X/%X".formatted(position >>> Integer.SIZE, (int) position);
  }
}
