package io.halcyon.sql.encoding;

import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.DoubleVector;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Nulls;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.ObjectVector;
import io.halcyon.sql.value.Vector;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A vector as the scan cache holds it. Integers and same-scale decimals are bit-packed,
/// low-cardinality texts are dictionary-encoded, and other values are unencoded. Immutable.
///
/// @param bytes the approximate heap size of its values
/// @param vector decodes it
public record PackedColumn(long bytes, Supplier<Vector> vector) {
  private static final int DICTIONARY_ENTRIES_MAX = 256;

  public static PackedColumn of(Vector column) {
    return switch (column) {
      case BooleanVector(boolean[] values, _, _) -> new PackedColumn(values.length, () -> column);
      case DoubleVector(double[] values, _, _) ->
          new PackedColumn((long) Double.BYTES * values.length, () -> column);
      case IntVector integers -> integers(integers);
      case LongVector(long[] values, int size, var nulls) -> {
        PackedIntegers packed = new PackedIntegers(values, size);
        yield new PackedColumn(packed.bytes(), () -> new LongVector(packed.unpack(), size, nulls));
      }
      case ObjectVector objects ->
          decimals(objects)
              .or(() -> texts(objects))
              .orElseGet(() -> new PackedColumn(SizeEstimator.of(objects.values()), () -> column));
    };
  }

  private static PackedColumn integers(IntVector column) {
    int size = column.size();
    long[] nulls = column.nulls();
    long[] wide = new long[size];
    for (int row = 0; row < size; row++) {
      wide[row] = column.values()[row];
    }
    PackedIntegers packed = new PackedIntegers(wide, size);
    return new PackedColumn(
        packed.bytes(),
        () -> {
          long[] unpacked = packed.unpack();
          int[] values = new int[size];
          for (int row = 0; row < size; row++) {
            values[row] = (int) unpacked[row];
          }
          return new IntVector(values, size, nulls);
        });
  }

  private static Optional<PackedColumn> decimals(ObjectVector column) {
    long[] digits = new long[column.size()];
    int seen = -1;
    for (int row = 0; row < digits.length; row++) {
      if (column.get(row) instanceof Numeric number
          && number.isCompact()
          && (seen < 0 || seen == number.scale())) {
        seen = number.scale();
        digits[row] = number.unscaled();
      } else if (!column.isNull(row)) {
        return Optional.empty();
      }
    }
    int scale = seen;
    return Optional.of(coded(digits, column.nulls(), 0, unscaled -> Numeric.of(unscaled, scale)));
  }

  private static Optional<PackedColumn> texts(ObjectVector column) {
    long[] codes = new long[column.size()];
    Map<String, Integer> known = new LinkedHashMap<>();
    for (int row = 0; row < codes.length; row++) {
      if (column.get(row) instanceof String text && known.size() < DICTIONARY_ENTRIES_MAX) {
        Integer code = known.putIfAbsent(text, known.size());
        codes[row] = code == null ? known.size() - 1 : code;
      } else if (!column.isNull(row)) {
        return Optional.empty();
      }
    }
    String[] dictionary = known.keySet().toArray(String[]::new);
    return Optional.of(
        coded(codes, column.nulls(), SizeEstimator.of(dictionary), code -> dictionary[(int) code]));
  }

  private static PackedColumn coded(
      long[] codes, long @Nullable [] nulls, long decoderBytes, LongFunction<Object> decoder) {
    PackedIntegers packed = new PackedIntegers(codes, codes.length);
    return new PackedColumn(
        packed.bytes() + decoderBytes,
        () -> {
          long[] unpacked = packed.unpack();
          @Nullable Object[] values = new @Nullable Object[unpacked.length];
          for (int row = 0; row < values.length; row++) {
            values[row] = Nulls.isNull(nulls, row) ? null : decoder.apply(unpacked[row]);
          }
          return new ObjectVector(values, values.length, nulls);
        });
  }
}
