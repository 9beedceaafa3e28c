package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.fragment.Lookup;
import io.halcyon.sql.fragment.OrderedPage;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.value.Batch;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Counts off the leading rows of a scan by their index entries, without fetching or decoding them.
/// Owned by one thread.
final class OffsetSkipper {
  /// The router reads fewer rows itself, in at most two pages.
  private static final int AT_LEADER_MIN = 2 * Batch.ROWS;

  private final IndexConditionPushdown filter;
  private @Nullable Leader leader;
  // The rows that have not been returned as skipped, and how many of them the leader has counted.
  private long left;
  private long counted;

  /// Has the leader of a range's shard count off its leading rows.
  interface Leader {
    /// Returns null if the shard cannot count them.
    ///
    /// @param rows the most rows to count
    @Nullable OrderedPage count(KeyRange range, int rows, ScanCounter counter);
  }

  /// @param skipped how many of a page's entries were skipped
  /// @param rest the matching entries after them; null if there are none
  record Outcome(int skipped, EntrySource.@Nullable Page rest) {}

  private OffsetSkipper(IndexConditionPushdown filter, long rows, @Nullable Leader leader) {
    this.leader = leader;
    this.filter = filter;
    this.left = rows;
  }

  /// Returns null unless the keys of an index decide which rows match.
  static @Nullable OffsetSkipper of(
      EntryLayout index,
      TableAccess access,
      long rows,
      @Nullable Leader leader,
      EvaluationContext context) {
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
    return filter.size() == access.conditions().size()
        ? new OffsetSkipper(filter, rows, leader)
        : null;
  }

  boolean isDone() {
    return left == 0;
  }

  /// Returns a leader that counts the rows of a scan.
  static Leader leaderOf(ScanAccess reader, IndexScan scan, EvaluationContext context) {
    return (range, rows, counter) -> {
      ShardLookup shards = new ShardLookup(reader, new Lookup.Offset(), List.of());
      if (!ShardLookup.isOnOneShard(range) || !shards.canRead(range)) {
        return null;
      }
      TableAccess access =
          new TableAccess(
              scan.access().relation(), List.of(), scan.access().conditions(), rows, null);
      PushdownScan counting =
          PushdownScan.of(reader, scan.index().entries(), access, PushdownSpec.NONE, context);
      return counting.residual().isEmpty()
          ? shards.firstPage(counting.fragment(), range, scan.path().reverse(), counter)
          : null;
    };
  }

  /// Returns how many further rows the leader has skipped, at most a batch; 0 if the next ones must
  /// be read from `entries`.
  int nextAtLeader(EntrySource entries, ScanCounter counter) {
    KeyRange range = counted == 0 && left >= AT_LEADER_MIN ? entries.longRemainder() : null;
    if (range != null && leader != null) {
      OrderedPage page = leader.count(range, Math.clamp(left, 1, Integer.MAX_VALUE - 1), counter);
      KeyRange rest = page == null ? range : page.rest();
      if (rest != null && rest.hasBoundsOf(range)) {
        leader = null;
      }
      counted = page == null ? 0 : page.discarded();
      entries.replaceRemainder(rest, counted);
    }
    int skipped = (int) Math.min(counted, Batch.ROWS);
    counted -= skipped;
    left -= skipped;
    return skipped;
  }

  Outcome skip(EntrySource.Page page, RowDecoder decoder) {
    EntrySource.Page matching = filter.filter(page, decoder);
    int skipped = (int) Math.min(left, matching.keys().size());
    left -= skipped;
    return new Outcome(skipped, matching.after(skipped));
  }
}
