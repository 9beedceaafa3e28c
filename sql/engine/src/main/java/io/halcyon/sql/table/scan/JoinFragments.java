package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.JoinAccess;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.encoding.ExpressionCodec;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.FragmentJoin;
import io.halcyon.sql.fragment.JoinStep;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Builds the fragment for a {@link JoinAccess} and starts it.
record JoinFragments(
    ScanAccess transaction,
    Function<TableLayout, ScanAccess> storages,
    LongFunction<TableLayout> layouts,
    TableCounts counts,
    EvaluationContext context) {
  private record RangeScan(Fragment fragment, KeyRange range, ScanCounter counter) {}

  /// Returns null if the shards cannot run the join.
  @Nullable BatchSource open(JoinAccess access) {
    List<RangeScan> scans = scans(access);
    if (scans == null
        || Lists.any(access.joins(), join -> !areEncodable(join.step().expressions()))) {
      return null;
    }
    List<KeyRange> ranges = Lists.map(scans, RangeScan::range);
    List<List<KeyRange>> segments = JoinSegments.split(transaction, ranges);
    if (segments == null) {
      return null;
    }
    Iterator<RangeScan> colocated = scans.listIterator(1);
    List<FragmentJoin> joins = new ArrayList<>();
    for (JoinAccess.Join join : access.joins()) {
      if (join.right() instanceof JoinAccess.Broadcast broadcast) {
        List<Batch> rows = broadcast.rows().get().orElse(null);
        if (rows == null) {
          return null;
        }
        JoinStep.Kind kind = join.step().kind();
        if (rows.isEmpty() && (kind == JoinStep.Kind.INNER || kind == JoinStep.Kind.SEMI)) {
          return BatchSource.ofAll(List::of);
        }
        joins.add(new FragmentJoin(join.step(), new FragmentJoin.Broadcast(rows)));
      } else {
        RangeScan scan = colocated.next();
        joins.add(
            new FragmentJoin(
                join.step(),
                new FragmentJoin.Colocated(
                    scan.fragment.toBytes(), scan.range.start(), scan.range.toBefore())));
      }
    }
    Fragment own = scans.getFirst().fragment;
    Fragment.Groups groups = groups(access);
    Fragment fragment =
        new Fragment(
            own.table(),
            own.index(),
            own.conditions(),
            groups == null ? List.copyOf(access.columns().values()) : List.of(),
            groups,
            null,
            Integer.MAX_VALUE,
            joins);
    byte[] bytes = fragment.toBytes();
    if (bytes.length > PushdownScan.FRAGMENT_BYTES_MAX) {
      return null;
    }
    scans.forEach(scan -> scan.counter.started());
    return new ShardJoinSource(
        segments,
        segment ->
            start(scans, segment, segment.equals(ranges) ? bytes : clipped(fragment, segment)),
        scans.getFirst().counter,
        fragment,
        access,
        keys -> rows(access.table().access(), keys),
        context.expressionMemory());
  }

  /// Encodes the fragment with the colocated ranges of a segment. Beyond them, shards would
  /// evaluate predicates on rows that the transaction may have replaced.
  private static byte[] clipped(Fragment whole, List<KeyRange> segment) {
    Iterator<KeyRange> ranges = segment.listIterator(1);
    List<FragmentJoin> joins = new ArrayList<>();
    for (FragmentJoin join : whole.joins()) {
      if (join.right() instanceof FragmentJoin.Colocated right) {
        KeyRange range = ranges.next();
        joins.add(
            new FragmentJoin(
                join.step(),
                new FragmentJoin.Colocated(right.scan(), range.start(), range.toBefore())));
      } else {
        joins.add(join);
      }
    }
    return new Fragment(
            whole.table(),
            whole.index(),
            whole.conditions(),
            whole.columns(),
            whole.groups(),
            whole.topN(),
            whole.enough(),
            joins)
        .toBytes();
  }

  /// Own rows are sent with their values, because the rows that they match are at the shards.
  private ShardScan start(List<RangeScan> scans, List<KeyRange> segment, byte[] fragment) {
    ShardScan running =
        transaction.scanAtShards(
            Lists.filter(segment, range -> !range.isEmpty()),
            fragment,
            JoinSegments.writes(transaction, segment));
    running.repeatPages(context.session().services().inputs().nextScan());
    running.onPage(page -> {
      scans.getFirst().counter.evaluated(page);
      for (int i = 0; i < page.colocated().size(); i++) {
        scans.get(i + 1).counter.read(page.colocated().get(i));
      }
    });
    return running;
  }

  /// Returns the scan of the fragment's own table, then those of colocated joins.
  private @Nullable List<RangeScan> scans(JoinAccess access) {
    List<JoinAccess.Input> inputs = new ArrayList<>(List.of(access.table()));
    access.joins().forEach(join -> inputs.add(join.right()));
    List<RangeScan> scans = new ArrayList<>();
    for (JoinAccess.Input input : inputs) {
      if (input instanceof JoinAccess.Stored(var table, var path)) {
        RangeScan scan = scan(table, path);
        if (scan == null) {
          return null;
        }
        scans.add(scan);
      }
    }
    return scans;
  }

  private @Nullable RangeScan scan(TableAccess access, AccessPath path) {
    TableLayout layout = layouts.apply(access.relation().id());
    List<BoundExpression> conditions =
        Lists.map(access.conditions(), each -> Folding.fold(each, context));
    if (access.rowsMax() == 0 || !areEncodable(conditions)) {
      return null;
    }
    IndexMatch match =
        layout.indexNumbered(path.index()).match(Comparison.among(access.conditions()));
    List<KeyRange> ranges = KeyRanges.of(match, context).ranges();
    if (ranges.size() != 1 || ranges.getFirst().end() == null) {
      return null;
    }
    KeyRange range = ranges.getFirst();
    return storages.apply(layout).canScanAtShards(range)
        ? new RangeScan(
            new Fragment(
                layout.table(),
                path.index(),
                conditions,
                access.columns(),
                null,
                null,
                Integer.MAX_VALUE),
            range,
            counts.scan(layout, path.index(), match.isUnbounded(), 1, access))
        : null;
  }

  private boolean areEncodable(List<BoundExpression> expressions) {
    return expressions.stream().allMatch(each -> ExpressionCodec.writes(each, Integer.MAX_VALUE));
  }

  private Fragment.@Nullable Groups groups(JoinAccess access) {
    Fragment.Groups groups =
        access.groups() == null ? null : PushdownScan.groups(access.groups(), context);
    UnaryOperator<BoundExpression> placed =
        each ->
            BoundTrees.remap(each, column -> Objects.requireNonNull(access.columns().get(column)));
    return groups == null
        ? null
        : new Fragment.Groups(
            Lists.map(groups.keys(), placed),
            Lists.map(groups.aggregates(), each -> (BoundExpression.Aggregate) placed.apply(each)));
  }

  private BatchSource rows(TableAccess access, List<byte[]> keys) {
    TableLayout layout = layouts.apply(access.relation().id());
    return RowSource.ofKeys(storages.apply(layout), layout, keys, access, context);
  }
}
