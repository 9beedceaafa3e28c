package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.statement.ReusableBinding;
import io.halcyon.sql.type.SqlType;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The bindings of the static statements that a session's routines have run, with their variables
/// as parameters. The least recently used are evicted. Owned by the session's thread.
public final class RoutineStatementCache {
  private static final int STATEMENTS_MAX = 256;
  private static final int SIGNATURE_ENTRY_BYTES = 48;

  /// @param rowsMax the limit of a query that has none; 0 for all rows
  /// @param signature see {@link Variables.Parameters}
  private record Key(Statement statement, int rowsMax, List<Object> signature) {
    @Override
    @SuppressWarnings("ReferenceEquality") // the same text may be in bodies of different functions
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key
          && key.statement == statement
          && key.rowsMax == rowsMax
          && key.signature.equals(signature);
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(statement) + rowsMax + signature.size();
    }
  }

  private final class Entry {
    final ReusableBinding binding;
    final long ownBytes;
    long reservedBytes;
    boolean cached = true;

    Entry(Statement statement, List<SqlType> declared, int signatureSize) {
      String text = Printer.print(statement);
      this.ownBytes = PreparedMemory.estimate(text) + (long) SIGNATURE_ENTRY_BYTES * signatureSize;
      this.binding = new ReusableBinding(statement, text, declared, this::reserve);
    }

    boolean reserve(long planBytes) {
      long wanted = ownBytes + planBytes;
      if (!cached || !reservation.tryResize(reservation.bytes() + wanted - reservedBytes, 0)) {
        return false;
      }
      reservedBytes = wanted;
      return true;
    }

    void evict() {
      cached = false;
      reservation.shrink(reservedBytes);
    }
  }

  private final MemoryReservation reservation;
  private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  public RoutineStatementCache(MemoryPool pool) {
    this.reservation = pool.newReservation();
  }

  /// Returns the binding of a statement for variables with a signature. If there is no memory to
  /// cache it, it serves only one execution.
  ///
  /// @param rowsMax the limit of a query that has none; 0 for all rows
  /// @param declared the types of its parameters, which the signature must determine
  ReusableBinding binding(
      Statement statement, int rowsMax, List<Object> signature, List<SqlType> declared) {
    Key key = new Key(statement, rowsMax, signature);
    Entry entry = entries.get(key);
    if (entry == null) {
      entry = new Entry(limited(statement, rowsMax), declared, signature.size());
      while (!entries.isEmpty() && (entries.size() >= STATEMENTS_MAX || !entry.reserve(0))) {
        entries.pollFirstEntry().getValue().evict();
      }
      entry.cached = entry.reserve(0);
      if (entry.cached) {
        entries.put(key, entry);
      }
    }
    return entry.binding;
  }

  /// @param rowsMax the limit of a query that has none; 0 for all rows
  static Statement limited(Statement statement, int rowsMax) {
    return rowsMax > 0 && statement instanceof Query query
        ? query.limitedByDefault(rowsMax)
        : statement;
  }

  /// Evicts all statements.
  public void clear() {
    entries.values().forEach(Entry::evict);
    entries.clear();
  }
}
