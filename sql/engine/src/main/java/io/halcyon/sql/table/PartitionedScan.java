package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Plans and opens one access to a partitioned table.
///
/// The optimizer sees a single table with the parent's indexes and statistics, so a plan's size
/// does not depend on the number of partitions. Each execution prunes again with its own values,
/// and chooses an index for each remaining partition. Nested partitions recurse through {@link
/// TableReader}. Owned by the session's thread.
final class PartitionedScan {
  /// A merge holds one page of each partition in memory. More partitions than this are sorted
  /// instead, which can spill.
  private static final int MERGED_MAX = 128;

  private static final int NAMES_SHOWN_MAX = 4;
  private static final double PARTITION_COST = 30;

  private final TableReader tables;
  private final CatalogSnapshot catalog;
  private final TableDescriptor table;
  private final TableAccess access;
  private final PartitionScheme scheme;
  private final List<BoundExpression> key;

  PartitionedScan(TableReader tables, TableLayout layout, TableAccess access) {
    this.tables = tables;
    this.catalog = tables.router().catalog().get();
    this.table = layout.table();
    this.access = access;
    this.scheme = catalog.partitions().scheme(table);
    this.key = Lists.map(layout.partitionKey(), Comparison::subject);
  }

  /// Adjusts the paths of an equivalent unpartitioned table for the partitions that remain after
  /// pruning by constants.
  List<AccessPath> paths(List<AccessPath> plain) {
    PartitionPruner pruner = new PartitionPruner(scheme, key, null);
    BitSet left = pruner.prune(access.conditions());
    List<Comparison> late =
        Lists.filter(
            Comparison.among(access.conditions()),
            each -> pruner.restricts(each, 0) && !pruner.isKnown(each));
    int count =
        key.size() == 1 && Lists.any(late, each -> each.kind() == Comparison.Kind.EQUAL)
            ? 1
            : left.cardinality();
    double share = (double) count / Math.max(1, scheme.size());
    double opening = PARTITION_COST * Math.max(0, count - 1);
    String label =
        " (partitions: %s%s)".formatted(named(left), late.isEmpty() ? "" : ", pruned at run time");
    List<AccessPath> paths = new ArrayList<>();
    for (AccessPath path : plain) {
      List<SortKey> order =
          path.ordering().stream()
              .takeWhile(each ->
                  each.expression() instanceof BoundExpression.Column column
                      && !table.columns().get(column.index()).hidden())
              .toList();
      boolean ordered =
          table.primary().isPublic() && (count <= MERGED_MAX || areInOrder(left, order));
      // No path reads fewer rows than it returns.
      double scale = Math.min(1, share + path.rows() / path.cost());
      paths.add(
          new AccessPath(
              path.name() + label,
              path.index(),
              path.reverse(),
              path.rows(),
              opening + scale * path.cost(),
              opening + scale * path.costInAnyOrder(),
              path.guessed(),
              ordered ? order : List.of(),
              path.orderedPerValue(),
              path.oneShard(),
              path.points(),
              path.rowsEach()));
    }
    return paths;
  }

  private String named(BitSet positions) {
    return positions.isEmpty() || positions.cardinality() > NAMES_SHOWN_MAX
        ? positions.cardinality() + " of " + scheme.size()
        : positions.stream()
            .mapToObj(at -> scheme.partition(at).name())
            .collect(Collectors.joining(", "));
  }

  /// Returns whether reading the partitions one after another preserves an order.
  private boolean areInOrder(BitSet positions, List<SortKey> order) {
    return order.isEmpty()
        || positions.cardinality() <= 1
        || (scheme.strategy() == PartitionKey.Strategy.RANGE
            && key.equals(List.of(Comparison.subject(order.getFirst().expression())))
            && scheme.types().getFirst().collatesLike(order.getFirst().expression().type())
            && !scheme.types().getFirst().hasOutdatedKeys()
            && !scheme.partition(positions.length() - 1).defaultPartition());
  }

  BatchSource open(AccessPath path, PushdownSpec pushdown, EvaluationContext context) {
    PartitionPruner pruner = new PartitionPruner(scheme, key, context);
    BitSet left = pruner.prune(access.conditions());
    List<IntFunction<BoundExpression>> predicates = Lists.map(access.conditions(), pruner::split);
    List<SortKey> order = path.ordering();
    boolean merges = !areInOrder(left, order);
    List<Integer> columns = new ArrayList<>(access.columns());
    if (merges) {
      order.stream()
          .map(RowOrder::column)
          .distinct()
          .filter(at -> !access.columns().contains(at))
          .forEach(columns::add);
    }
    List<Supplier<BatchSource>> inputs = new ArrayList<>();
    left.stream()
        .forEach(position ->
            inputs.add(() ->
                open(
                    scheme.partition(position),
                    new TableAccess(
                        access.relation(),
                        columns,
                        Lists.map(predicates, each -> each.apply(position)),
                        access.rowsMax(),
                        access.lock()),
                    path,
                    pushdown,
                    context)));
    if (merges) {
      return new MergeAppend(
          inputs,
          order,
          Lists.map(order, each -> columns.indexOf(RowOrder.column(each))),
          Lists.map(access.columns(), access.relation().outputs()::get),
          context.expressionMemory());
    }
    return new Append(
        (!order.isEmpty() && order.getFirst().descending() ? inputs.reversed() : inputs)
            .iterator());
  }

  private BatchSource open(
      TableDescriptor partition,
      TableAccess wanted,
      AccessPath path,
      PushdownSpec pushdown,
      EvaluationContext context) {
    // A cursor may reach a partition after its transaction has adopted a later catalog.
    if (!(tables.router().catalog().get().find(partition.id()) instanceof TableDescriptor now)
        || now.storage() != partition.storage()
        || !now.columns().equals(partition.columns())) {
      throw SchemaConflicts.changedMeanwhile(partition);
    }
    ColumnMapping mapping = new ColumnMapping(table, partition);
    TableAccess own = mapping.toPartition(wanted, catalog);
    PushdownSpec partitionPushdown = workIn(mapping, pushdown);
    boolean approximate =
        Objects.requireNonNull(table.indexNumbered(path.index())).vector() != null;
    AccessPath nearest =
        approximate && partitionPushdown.topN() != null
            ? tables.nearestPath(own, partitionPushdown.topN())
            : null;
    return new Widened(
        tables.open(
            own,
            nearest == null ? pathIn(mapping, own, path) : nearest,
            partitionPushdown,
            context),
        mapping,
        wanted.columns());
  }

  /// An ordered scan must use the planned index. Otherwise the partition's own indexes are
  /// candidates too.
  private AccessPath pathIn(ColumnMapping mapping, TableAccess own, AccessPath path) {
    IndexDescriptor index =
        path.ordering().isEmpty() && path.rowsEach() == Long.MAX_VALUE
            ? null
            : catalog
                .partitions()
                .indexIn(
                    mapping.partition(),
                    table,
                    Objects.requireNonNull(table.indexNumbered(path.index())));
    if (index == null) {
      List<AccessPath> paths = tables.paths(own);
      boolean atShards =
          tables.readsFreely() && own.rowsMax() == Long.MAX_VALUE && !paths.getFirst().guessed();
      return Collections.min(
              paths,
              Comparator.comparingDouble(each -> atShards ? each.costInAnyOrder() : each.cost()))
          .inAnyOrder();
    }
    for (SortKey each : path.ordering()) {
      mapping
          .partition()
          .columns()
          .get(mapping.ordinal(RowOrder.column(each)))
          .sqlType()
          .requireCurrentKeys("Rebuild the partition's indexes with REINDEX TABLE.");
    }
    return new AccessPath(
        path.name(),
        index.number(),
        path.reverse(),
        path.rows(),
        path.cost(),
        path.costInAnyOrder(),
        path.guessed(),
        Lists.map(
            path.ordering(),
            each ->
                new SortKey(
                    mapping.toPartition(each.expression()), each.descending(), each.nullsFirst())),
        path.orderedPerValue(),
        path.oneShard(),
        path.points(),
        path.rowsEach());
  }

  /// Partial aggregates use the parent's ordinals, so the router groups the rows of a partition
  /// whose columns are in another order.
  private PushdownSpec workIn(ColumnMapping mapping, PushdownSpec pushdown) {
    TopN topN = pushdown.topN();
    return new PushdownSpec(
        Lists.any(access.columns(), at -> mapping.ordinal(at) != at) ? null : pushdown.groups(),
        topN == null || Lists.any(access.columns(), at -> !mapping.has(at))
            ? null
            : topN.with(mapping::toPartition),
        pushdown.samples());
  }

  /// Adds the parent's hidden columns to a partition's rows.
  private record Widened(BatchSource source, ColumnMapping mapping, List<Integer> columns)
      implements BatchSource {
    @Override
    public @Nullable Batch next() {
      Batch rows = source.next();
      if (rows == null) {
        return null;
      }
      Iterator<Vector> read = rows.columns().iterator();
      return new Batch(
          rows.size(),
          Lists.map(
              columns, at -> mapping.has(at) ? read.next() : mapping.constants(at, rows.size())));
    }

    @Override
    public void close() {
      source.close();
    }
  }

  /// Opens each partition only when those before it are exhausted.
  private static final class Append implements BatchSource {
    private Iterator<Supplier<BatchSource>> inputs;
    private BatchSource current = BatchSource.ofAll(List::of);

    Append(Iterator<Supplier<BatchSource>> inputs) {
      this.inputs = inputs;
    }

    @Override
    public @Nullable Batch next() {
      Batch rows = current.next();
      while (rows == null && inputs.hasNext()) {
        current.close();
        current = inputs.next().get();
        rows = current.next();
      }
      return rows;
    }

    @Override
    public void close() {
      inputs = Collections.emptyIterator();
      current.close();
    }
  }
}
