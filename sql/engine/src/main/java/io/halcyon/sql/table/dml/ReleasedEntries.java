package io.halcyon.sql.table.dml;

import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.table.dml.ExclusionEntries.Entry;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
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

  /// @param position of a written entry; of the next one for a removed entry
  private record Step(Entry entry, boolean written, int position) {}

  void add(List<byte[]> keys, int written) {
    keys.forEach(key -> writtenBefore.put(new Bytes(key), written));
  }

  /// Returns a written key that conflicted with an entry until a later batch removed that, or null.
  ///
  /// @param written in the statement's order
  byte @Nullable [] findWrittenTooEarly(
      ExclusionEntries format, List<byte[]> written, ExpressionMemory memory) {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < written.size(); i++) {
      Entry entry = format.entry(written.get(i));
      if (writtenBefore.remove(new Bytes(written.get(i))) == null && entry != null) {
        steps.add(new Step(entry, true, i));
      }
    }
    writtenBefore.forEach((key, position) -> {
      Entry entry = format.entry(key.array());
      if (entry != null) {
        steps.add(new Step(entry, false, position));
      }
    });
    steps.sort(Comparator.comparing(each -> each.entry().key(), Arrays::compareUnsigned));
    List<Step> taken = new ArrayList<>();
    List<Step> released = new ArrayList<>();
    for (Step next : steps) {
      memory.checkNotCancelled();
      List<Step> others = next.written() ? released : taken;
      others.removeIf(each -> format.isPassed(each.entry(), next.entry()));
      for (Step other : others) {
        Step taker = next.written() ? next : other;
        Step releaser = next.written() ? other : next;
        if (taker.position() < releaser.position()
            && format.areConflicting(other.entry(), next.entry())) {
          return taker.entry().key();
        }
      }
      (next.written() ? taken : released).add(next);
    }
    return null;
  }
}
