package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.evaluate.EvaluationContext;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Counts off the leading rows of a scan by their index entries, without fetching or decoding them.
/// Owned by one thread.
final class OffsetSkipper {
  private final IndexConditionPushdown filter;
  private long left;

  /// @param skipped how many of a page's entries were skipped
  /// @param rest the matching entries after them; null if there are none
  record Outcome(int skipped, EntrySource.@Nullable Page rest) {}

  private OffsetSkipper(IndexConditionPushdown filter, long rows) {
    this.filter = filter;
    this.left = rows;
  }

  /// Returns null unless the keys of an index decide which rows match.
  static @Nullable OffsetSkipper of(
      EntryLayout index, TableAccess access, long rows, EvaluationContext context) {
    Set<Integer> tested = new HashSet<>();
    access.conditions().forEach(each -> BoundTrees.addColumns(each, tested));
    // Other columns of a row may be stored out of line.
    if (index.index().primary()
        && !Lists.map(index.parts(), KeyPart::ordinal).containsAll(tested)) {
      return null;
    }
    IndexConditionPushdown filter =
        new IndexConditionPushdown(
            index, access.conditions(), access.relation().columns().size(), context);
    return filter.size() == access.conditions().size() ? new OffsetSkipper(filter, rows) : null;
  }

  boolean isDone() {
    return left == 0;
  }

  Outcome skip(EntrySource.Page page, RowDecoder decoder) {
    EntrySource.Page matching = filter.filter(page, decoder);
    int skipped = (int) Math.min(left, matching.keys().size());
    left -= skipped;
    return new Outcome(skipped, matching.after(skipped));
  }
}
