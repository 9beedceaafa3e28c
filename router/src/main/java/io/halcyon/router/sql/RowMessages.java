package io.halcyon.router.sql;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlColumn;
import io.halcyon.proto.v1.SqlColumns;
import io.halcyon.proto.v1.SqlRows;
import io.halcyon.proto.v1.SqlTypeInfo;
import io.halcyon.proto.v1.SqlValues;
import io.halcyon.rpc.FrameMethods;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Vector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Encodes rows as columnar messages of bounded size. Used for one batch.
final class RowMessages {
  private static final int MESSAGE_BYTES = 256 << 10;

  /// The largest message that clients accept; they cannot send a larger one either.
  private static final int ROW_BYTES_MAX = FrameMethods.FRAME_BYTES_MAX;

  /// The maximum encoding overhead of one value in a single-row message.
  private static final int VALUE_OVERHEAD = 20;

  private final List<Column> columns = new ArrayList<>();
  private long bytes;
  private int rows;

  /// @param asText whether all values are sent as text
  RowMessages(List<OutputColumn> columns, boolean asText, SessionContext context) {
    for (OutputColumn column : columns) {
      this.columns.add(new Column(column.type(), asText, context));
    }
  }

  static SqlColumns describe(List<OutputColumn> columns) {
    SqlColumns.Builder message = SqlColumns.newBuilder();
    for (OutputColumn column : columns) {
      message.addColumns(
          SqlColumn.newBuilder()
              .setName(column.name())
              .setType(describe(column.type()))
              .setModifier(column.modifier()));
    }
    return message.build();
  }

  static SqlTypeInfo describe(SqlType type) {
    return SqlTypeInfo.newBuilder().setOid(type.oid()).setName(type.displayName()).build();
  }

  /// Passes the rows to `sink`, in as many messages as needed.
  ///
  /// @throws SqlError if a row is too large to be sent
  void send(Batch batch, Consumer<SqlRows> sink) {
    for (int row = 0; row < batch.size(); row++) {
      long rowBytes = 0;
      for (int i = 0; i < columns.size(); i++) {
        rowBytes += columns.get(i).stage(batch.columns().get(i), row);
      }
      long alone = rowBytes + (long) VALUE_OVERHEAD * columns.size();
      if (alone > ROW_BYTES_MAX) {
        throw new SqlError(
                SqlState.PROGRAM_LIMIT_EXCEEDED,
                "a result row of %d bytes exceeds the gRPC limit of %d bytes"
                    .formatted(alone, ROW_BYTES_MAX))
            .withHint(
                "Read it in parts with substr, with COPY TO, or over the PostgreSQL protocol.");
      }
      if (rows > 0 && bytes + rowBytes > MESSAGE_BYTES) {
        flush(sink);
      }
      for (Column column : columns) {
        column.addStaged(rows);
      }
      bytes += rowBytes;
      rows++;
    }
    if (rows > 0) {
      flush(sink);
    }
  }

  private void flush(Consumer<SqlRows> sink) {
    SqlRows.Builder message = SqlRows.newBuilder().setCount(rows);
    columns.forEach(column -> message.addColumns(column.take()));
    rows = 0;
    bytes = 0;
    sink.accept(message.build());
  }

  private enum Kind {
    INTEGERS,
    DOUBLES,
    BOOLEANS,
    BLOBS,
    TEXTS;

    static Kind of(SqlType type) {
      return switch (type.name()) {
        case "int2", "int4", "int8", "oid" -> INTEGERS;
        case "float4", "float8" -> DOUBLES;
        case "bool" -> BOOLEANS;
        case "bytea" -> BLOBS;
        default -> TEXTS;
      };
    }
  }

  /// The values of one column in the message being built.
  private static final class Column {
    private final SqlType type;
    private final Kind kind;
    private final SessionContext context;
    private SqlValues.Builder values = SqlValues.newBuilder();
    private final BitSet nulls = new BitSet();
    private final boolean asText;

    // The staged value, in the field of the column's kind. A NULL has a placeholder.
    private boolean isNull;
    private long integer;
    private double real;
    private boolean truth;
    private ByteString encoded = ByteString.EMPTY;

    Column(SqlType type, boolean asText, SessionContext context) {
      this.type = type;
      this.asText = asText;
      this.kind = asText ? Kind.TEXTS : Kind.of(type);
      this.context = context;
    }

    /// Converts the value of the next row, and returns about how many bytes it takes.
    long stage(Vector from, int row) {
      isNull = from.isNull(row);
      return switch (kind) {
        case INTEGERS -> {
          integer = isNull ? 0 : integer(from, row);
          yield Long.BYTES;
        }
        case DOUBLES -> {
          real = isNull ? 0 : (Double) value(from, row);
          yield Double.BYTES;
        }
        case BOOLEANS -> {
          truth = !isNull && (Boolean) value(from, row);
          yield 1;
        }
        case BLOBS, TEXTS -> {
          encoded =
              isNull ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(bytes(value(from, row)));
          yield CodedOutputStream.computeBytesSize(1, encoded);
        }
      };
    }

    private static Object value(Vector from, int row) {
      return Objects.requireNonNull(from.get(row));
    }

    /// Avoids boxing.
    private static long integer(Vector from, int row) {
      if (from instanceof LongVector longs) {
        return longs.values()[row];
      }
      return from instanceof IntVector ints
          ? ints.values()[row]
          : ((Number) value(from, row)).longValue();
    }

    /// A text is encoded here, because protobuf would scan it once for its size and again to write
    /// it.
    private byte[] bytes(Object value) {
      if (kind == Kind.BLOBS) {
        return ((Bytes) value).array();
      }
      String text =
          asText
              ? TextFormats.write(type, value, context)
              : TextFormats.writeIso(type, value, context);
      return text.getBytes(StandardCharsets.UTF_8);
    }

    void addStaged(int row) {
      if (isNull) {
        nulls.set(row);
      }
      switch (kind) {
        case INTEGERS -> values.getIntegersBuilder().addValues(integer);
        case DOUBLES -> values.getDoublesBuilder().addValues(real);
        case BOOLEANS -> values.getBooleansBuilder().addValues(truth);
        case BLOBS -> values.getBlobsBuilder().addValues(encoded);
        case TEXTS -> values.getTextsBuilder().addValuesBytes(encoded);
      }
    }

    SqlValues take() {
      SqlValues taken = values.setNulls(ByteString.copyFrom(nulls.toByteArray())).build();
      values = SqlValues.newBuilder();
      nulls.clear();
      return taken;
    }
  }
}
