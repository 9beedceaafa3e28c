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
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
        Vector values = batch.columns().get(i);
        rowBytes += columns.get(i).stage(values.isNull(row) ? null : values.get(row));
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
    private @Nullable Object staged;

    Column(SqlType type, boolean asText, SessionContext context) {
      this.type = type;
      this.asText = asText;
      this.kind = asText ? Kind.TEXTS : Kind.of(type);
      this.context = context;
    }

    /// Converts the value of the next row, and returns about how many bytes it takes.
    long stage(@Nullable Object value) {
      staged = value;
      return switch (kind) {
        case INTEGERS, DOUBLES -> Long.BYTES;
        case BOOLEANS -> 1;
        case BLOBS -> value == null ? 2 : ((Bytes) value).array().length + 4L;
        case TEXTS -> {
          if (value == null) {
            yield 2;
          }
          String text =
              asText
                  ? TextFormats.write(type, value, context)
                  : TextFormats.writeIso(type, value, context);
          staged = text;
          yield CodedOutputStream.computeStringSizeNoTag(text) + 1L;
        }
      };
    }

    void addStaged(int row) {
      Object value = staged;
      if (value == null) {
        nulls.set(row);
      }
      switch (kind) {
        case INTEGERS ->
            values.getIntegersBuilder().addValues(value == null ? 0 : ((Number) value).longValue());
        case DOUBLES -> values.getDoublesBuilder().addValues(value == null ? 0 : (Double) value);
        case BOOLEANS -> values.getBooleansBuilder().addValues(value != null && (Boolean) value);
        case BLOBS ->
            values
                .getBlobsBuilder()
                .addValues(
                    value == null
                        ? ByteString.EMPTY
                        : UnsafeByteOperations.unsafeWrap(((Bytes) value).array()));
        case TEXTS -> values.getTextsBuilder().addValues(value == null ? "" : (String) value);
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
