package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/// A value of `pg_lsn`: a position in the order of commits.
///
/// Layout: `commit timestamp (60 bits) | offset (4 bits)`. A commit is at offset 14 of its
/// timestamp and ends at offset 15. Its messages take the lower offsets.
///
/// @param position unsigned
public record Lsn(long position) implements Comparable<Lsn> {
  /// PostgreSQL's invalid position.
  public static final Lsn NONE = new Lsn(0);

  private static final int OFFSET_BITS = 4;
  private static final int COMMIT = 14;
  private static final int END = 15;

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

  /// Returns the position of the commit at a timestamp.
  public static Lsn ofCommit(long timestamp) {
    return new Lsn((timestamp << OFFSET_BITS) | COMMIT);
  }

  /// Returns the position above all commits at or below a timestamp, and below all others.
  public static Lsn after(long timestamp) {
    return new Lsn((timestamp << OFFSET_BITS) | END);
  }

  /// Returns the position of a transaction's message. Those of a large transaction reach down into
  /// earlier timestamps, but never equal the position of a commit or of its end.
  ///
  /// @param following how many messages lie between this one and the commit
  public static Lsn ofMessage(long timestamp, long following) {
    return new Lsn(
        ((timestamp - following / COMMIT) << OFFSET_BITS) | (COMMIT - 1 - following % COMMIT));
  }

  /// Returns the greatest timestamp whose commit lies below this position; 0 if there is none.
  public long timestamp() {
    return Long.compareUnsigned(position, END) < 0 ? 0 : (position - END) >>> OFFSET_BITS;
  }

  /// Returns the distance, which PostgreSQL counts in bytes.
  public Numeric minus(Lsn other) {
    return Numeric.of(decimal().subtract(other.decimal()));
  }

  /// @throws SqlError 22023 if the result is out of range
  public Lsn plus(Numeric distance) {
    if (!distance.isFinite()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "cannot add %s to pg_lsn".formatted(distance));
    }
    BigInteger sum =
        decimal().add(distance.decimal()).setScale(0, RoundingMode.HALF_UP).toBigInteger();
    if (sum.signum() < 0 || sum.bitLength() > Long.SIZE) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "pg_lsn out of range");
    }
    return new Lsn(sum.longValue());
  }

  public boolean isNone() {
    return position == 0;
  }

  public Lsn max(Lsn other) {
    return compareTo(other) >= 0 ? this : other;
  }

  public Lsn min(Lsn other) {
    return compareTo(other) <= 0 ? this : other;
  }

  private BigDecimal decimal() {
    return new BigDecimal(Long.toUnsignedString(position));
  }

  @Override
  public int compareTo(Lsn other) {
    return Long.compareUnsigned(position, other.position);
  }

  @Override
  public String toString() {
    return "%X/%X".formatted(position >>> Integer.SIZE, (int) position);
  }
}
