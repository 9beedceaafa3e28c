package io.halcyon.sql.session;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.DoubleVector;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.ObjectVector;
import io.halcyon.sql.value.Vector;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A checksum of what a statement tells its client. It depends on the order of rows, but not on how
/// they are divided into batches. Values that the client can tell apart, such as 1.0 and 1.00,
/// differ here too. Owned by the session's thread.
final class ResultChecksum {
  /// The seed is secret, so that no user can choose two results with the same checksum.
  private static final Hasher64 HASHER = Hashing.komihash5_0(Randomness.identity());

  private final HashStream64 hash = HASHER.hashStream();
  private final Supplier<SessionContext> contexts;
  private @Nullable SessionContext context;
  // For each column, whether its values stand for names that the catalog supplies.
  private boolean[] named = {};
  private List<OutputColumn> columns = List.of();

  ResultChecksum(Supplier<SessionContext> contexts) {
    this.contexts = contexts;
  }

  long value() {
    return hash.getAsLong();
  }

  /// Adds a message without rows.
  ///
  /// @param kind tells the message from others with the same text
  void add(char kind, String text) {
    hash.putChar(kind).putString(text);
  }

  void addBytes(byte[] row) {
    hash.putChar('d').putByteArray(row);
  }

  void addReport(char kind, SqlError report) {
    add(kind, report.sqlState());
    hash.putString(report.message())
        .putString(Objects.requireNonNullElse(report.detail(), ""))
        .putString(Objects.requireNonNullElse(report.hint(), ""))
        .putString(Objects.requireNonNullElse(report.context(), ""))
        .putString(String.valueOf(report.subject()));
  }

  /// Leaves out the tables of the columns, whose ids differ if the transaction has created them.
  void addColumns(List<OutputColumn> described) {
    hash.putChar('T').putInt(described.size());
    described.forEach(column -> hash.putString(column.name()).putInt(column.type().oid()));
  }

  @SuppressWarnings("ReferenceEquality") // a cache of the last list
  void addRow(List<OutputColumn> described, Batch rows, int row) {
    if (described != columns) {
      columns = described;
      named = new boolean[described.size()];
      for (int i = 0; i < named.length; i++) {
        SqlType type = described.get(i).type();
        named[i] = Types.namesObjects(type) || Types.find(type.oid()) == null;
      }
    }
    hash.putChar('D');
    for (int i = 0; i < named.length; i++) {
      Vector values = rows.columns().get(i);
      boolean isNull = values.isNull(row);
      hash.putBoolean(isNull);
      if (isNull) {
        continue;
      }
      SqlType type = described.get(i).type();
      if (named[i]) {
        addText(type, Objects.requireNonNull(values.get(row)));
      } else {
        addValue(type, values, row);
      }
    }
  }

  private void addValue(SqlType type, Vector values, int row) {
    switch (values) {
      case BooleanVector booleans -> hash.putBoolean(booleans.values()[row]);
      case IntVector ints -> hash.putInt(ints.values()[row]);
      case LongVector longs -> hash.putLong(longs.values()[row]);
      case DoubleVector doubles -> hash.putLong(Double.doubleToLongBits(doubles.values()[row]));
      case ObjectVector objects -> addObject(type, Objects.requireNonNull(objects.values()[row]));
    }
  }

  private void addObject(SqlType type, Object value) {
    switch (value) {
      case String text -> hash.putString(text);
      case Bytes(byte[] array) -> hash.putByteArray(array);
      case UUID id -> hash.putUUID(id);
      case Numeric number when number.isCompact() ->
          hash.putBoolean(true).putLong(number.unscaled()).putInt(number.scale());
      default -> addText(type, value);
    }
  }

  private void addText(SqlType type, Object value) {
    if (context == null) {
      context = contexts.get();
    }
    hash.putBoolean(false).putString(TextFormats.write(type, value, context));
  }
}
