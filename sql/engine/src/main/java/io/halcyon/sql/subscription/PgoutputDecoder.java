package io.halcyon.sql.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.value.Lsn;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decodes version 1 of the `pgoutput` protocol, with values as text (PostgreSQL's manual, "Logical
/// Replication Message Formats"). Owned by one thread.
public final class PgoutputDecoder {
  private static final int CHANGE_BYTES = 128;
  private static final int COLUMN_BYTES = 48;
  private static final int IDENTITY_COLUMN = 1;
  private static final int RESTART_IDENTITY = 2;

  private final Map<Integer, StreamMessage.SourceTable> tables = new HashMap<>();
  private Lsn finishLsn = Lsn.NONE;

  /// Returns null for a message that only describes later ones.
  ///
  /// @throws SqlError 08P01 if the message is malformed
  public @Nullable StreamMessage decode(ByteBuffer in) {
    try {
      return message(in);
    } catch (BufferUnderflowException e) {
      throw malformed("a truncated message");
    }
  }

  private @Nullable StreamMessage message(ByteBuffer in) {
    int kind = in.get();
    return switch (kind) {
      case 'B' -> {
        finishLsn = new Lsn(in.getLong());
        yield new StreamMessage.Begin(finishLsn);
      }
      case 'C' -> {
        // The flags and the finish LSN.
        var _ = in.get();
        var _ = in.getLong();
        yield new StreamMessage.Commit(new Lsn(in.getLong()), in.getLong());
      }
      case 'R' -> {
        tables.put(in.getInt(), description(in));
        yield null;
      }
      case 'I', 'U', 'D' -> rowChange(kind, in);
      case 'T' -> truncate(in);
      // Values are read as the local column's type, and every origin is applied.
      case 'Y', 'O' -> null;
      default -> throw malformed("a message of unknown type " + kind);
    };
  }

  private static StreamMessage.SourceTable description(ByteBuffer in) {
    String schema = name(in);
    String name = name(in);
    boolean full = in.get() == 'f';
    List<String> columns = new ArrayList<>();
    List<Integer> identity = new ArrayList<>();
    int count = in.getShort();
    for (int i = 0; i < count; i++) {
      if ((in.get() & IDENTITY_COLUMN) != 0 || full) {
        identity.add(i);
      }
      columns.add(name(in));
      // The type and its modifier.
      var _ = in.getLong();
    }
    return new StreamMessage.SourceTable(
        schema.isEmpty() ? "pg_catalog" : schema,
        name,
        List.copyOf(columns),
        List.copyOf(identity),
        full);
  }

  private StreamMessage rowChange(int kind, ByteBuffer in) {
    int length = in.remaining();
    StreamMessage.SourceTable table = table(in);
    int bytes = CHANGE_BYTES + length + COLUMN_BYTES * table.columns().size();
    boolean hasOld = in.get() != 'N';
    if (kind == 'I' ? hasOld : (kind == 'D' && !hasOld)) {
      throw malformed("a change with the wrong kind of row");
    }
    StreamMessage.Tuple first = tuple(in, table);
    if (kind == 'U' && hasOld) {
      var _ = in.get();
      return new StreamMessage.RowChange(finishLsn, table, first, tuple(in, table), bytes);
    }
    // An update that keeps the replica identity has no old row.
    return new StreamMessage.RowChange(
        finishLsn, table, kind == 'I' ? null : first, kind == 'D' ? null : first, bytes);
  }

  private StreamMessage truncate(ByteBuffer in) {
    int count = in.getInt();
    boolean restartIdentity = (in.get() & RESTART_IDENTITY) != 0;
    List<StreamMessage.SourceTable> truncated = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      truncated.add(table(in));
    }
    return new StreamMessage.Truncate(finishLsn, List.copyOf(truncated), restartIdentity);
  }

  private StreamMessage.SourceTable table(ByteBuffer in) {
    StreamMessage.SourceTable table = tables.get(in.getInt());
    if (table == null) {
      throw malformed("a change of a table that it has not described");
    }
    return table;
  }

  private static StreamMessage.Tuple tuple(ByteBuffer in, StreamMessage.SourceTable table) {
    int count = in.getShort();
    if (count != table.columns().size()) {
      throw malformed("a row of " + table.qualifiedName() + " with the wrong number of columns");
    }
    List<@Nullable String> texts = new ArrayList<>(count);
    Set<Integer> unchanged = new HashSet<>();
    for (int i = 0; i < count; i++) {
      switch (in.get()) {
        case 't' -> texts.add(text(in, in.getInt()));
        case 'n' -> texts.add(null);
        case 'u' -> {
          texts.add(null);
          unchanged.add(i);
        }
        default -> throw malformed("a value that is not text");
      }
    }
    return new StreamMessage.Tuple(texts, Set.copyOf(unchanged));
  }

  /// Reads a string that ends with a zero byte.
  private static String name(ByteBuffer in) {
    int end = in.position();
    while (end < in.limit() && in.get(end) != 0) {
      end++;
    }
    String name = text(in, end - in.position());
    var _ = in.get();
    return name;
  }

  private static String text(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return Encoding.UTF8.decode(bytes, 0, length);
  }

  private static SqlError malformed(String what) {
    return new SqlError(SqlState.PROTOCOL_VIOLATION, "the publisher has sent " + what);
  }
}
