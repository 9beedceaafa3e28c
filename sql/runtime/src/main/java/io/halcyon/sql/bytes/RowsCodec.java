package io.halcyon.sql.bytes;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.DoubleVector;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Nulls;
import io.halcyon.sql.value.ObjectVector;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serializes batches column by column: `rows`, then for each column `1 if any is NULL | null
/// bitmap (8 B per 64 rows) | values`. Numbers have a fixed size. Objects are length-prefixed and
/// encoded by {@link ValueCodec}. Both sides must know the types. Stateless.
public final class RowsCodec {
  private static final int ROWS_MAX = 1 << 20;

  private RowsCodec() {}

  public static void write(Batch batch, List<SqlType> types, ByteSink out) {
    int rows = batch.size();
    out.unsigned(rows);
    for (int i = 0; i < types.size(); i++) {
      Vector column = batch.columns().get(i);
      long[] nulls = column.nulls();
      out.octet(nulls == null ? 0 : 1);
      if (nulls != null) {
        for (int word = 0; word < Nulls.none(rows).length; word++) {
          out.fixed64(word < nulls.length ? nulls[word] : 0);
        }
      }
      values(column, types.get(i), rows, out);
    }
  }

  private static void values(Vector column, SqlType type, int rows, ByteSink out) {
    switch (column) {
      case IntVector(int[] values, _, _) -> {
        for (int row = 0; row < rows; row++) {
          out.fixed32(values[row]);
        }
      }
      case LongVector(long[] values, _, _) -> {
        for (int row = 0; row < rows; row++) {
          out.fixed64(values[row]);
        }
      }
      case DoubleVector(double[] values, _, _) -> {
        for (int row = 0; row < rows; row++) {
          out.fixed64(Double.doubleToRawLongBits(values[row]));
        }
      }
      case BooleanVector(boolean[] values, _, _) -> {
        for (int row = 0; row < rows; row++) {
          out.octet(values[row] ? 1 : 0);
        }
      }
      case ObjectVector(var values, _, _) -> {
        ByteSink bytes = new ByteSink();
        for (int row = 0; row < rows; row++) {
          Object value = column.isNull(row) ? null : values[row];
          bytes.reset();
          if (value != null) {
            ValueCodec.write(type, value, bytes);
          }
          out.unsigned(bytes.length());
          out.append(bytes);
        }
      }
    }
  }

  /// @throws io.halcyon.sql.error.SqlError if the bytes are not the output of {@link #write}
  public static Batch read(List<SqlType> types, ByteSource in) {
    long rows = in.unsigned();
    if (rows < 0 || rows > ROWS_MAX || (!types.isEmpty() && rows > in.remaining())) {
      throw ValueCodec.corrupted("batch");
    }
    List<Vector> columns = new ArrayList<>(types.size());
    for (SqlType type : types) {
      columns.add(column(type, (int) rows, in));
    }
    return new Batch((int) rows, columns);
  }

  private static Vector column(SqlType type, int rows, ByteSource in) {
    long[] nulls = null;
    if (in.octet() != 0) {
      nulls = Nulls.none(rows);
      for (int word = 0; word < nulls.length; word++) {
        nulls[word] = in.fixed64();
      }
    }
    return switch (type.physicalType()) {
      case INT -> {
        int[] values = new int[rows];
        for (int row = 0; row < rows; row++) {
          values[row] = in.fixed32();
        }
        yield new IntVector(values, rows, nulls);
      }
      case LONG -> {
        long[] values = new long[rows];
        for (int row = 0; row < rows; row++) {
          values[row] = in.fixed64();
        }
        yield new LongVector(values, rows, nulls);
      }
      case DOUBLE -> {
        double[] values = new double[rows];
        for (int row = 0; row < rows; row++) {
          values[row] = Double.longBitsToDouble(in.fixed64());
        }
        yield new DoubleVector(values, rows, nulls);
      }
      case BOOLEAN -> {
        boolean[] values = new boolean[rows];
        for (int row = 0; row < rows; row++) {
          values[row] = in.octet() != 0;
        }
        yield new BooleanVector(values, rows, nulls);
      }
      case OBJECT -> objects(type, rows, nulls, in);
    };
  }

  private static Vector objects(SqlType type, int rows, long @Nullable [] nulls, ByteSource in) {
    @Nullable Object[] values = new @Nullable Object[rows];
    for (int row = 0; row < rows; row++) {
      ByteSource value = in.slice((int) in.unsigned());
      values[row] = Nulls.isNull(nulls, row) ? null : ValueCodec.read(type, value);
    }
    return new ObjectVector(values, rows, nulls);
  }
}
