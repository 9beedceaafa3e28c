package io.halcyon.sql.evaluate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.DoubleVector;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.ObjectVector;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A stable sort of rows, one key at a time: all rows by the first key, then each run of ties by
/// the next.
///
/// It avoids comparisons where possible. Each value gets an order-preserving 64-bit code, and the
/// codes are radix-sorted (Knuth, The Art of Computer Programming, volume 3, 5.2.5). A text's code
/// covers four characters; ties continue with the next four. Used for one sort.
public final class RowSort {
  /// Smaller ranges use insertion sort.
  private static final int RADIX_ROWS_MIN = 64;

  private static final int CODE_CHARS = Long.SIZE / Character.SIZE;

  /// Texts with a common prefix of this length fall back to comparison.
  private static final int CODED_CHARS_MAX = 64;

  /// What equal codes imply about their values.
  private enum Code {
    EXACT,
    TEXT,
    ROUGH,
    NONE
  }

  private final List<Vector> columns;
  private final List<SortKey> keys;
  private final List<Comparator<@Nullable Object>> orders;
  private final int[] rows;
  private final long[] codes;
  private final int[] spareRows;
  private final long[] spareCodes;

  private RowSort(List<Vector> columns, List<SortKey> keys, int count) {
    this.columns = columns;
    this.keys = keys;
    this.orders = Lists.map(keys, RowOrder::values);
    this.rows = IntStream.range(0, count).toArray();
    this.codes = new long[count];
    this.spareRows = new int[count];
    this.spareCodes = new long[count];
  }

  /// Returns the row indexes in sorted order.
  ///
  /// @param columns the values of each key
  public static int[] of(List<Vector> columns, List<SortKey> keys, int count) {
    RowSort sort = new RowSort(columns, keys, count);
    sort.by(0, 0, count);
    return sort.rows;
  }

  /// Sorts a range of rows by a key and all later keys.
  private void by(int key, int from, int to) {
    if (to - from < 2 || key == keys.size()) {
      return;
    }
    int nulls = setNullsApart(key, from, to);
    if (keys.get(key).nullsFirst()) {
      by(key + 1, from, from + nulls);
      byValues(key, from + nulls, to, 0);
    } else {
      byValues(key, from, to - nulls, 0);
      by(key + 1, to - nulls, to);
    }
  }

  /// Moves the NULLs to the start or the end, as the key specifies, and returns their count.
  private int setNullsApart(int key, int from, int to) {
    Vector column = columns.get(key);
    if (column.nulls() == null) {
      return 0;
    }
    boolean nullsFirst = keys.get(key).nullsFirst();
    int first = from;
    int last = 0;
    for (int i = from; i < to; i++) {
      if (column.isNull(rows[i]) == nullsFirst) {
        rows[first++] = rows[i];
      } else {
        spareRows[last++] = rows[i];
      }
    }
    System.arraycopy(spareRows, 0, rows, first, last);
    return nullsFirst ? first - from : last;
  }

  /// @param chars for texts, the length of the values' common prefix
  private void byValues(int key, int from, int to, int chars) {
    if (to - from < 2) {
      return;
    }
    Code kind = kind(keys.get(key).expression().type());
    if (kind == Code.NONE) {
      byComparing(key, from, to);
      return;
    }
    Vector column = columns.get(key);
    long turned = keys.get(key).descending() ? -1 : 0;
    for (int i = from; i < to; i++) {
      codes[i] = code(column, rows[i], chars) ^ turned;
    }
    byCodes(from, to);
    for (int start = from, end; start < to; start = end) {
      long code = codes[start];
      end = start + 1;
      while (end < to && codes[end] == code) {
        end++;
      }
      if (kind == Code.EXACT) {
        by(key + 1, start, end);
      } else if (kind == Code.TEXT && (char) (code ^ turned) != 0 && chars < CODED_CHARS_MAX) {
        byValues(key, start, end, chars + CODE_CHARS);
      } else if (end - start > 1) {
        byComparing(key, start, end);
      }
    }
  }

  private static Code kind(SqlType type) {
    if (type.physicalType() != PhysicalType.OBJECT) {
      return Code.EXACT;
    }
    return switch (type.name()) {
      case "text", "varchar", "name" -> type.hasLinguisticOrder() ? Code.NONE : Code.TEXT;
      case "numeric", "uuid" -> Code.ROUGH;
      default -> Code.NONE;
    };
  }

  /// Returns an unsigned code that is at least the code of any smaller value.
  private static long code(Vector column, int row, int chars) {
    return switch (column) {
      case BooleanVector values -> values.values()[row] ? 1 : 0;
      case IntVector values -> (long) values.values()[row] - Integer.MIN_VALUE;
      case LongVector values -> values.values()[row] ^ Long.MIN_VALUE;
      case DoubleVector values -> code(values.values()[row]);
      case ObjectVector values ->
          switch (Objects.requireNonNull(values.values()[row])) {
            case String text -> code(text, chars);
            case Numeric number -> code(number.doubleValue());
            case UUID uuid -> uuid.getMostSignificantBits();
            default -> throw new IllegalStateException("a value without a code");
          };
    };
  }

  /// Both zeros have the same code. So do all NaNs, which sort last.
  private static long code(double value) {
    long bits = Double.doubleToLongBits(value + 0.0);
    return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
  }

  /// Surrogates are moved above all other characters, as their code points are.
  private static long code(String text, int from) {
    long code = 0;
    for (int i = from; i < from + CODE_CHARS; i++) {
      int c = i < text.length() ? text.charAt(i) : 0;
      if (c >= Character.MIN_SURROGATE) {
        c += c > Character.MAX_SURROGATE ? -0x800 : 0x2000;
      }
      code = code << Character.SIZE | c;
    }
    return code;
  }

  private void byCodes(int from, int to) {
    long differing = 0;
    boolean sorted = true;
    for (int i = from + 1; i < to; i++) {
      differing |= codes[i] ^ codes[from];
      sorted &= Long.compareUnsigned(codes[i - 1], codes[i]) <= 0;
    }
    if (sorted) {
      return;
    }
    if (to - from < RADIX_ROWS_MIN) {
      byInsertion(from, to);
      return;
    }
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      if ((differing >>> shift & 0xff) != 0) {
        byByte(from, to, shift);
      }
    }
  }

  private void byInsertion(int from, int to) {
    for (int i = from + 1; i < to; i++) {
      long code = codes[i];
      int row = rows[i];
      int at = i;
      for (; at > from && Long.compareUnsigned(codes[at - 1], code) > 0; at--) {
        codes[at] = codes[at - 1];
        rows[at] = rows[at - 1];
      }
      codes[at] = code;
      rows[at] = row;
    }
  }

  private void byByte(int from, int to, int shift) {
    int[] starts = new int[(1 << Byte.SIZE) + 1];
    for (int i = from; i < to; i++) {
      starts[(int) (codes[i] >>> shift & 0xff) + 1]++;
    }
    for (int i = 1; i < starts.length; i++) {
      starts[i] += starts[i - 1];
    }
    for (int i = from; i < to; i++) {
      int at = starts[(int) (codes[i] >>> shift & 0xff)]++;
      spareCodes[at] = codes[i];
      spareRows[at] = rows[i];
    }
    System.arraycopy(spareCodes, 0, codes, from, to - from);
    System.arraycopy(spareRows, 0, rows, from, to - from);
  }

  private void byComparing(int key, int from, int to) {
    Vector column = columns.get(key);
    Comparator<@Nullable Object> values = orders.get(key);
    Comparator<Integer> order = (a, b) -> values.compare(column.get(a), column.get(b));
    Integer[] boxed = new Integer[to - from];
    Arrays.setAll(boxed, i -> rows[from + i]);
    Arrays.sort(boxed, order);
    for (int i = 0; i < boxed.length; i++) {
      rows[from + i] = boxed[i];
    }
    if (key + 1 < keys.size()) {
      int start = 0;
      for (int i = 1; i <= boxed.length; i++) {
        if (i == boxed.length || order.compare(boxed[start], boxed[i]) != 0) {
          by(key + 1, from + start, from + i);
          start = i;
        }
      }
    }
  }
}
