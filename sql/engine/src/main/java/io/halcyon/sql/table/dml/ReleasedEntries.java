package io.halcyon.sql.table.dml;

import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.table.dml.ExclusionEntries.Change;
import io.halcyon.sql.table.dml.ExclusionEntries.Entry;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The entries of an exclusion constraint that a statement has removed from a published table,
/// after it had written others. Changes are reordered only within a batch, so a subscriber would
/// refuse a new entry that conflicts with one that a later batch removes. Not thread-safe.
final class ReleasedEntries {
  /// How many entries the statement had written before it removed each.
  private final Map<Bytes, Integer> writtenBefore = new HashMap<>();

  void add(List<byte[]> keys, int written) {
    keys.forEach(key -> writtenBefore.put(new Bytes(key), written));
  }

  /// Returns a written key that conflicted with an entry until a later batch removed that, or null.
  ///
  /// @param written in the statement's order
  byte @Nullable [] findWrittenTooEarly(
      ExclusionEntries format, List<byte[]> written, ExpressionMemory memory) {
    List<Change> steps = new ArrayList<>();
    for (int i = 0; i < written.size(); i++) {
      Entry entry = format.entry(written.get(i));
      if (writtenBefore.remove(new Bytes(written.get(i))) == null && entry != null) {
        steps.add(new Change(entry, true, i));
      }
    }
    writtenBefore.forEach((key, position) -> {
      Entry entry = format.entry(key.array());
      if (entry != null) {
        steps.add(new Change(entry, false, position));
      }
    });
    Change early =
        format.sweep(
            steps,
            memory::checkNotCancelled,
            (taken, released) -> taken.order() >= released.order());
    return early == null ? null : early.entry().key();
  }
}
