package io.halcyon.sql.memory;

import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BitString;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Cube;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.ObjectVector;
import io.halcyon.sql.value.ParsedQuery;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Tid;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsVector;
import io.halcyon.sql.value.Vector;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Estimates the heap size of rows and values. Stateless.
public final class SizeEstimator {
  private static final int CELL_BYTES = 8;
  private static final int OBJECT_BYTES = 48;
  // The overhead of a batch and of each of its columns, which dominates a batch of one row.
  private static final int BATCH_BYTES = 64;
  private static final int COLUMN_BYTES = 64;

  private SizeEstimator() {}

  public static long of(Batch rows) {
    long size = BATCH_BYTES;
    for (Vector column : rows.columns()) {
      size += COLUMN_BYTES + (long) CELL_BYTES * rows.size();
      if (column instanceof ObjectVector objects) {
        for (int row = 0; row < rows.size(); row++) {
          size += ofValue(objects.values()[row]);
        }
      }
    }
    return size;
  }

  /// Returns the size of a value, excluding its slot in a column.
  public static long ofValue(@Nullable Object value) {
    // Frequent types come first, because the cases are tested in order.
    return switch (value) {
      case null -> 0;
      case String text -> OBJECT_BYTES + text.length();
      case Numeric number -> OBJECT_BYTES + digits(number);
      case Number _, UUID _, Interval _ -> OBJECT_BYTES;
      case Bytes(byte[] array) -> OBJECT_BYTES + array.length;
      case Tid tid -> 2L * OBJECT_BYTES + tid.number().bitLength() / Byte.SIZE;
      case DenseVector vector -> OBJECT_BYTES + (long) Float.BYTES * vector.dimensions();
      case BitString(String digits) -> OBJECT_BYTES + digits.length();
      case Cube cube -> 2 * (OBJECT_BYTES + (long) Double.BYTES * cube.dimensions());
      case ParsedQuery query -> 2L * OBJECT_BYTES * query.nodes();
      case SqlArray array -> OBJECT_BYTES + of(array.elements());
      case TsVector vector -> OBJECT_BYTES * (1 + 3L * vector.lexemes().size() + vector.words());
      case TsQuery query -> OBJECT_BYTES * (1 + 2L * query.nodes()) + query.chars();
      case Ranges ranges -> of(ranges);
      case Row row -> OBJECT_BYTES + of(row.values());
      case Json json -> of(json);
      default -> OBJECT_BYTES;
    };
  }

  /// Returns the size of a row's values.
  public static long of(@Nullable Object[] values) {
    long size = (long) CELL_BYTES * values.length;
    for (Object value : values) {
      size += ofValue(value);
    }
    return size;
  }

  private static long of(Ranges ranges) {
    long size = OBJECT_BYTES;
    for (Range part : ranges.parts()) {
      size += OBJECT_BYTES + ofValue(part.lower().value()) + ofValue(part.upper().value());
    }
    return size;
  }

  private static long digits(Numeric number) {
    return number.isFinite() && !number.isCompact() ? number.decimal().precision() / 2 : 0;
  }

  private static long of(Json json) {
    Json.Stored stored = json.stored();
    if (stored != null) {
      // Includes the tree, which may be built after the value has been accounted for.
      return (long) OBJECT_BYTES * stored.parts() + 2L * stored.text().length();
    }
    long size = OBJECT_BYTES;
    switch (json) {
      case Json.Null _, Json.Bool _ -> {
        // These have no payload.
      }
      case Json.Numeral(Numeric number) -> size += digits(number);
      case Json.Text(String text) -> size += text.length();
      case Json.Array(var elements) -> {
        for (Json element : elements) {
          size += of(element);
        }
      }
      case Json.Members(var members) -> {
        for (var member : members.entrySet()) {
          size += OBJECT_BYTES + member.getKey().length() + of(member.getValue());
        }
      }
    }
    return size;
  }
}
