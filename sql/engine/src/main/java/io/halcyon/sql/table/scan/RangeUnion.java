package io.halcyon.sql.table.scan;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.DisjunctionMatch;
import io.halcyon.sql.index.IndexMatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges the key ranges of the operands of an `OR`. Stateless.
final class RangeUnion {
  private static final int RANGES_MAX = 100_000;

  private RangeUnion() {}

  /// Returns disjoint ranges in key order; null if there would be too many.
  static @Nullable List<KeyRange> of(DisjunctionMatch match, EvaluationContext context) {
    List<KeyRange> all = new ArrayList<>();
    for (IndexMatch operand : match.operands()) {
      all.addAll(KeyRanges.of(operand, context).ranges());
      if (all.size() > RANGES_MAX) {
        return null;
      }
    }
    // One request has either points or ranges.
    if (Lists.any(all, each -> each.end() != null)) {
      all.replaceAll(each -> each.end() == null ? asRange(each, match) : each);
    }
    all.sort(Comparator.comparing(KeyRange::start, Arrays::compareUnsigned));
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange range : all) {
      KeyRange last = merged.isEmpty() ? null : merged.getLast();
      if (last == null || !overlaps(last, range)) {
        merged.add(range);
      } else if (range.end() != null) {
        merged.set(merged.size() - 1, spanning(last, range));
      }
    }
    return merged;
  }

  private static KeyRange asRange(KeyRange point, DisjunctionMatch match) {
    byte[] prefix =
        Arrays.copyOf(point.start(), point.start().length - StoredKey.SQL_TRAILER_BYTES);
    return new KeyRange(
        prefix, KeyRanges.end(prefix), point.part(), match.operands().getFirst().layout().blocks());
  }

  private static boolean overlaps(KeyRange first, KeyRange next) {
    return first.end() == null
        ? Arrays.equals(first.start(), next.start())
        : first.contains(next.start());
  }

  private static KeyRange spanning(KeyRange first, KeyRange next) {
    return new KeyRange(
        first.start(),
        first.contains(next.toBefore()) ? first.end() : next.end(),
        Arrays.equals(first.part(), next.part()) ? first.part() : null,
        first.blocks());
  }
}
