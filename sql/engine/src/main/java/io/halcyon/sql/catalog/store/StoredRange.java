package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.OutOfLineValues;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of a table's rows, of its out-of-line values, or of one of its indexes.
///
/// @param table the table's id
/// @param storage the storage id in the keys
/// @param index the index number in the keys
public record StoredRange(int table, int storage, int index) {
  public static StoredRange rowsOf(TableDescriptor table) {
    return new StoredRange(table.id(), table.storage(), IndexDescriptor.PRIMARY);
  }

  /// Returns the ranges of an index. Those of the primary key include the out-of-line values.
  public static List<StoredRange> of(TableDescriptor table, IndexDescriptor index) {
    int storage = index.storage() == 0 ? table.storage() : index.storage();
    var own = new StoredRange(table.id(), storage, index.number());
    return index.primary()
        ? List.of(own, new StoredRange(table.id(), table.storage(), OutOfLineValues.INDEX))
        : List.of(own);
  }

  /// Returns all ranges that shards store for an object.
  public static List<StoredRange> of(@Nullable Descriptor object) {
    List<StoredRange> ranges = new ArrayList<>();
    if (object instanceof TableDescriptor table && !table.temporary()) {
      table.indexes().forEach(index -> ranges.addAll(of(table, index)));
    }
    return ranges;
  }

  public byte[] prefix() {
    return new KeyEncoder().tablePrefix(storage, index).toBytes();
  }
}
