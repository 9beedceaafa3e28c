package io.halcyon.sql.restore;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.SavedCatalog;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/// Identifies the SQL keys that a backup's catalog references. Keys of dropped tables and indexes,
/// and of unfinished loads, are excluded. Immutable.
public final class LiveKeys {
  /// The index number of out-of-line values.
  private static final int OUT_OF_LINE = 0;

  private final Set<Prefix> indexes = new HashSet<>();
  private final Set<Integer> sequences = new HashSet<>();

  private record Prefix(int storage, int index) {}

  public LiveKeys(SavedCatalog catalog) {
    for (Descriptor object : catalog.objects()) {
      if (object instanceof SequenceDescriptor sequence) {
        sequences.add(sequence.positionKey());
      } else if (object instanceof TableDescriptor table) {
        indexes.add(new Prefix(table.storage(), OUT_OF_LINE));
        for (IndexDescriptor index : Lists.filter(table.indexes(), IndexDescriptor::isPublic)) {
          indexes.add(
              new Prefix(index.storage() == 0 ? table.storage() : index.storage(), index.number()));
        }
      }
    }
  }

  /// @param key a stored SQL key
  public boolean contains(byte[] key) {
    ByteBuffer bytes = ByteBuffer.wrap(key).position(1);
    Prefix prefix = new Prefix(bytes.getInt(), bytes.getChar());
    return indexes.contains(prefix) || sequences.contains(prefix.storage());
  }
}
