package io.halcyon.sql.table;

import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Has the shards search what is left of a long range for rows that are to be changed. They return
/// keys only: the rows are then read, and locked, as any that are named. Owned by one thread.
final class ShardSearch {
  private final ShardRows shards;
  private final Function<Batch, List<byte[]>> keysOf;

  private ShardSearch(ShardRows shards, Function<Batch, List<byte[]>> keysOf) {
    this.shards = shards;
    this.keysOf = keysOf;
  }

  /// Begins; returns null if the shards cannot check all conditions.
  ///
  /// @param rows the table's primary index
  /// @param keysOf makes the keys of rows that have the columns of these
  static @Nullable ShardSearch begin(
      StorageTransaction transaction,
      EntryLayout rows,
      TableAccess access,
      KeyRange range,
      EvaluationContext context,
      ScanCounter counter,
      Function<Batch, List<byte[]>> keysOf) {
    List<Integer> key = rows.parts().stream().map(KeyPart::ordinal).toList();
    TableAccess search =
        new TableAccess(rows.table().relation(""), key, access.conditions(), Long.MAX_VALUE, null);
    ShardRows shards = ShardRows.of(transaction, rows, search, ShardWork.NONE, context);
    if (!shards.left().isEmpty()) {
      return null;
    }
    shards.begin(range, counter);
    return new ShardSearch(shards, keysOf);
  }

  /// Returns more keys, as points; none when there are no more. They are in order, whichever shard
  /// answers first, so that two statements which lock the same rows do not meet head-on.
  ///
  /// @param count so many at least, if there are
  List<KeyRange> next(int count) {
    List<byte[]> keys = new ArrayList<>();
    Batch found;
    while (keys.size() < count && (found = shards.next()) != null) {
      keys.addAll(keysOf.apply(found));
    }
    keys.addAll(shards.passedOver());
    keys.sort(Arrays::compareUnsigned);
    return keys.stream().map(key -> new KeyRange(key, null, null)).toList();
  }

  void close() {
    shards.close();
  }
}
