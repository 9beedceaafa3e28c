package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.VectorSettings;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.fragment.RankedPage;
import io.halcyon.sql.index.NearestNeighbours;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.VectorIndex;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.DenseVector;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the approximately nearest rows through a vector index (docs/internals/vector-indexes.md).
///
/// Each round takes the nearest entries of the nearest lists as candidates and checks the
/// predicates on their rows. If too few pass, the next round uses more lists and more candidates.
/// The last resort is an exact scan. The result is therefore short only if the table has no more
/// matching rows.
///
/// Owned by one thread.
final class VectorScan implements BatchSource {
  private static final int CANDIDATE_GROWTH = 4;
  private static final int PROBE_GROWTH = 3;

  private final ScanAccess transaction;
  private final TableLayout table;
  private final NearestNeighbours search;
  private final VectorIndex index;
  private final TableAccess access;
  private final EvaluationContext context;
  private final Supplier<BatchSource> exact;
  private final ScanCounter counter;
  private @Nullable BatchSource result;

  /// @param exact opens the same access without the index
  VectorScan(
      ScanAccess transaction,
      TableLayout table,
      NearestNeighbours search,
      TableAccess access,
      EvaluationContext context,
      ScanCounter counter,
      Supplier<BatchSource> exact) {
    this.counter = counter;
    this.transaction = transaction;
    this.table = table;
    this.search = search;
    this.index = table.vectorIndex(search.index().index().number());
    this.access = access;
    this.context = context;
    this.exact = exact;
  }

  @Override
  public @Nullable Batch next() {
    if (result == null) {
      counter.started();
      List<Batch> rows =
          CompiledExpression.value(search.query(), context) instanceof DenseVector query
              ? nearest(query)
              : null;
      result = rows == null ? exact.get() : BatchSource.ofAll(() -> rows);
    }
    return result.next();
  }

  /// Returns at least the requested number of rows, or null if an exact scan is needed.
  private @Nullable List<Batch> nearest(DenseVector query) {
    SessionContext session = context.session();
    TopN wanted = search.withQueryVector(query);
    int[] lists = index.probeOrder(index.centroids(transaction::peek), query);
    boolean hnsw = index.options().method() == VectorIndexOptions.Method.HNSW;
    int probes =
        Math.min(lists.length, hnsw ? hnswProbes(lists.length) : VectorSettings.PROBES.in(session));
    int probesMax =
        hnsw
            ? lists.length
            : Math.clamp(VectorSettings.MAX_PROBES.in(session), probes, lists.length);
    int countMax =
        hnsw
            ? Math.clamp(VectorSettings.MAX_SCAN_TUPLES.in(session), wanted.count(), Batch.ROWS)
            : Batch.ROWS;
    int count =
        Math.min(countMax, wanted.count() * (access.conditions().isEmpty() ? 1 : CANDIDATE_GROWTH));
    while (true) {
      List<KeyRange> ranges =
          Arrays.stream(lists, 0, probes).sorted().mapToObj(index::list).toList();
      Batch candidates = candidates(ranges, new TopN(wanted.keys(), count));
      List<Batch> rows = candidates.size() < wanted.count() ? List.of() : matching(candidates);
      if (rows.stream().mapToInt(Batch::size).sum() >= wanted.count()) {
        return rows;
      }
      boolean listsExhausted = candidates.size() < count;
      if (listsExhausted ? probes == probesMax : count == countMax) {
        return null;
      }
      probes = Math.min(probesMax, probes * PROBE_GROWTH);
      count = listsExhausted ? count : Math.min(countMax, count * CANDIDATE_GROWTH);
    }
  }

  /// Returns the number of lists to probe, by default the square root of all lists. As with an HNSW
  /// graph, a greater `m` or `ef_search` gives more recall for more work, and `ef_search` is at
  /// least the limit.
  private int hnswProbes(int lists) {
    double breadth =
        Math.max(VectorSettings.EF_SEARCH.in(context.session()), search.topN().count());
    double degree = index.options().valueOf(VectorIndexOptions.M);
    return (int)
        Math.ceil(
            Math.sqrt(lists)
                * breadth
                / VectorSettings.EF_SEARCH.usual()
                * degree
                / VectorIndexOptions.M.usual());
  }

  /// Returns the nearest entries in the given lists, as full-width rows.
  private Batch candidates(List<KeyRange> lists, TopN topN) {
    EntryLayout entries = index.layout().entries();
    List<OutputColumn> columns = access.relation().outputs();
    List<Integer> held =
        IntStream.range(0, table.table().columns().size()).filter(entries::holds).boxed().toList();
    TableAccess all = new TableAccess(access.relation(), held, List.of(), Long.MAX_VALUE, null);
    PushdownSpec pushdown = new PushdownSpec(null, topN);
    RankedPage first =
        new RankedPage(topN, Lists.map(columns, OutputColumn::type), columns.size(), context);
    if (!transaction.canScanAtShards(
        new KeyRange(lists.getFirst().start(), lists.getLast().end(), null))) {
      RowSource rows = new RowSource(transaction, table, entries, read(lists), all, context);
      try (BatchSource wide = BatchSources.widened(rows.withPushdown(pushdown), held, columns)) {
        addAll(wide, first);
      }
      return first.rows();
    }
    RowDecoder decoder =
        new RowDecoder(transaction, table.rows(), Set.copyOf(held), columns.size(), context);
    try (PushdownScan shards = PushdownScan.of(transaction, entries, all, pushdown, context)) {
      shards.begin(lists, counter);
      while (!shards.isFinished()) {
        addAll(shards, first);
        EntrySource.Page own = shards.nextOwnRows();
        if (own != null) {
          Batch rows = decoder.decoded(entries, own);
          first.add(rows, rows);
        }
      }
    }
    return first.rows();
  }

  private static void addAll(BatchSource source, RankedPage page) {
    for (Batch rows = source.next(); rows != null; rows = source.next()) {
      page.add(rows, rows);
    }
  }

  /// Returns the requested columns of the candidates that satisfy the predicates.
  private List<Batch> matching(Batch candidates) {
    if (access.conditions().isEmpty() && index.layout().entries().covers(access.neededColumns())) {
      return List.of(
          new Batch(candidates.size(), Lists.map(access.columns(), candidates.columns()::get)));
    }
    EntrySource rows = read(KeyRange.points(table.primaryKeys(candidates)));
    return BatchCollector.collect(
        new RowSource(transaction, table, table.rows(), rows, access, context),
        search.topN().count(),
        context.expressionMemory());
  }

  private EntrySource read(List<KeyRange> ranges) {
    return new EntrySource(transaction, ranges, EntrySource.RangeReadOptions.ALL, null);
  }

  @Override
  public void close() {
    if (result != null) {
      result.close();
    }
  }
}
