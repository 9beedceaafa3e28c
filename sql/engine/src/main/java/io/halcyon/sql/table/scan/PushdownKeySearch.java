package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Pushes the search for rows to modify in the remainder of a long range down to the shards. The
/// shards return only keys. The router then reads and locks the rows by point lookups. Owned by one
/// thread.
final class PushdownKeySearch {
  private final PushdownScan shards;
  private final Function<Batch, List<byte[]>> keysOf;

  private PushdownKeySearch(PushdownScan shards, Function<Batch, List<byte[]>> keysOf) {
    this.shards = shards;
    this.keysOf = keysOf;
  }

  /// Starts the search. Returns null if the shards cannot evaluate all predicates.
  ///
  /// @param rows the table's primary index
  /// @param keysOf builds the keys of rows from their primary key columns
  static @Nullable PushdownKeySearch begin(
      ScanAccess transaction,
      EntryLayout rows,
      TableAccess access,
      KeyRange range,
      EvaluationContext context,
      ScanCounter counter,
      Function<Batch, List<byte[]>> keysOf) {
    List<Integer> key = rows.parts().stream().map(KeyPart::ordinal).toList();
    TableAccess search =
        new TableAccess(rows.table().relation(""), key, access.conditions(), Long.MAX_VALUE, null);
    PushdownScan shards = PushdownScan.of(transaction, rows, search, PushdownSpec.NONE, context);
    if (!shards.residual().isEmpty()) {
      return null;
    }
    shards.begin(List.of(range), counter);
    return new PushdownKeySearch(shards, keysOf);
  }

  /// Returns the next keys as points, or an empty list at the end and when {@linkplain #nextOwnRows
  /// own rows} are due. The keys are sorted regardless of which shard responds first, so that two
  /// statements do not lock the same rows in opposite orders.
  ///
  /// @param count the minimum number of keys to return, if that many remain
  List<KeyRange> next(int count) {
    List<byte[]> keys = new ArrayList<>();
    Batch found;
    while (keys.size() < count && (found = shards.next()) != null) {
      keys.addAll(keysOf.apply(found));
    }
    keys.addAll(shards.skippedKeys());
    keys.sort(Arrays::compareUnsigned);
    return keys.stream().map(key -> new KeyRange(key, null, null)).toList();
  }

  /// See {@link PushdownScan#nextOwnRows}.
  EntrySource.@Nullable Page nextOwnRows() {
    return shards.nextOwnRows();
  }

  void close() {
    shards.close();
  }
}
