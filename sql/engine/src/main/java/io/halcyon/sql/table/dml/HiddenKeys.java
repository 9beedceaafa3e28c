package io.halcyon.sql.table.dml;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.storage.LockHints;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Adjusts the random keys of a transaction's new rows in tables without a primary key, so that the
/// rows lie on a shard that its commit needs anyway. The result depends only on the key that was
/// drawn and on that shard, so a replay finds the same. Owned by the session's thread.
final class HiddenKeys {
  /// A second phase is negligible beside more rows than this, and they would load one shard.
  private static final int ROWS_MAX = 100;

  private final LockHints transaction;
  private final LongFunction<TableLayout> layouts;
  private final AscendingKeys ascending = new AscendingKeys();
  private long rowCount;

  HiddenKeys(LockHints transaction, LongFunction<TableLayout> layouts) {
    this.layouts = layouts;
    this.transaction = transaction;
  }

  /// Returns new rows with their final keys.
  Batch place(TableDescriptor table, Batch rows, SessionContext session) {
    if (table.hasPrimaryKey() || rows.size() == 0) {
      return rows;
    }
    int ordinal = table.ordinal(table.primary().columns().getFirst());
    if (!table.columns().get(ordinal).hidden()) {
      return rows;
    }
    if (table.temporary() || table.colocated()) {
      return inOrder(table, rows, session);
    }
    rowCount += rows.size();
    if (rowCount > ROWS_MAX) {
      return rows;
    }
    EntryLayout index = layouts.apply(table.id()).rows();
    VectorBuilder keys = new VectorBuilder(Types.UUID.physicalType(), rows.size());
    for (int row = 0; row < rows.size(); row++) {
      UUID drawn = (UUID) Objects.requireNonNull(rows.columns().get(ordinal).get(row));
      IntFunction<byte[]> candidates =
          number -> {
            @Nullable Object[] values = new @Nullable Object[table.columns().size()];
            values[ordinal] = candidate(drawn, number);
            return index.key(values, new @Nullable Object[0]);
          };
      keys.add(candidate(drawn, transaction.chooseKey(candidates)));
    }
    List<Vector> columns = new ArrayList<>(rows.columns());
    columns.set(ordinal, keys.build());
    return new Batch(rows.size(), columns);
  }

  /// Returns new rows with ascending hidden keys, if their table has such keys and is not spread.
  Batch inOrder(TableDescriptor table, Batch rows, SessionContext session) {
    if (table.hasPrimaryKey() || rows.size() == 0 || !(table.temporary() || table.colocated())) {
      return rows;
    }
    int ordinal = table.ordinal(table.primary().columns().getFirst());
    return table.columns().get(ordinal).hidden() ? ascending.applyTo(rows, ordinal, session) : rows;
  }

  /// Candidates differ only in their last bits, so over a hundred random bits keep keys unique.
  private static UUID candidate(UUID drawn, int number) {
    return new UUID(drawn.getMostSignificantBits(), drawn.getLeastSignificantBits() ^ number);
  }
}
