package io.halcyon.sql.table.scan;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessCosts;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Counts the matching rows of each key range of a scan that needs only a few of each, and reads
/// the ranges in rounds: first some entries of all, then more of those that lack matches. Owned by
/// one thread.
final class RangeQuota {
  private static final int SPARE_ENTRIES = 7;
  private static final int GROWTH = 8;

  private final IndexMatch match;
  private final int rows;
  // The matches so far, by the encoded values of the parts that have equalities.
  private final NavigableMap<byte[], Integer> counts = new TreeMap<>(Arrays::compareUnsigned);
  private final List<KeyRange> postponed = new ArrayList<>();
  private long entriesEach;
  // The matches in the range that shards are scanning.
  private long delegated;

  private RangeQuota(IndexMatch match, int rows) {
    this.match = match;
    this.rows = rows;
    this.entriesEach = (long) rows + SPARE_ENTRIES;
  }

  /// Returns null if the range of a row cannot be told from its columns.
  ///
  /// @param rows how many matches are needed of each range
  static @Nullable RangeQuota of(IndexMatch match, int rows) {
    List<KeyPart> parts = match.layout().parts().subList(0, match.equal().size());
    return Lists.any(parts, part -> part.ordinal() < 0) ? null : new RangeQuota(match, rows);
  }

  /// Returns how many entries of each range this round reads. The last round has no limit.
  int entriesEach() {
    return entriesEach < AccessCosts.LONG_ROWS ? (int) entriesEach : Integer.MAX_VALUE;
  }

  /// Leaves the rest of a range to the next round.
  void postpone(KeyRange rest) {
    if (!rest.isEmpty()) {
      postponed.add(rest);
    }
  }

  /// Returns the ranges of the next round; none at the end.
  List<KeyRange> nextRound() {
    List<KeyRange> open = Lists.filter(postponed, range -> !isMet(range));
    postponed.clear();
    entriesEach *= open.isEmpty() ? 1 : GROWTH;
    return open;
  }

  /// @param matching has the columns of the table
  void count(Batch matching) {
    EntryLayout index = match.layout();
    for (int row = 0; row < matching.size(); row++) {
      KeyEncoder key = index.prefix();
      for (KeyPart part : index.parts().subList(0, match.equal().size())) {
        EntryLayout.append(key, part, matching.columns().get(part.ordinal()).get(row));
      }
      counts.merge(key.toBytes(), 1, Integer::sum);
    }
  }

  /// Is called when shards take over the rest of a range.
  void onDelegated() {
    delegated = 0;
  }

  /// Counts matches that the shards have found, and returns whether their range has had enough.
  boolean countDelegated(int matches) {
    delegated += matches;
    return delegated >= rows;
  }

  boolean isMet(KeyRange range) {
    Map.Entry<byte[], Integer> before = counts.floorEntry(range.start());
    return before != null
        && before.getValue() >= rows
        && Arrays.compareUnsigned(range.start(), KeyRanges.end(before.getKey())) < 0;
  }
}
