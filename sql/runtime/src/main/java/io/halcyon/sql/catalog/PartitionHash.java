package io.halcyon.sql.catalog;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.LetterCase;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// The hash of a partition key. It equals PostgreSQL's, because `pg_dump` copies rows straight into
/// their partitions. Stored rows depend on it, so it must never change. Stateless.
public final class PartitionHash {
  private static final long SEED = 0x7A5B22367996DCFDL;
  private static final long COMBINER = 0x49a0f4dd15e5a8e3L;
  private static final long MICROS_PER_DAY = 86_400_000_000L;
  private static final int GROUP_DIGITS = 4;
  private static final Set<SqlType> TYPES =
      Set.of(
          Types.BOOL,
          Types.INT2,
          Types.INT4,
          Types.INT8,
          Types.OID,
          Types.FLOAT4,
          Types.FLOAT8,
          Types.NUMERIC,
          Types.TEXT,
          Types.VARCHAR,
          Types.BPCHAR,
          Types.NAME,
          Types.CITEXT,
          Types.BYTEA,
          Types.MACADDR,
          Types.MACADDR8,
          Types.UUID,
          Types.DATE,
          Types.TIME,
          Types.TIMESTAMP,
          Types.TIMESTAMPTZ,
          Types.INTERVAL);

  private PartitionHash() {}

  public static boolean supports(SqlType type) {
    return TYPES.contains(type);
  }

  /// Returns the hash of a key, to be read as unsigned.
  public static long of(List<SqlType> types, List<Object> key) {
    long hash = 0;
    for (int i = 0; i < key.size(); i++) {
      if (!(key.get(i) instanceof PartitionBound.Special)) {
        hash ^= ofValue(types.get(i), key.get(i)) + COMBINER + (hash << 54) + (hash >>> 7);
      }
    }
    return hash;
  }

  private static long ofValue(SqlType type, Object value) {
    return switch (value) {
      case Boolean truth -> ofInteger(truth ? 1 : 0);
      case Integer number -> ofInteger(number);
      case Long number -> ofInteger(number);
      case Double number ->
          number == 0 ? SEED : hash(buffer(Long.BYTES).putLong(Double.doubleToLongBits(number)));
      case Numeric number -> number.isFinite() ? ofDecimal(number.decimal()) : SEED;
      case Interval(int months, int days, long micros) ->
          ofInteger((months * 30L + days) * MICROS_PER_DAY + micros);
      case UUID uuid ->
          hash(
              ByteBuffer.allocate(2 * Long.BYTES)
                  .putLong(uuid.getMostSignificantBits())
                  .putLong(uuid.getLeastSignificantBits()));
      case Bytes(byte[] bytes) -> Lookup3.hash(bytes, SEED);
      case String text ->
          Lookup3.hash(significant(type, text).getBytes(StandardCharsets.UTF_8), SEED);
      default -> throw new IllegalArgumentException("no partition hash for " + type);
    };
  }

  private static String significant(SqlType type, String text) {
    int end = text.length();
    while (type.equals(Types.BPCHAR) && end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return type.equals(Types.CITEXT) ? LetterCase.lower(text) : text.substring(0, end);
  }

  /// Equal integers of any width have the same hash.
  private static long ofInteger(long number) {
    return hash(buffer(Integer.BYTES).putInt((int) (number ^ (number >> 32) ^ (number >> 63))));
  }

  /// Hashes the significant digits in base 10,000, and the exponent of the first digit.
  private static long ofDecimal(BigDecimal number) {
    if (number.signum() == 0) {
      return SEED - 1;
    }
    BigDecimal stripped = number.abs().stripTrailingZeros();
    int fractionGroups = Math.ceilDiv(stripped.scale(), GROUP_DIGITS);
    String digits = stripped.setScale(fractionGroups * GROUP_DIGITS).unscaledValue().toString();
    int groups = Math.ceilDiv(digits.length(), GROUP_DIGITS);
    ByteBuffer bytes = buffer(groups * Short.BYTES);
    for (int end = digits.length() - (groups - 1) * GROUP_DIGITS;
        end <= digits.length();
        end += GROUP_DIGITS) {
      bytes.putShort(Short.parseShort(digits.substring(Math.max(0, end - GROUP_DIGITS), end)));
    }
    return hash(bytes) ^ (groups - fractionGroups - 1);
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static long hash(ByteBuffer bytes) {
    byte[] written = new byte[bytes.position()];
    bytes.get(0, written);
    return Lookup3.hash(written, SEED);
  }
}
