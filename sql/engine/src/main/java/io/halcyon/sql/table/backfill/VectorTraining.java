package io.halcyon.sql.table.backfill;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.Centroids;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.VectorIndex;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.PushdownSpec;
import io.halcyon.sql.table.scan.RowSource;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.Vector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The centroids for the vector indexes that a backfill is about to build. Any centroids give a
/// correct index, so the sample need not come from one snapshot. Immutable.
public final class VectorTraining {
  /// An index with at most this many vectors is not trained, and is searched exactly.
  public static final int UNTRAINED_VECTORS_MAX = 5_000;

  /// An index is trained again when it has grown by this factor.
  private static final int GROWTH = 3;

  private static final int ROWS_PER_SNAPSHOT = 50_000;

  /// The sample may use at most the heap size divided by this.
  private static final int HEAP_PART = 8;

  private final Map<Integer, Centroids> byIndex;

  private VectorTraining(Map<Integer, Centroids> byIndex) {
    this.byIndex = Map.copyOf(byIndex);
  }

  /// Trains the centroids. Reads the table once for each vector index that the backfill builds.
  ///
  /// @param processors creates a row processor for the backfill when one is needed
  /// @param bytesMax the memory limit
  /// @param heartbeat called often; may throw
  public static VectorTraining of(
      BackfillPlan backfill,
      Supplier<BackfillRowProcessor> processors,
      Storage storage,
      long bytesMax,
      Runnable heartbeat) {
    Map<Integer, Centroids> byIndex = new HashMap<>();
    BackfillPlan.Rewrite rewrite = backfill.rewrite();
    // Converting non-repeatable rows twice would repeat side effects, such as those of nextval().
    boolean repeatable = rewrite == null || rewrite.repeatable();
    for (IndexDescriptor index : backfill.after().indexes()) {
      VectorIndexOptions options = index.vector();
      if (options != null && repeatable && backfill.indexesToBuild().contains(index.number())) {
        VectorSample sample =
            new VectorSample(Math.min(bytesMax / 2, Runtime.getRuntime().maxMemory() / HEAP_PART));
        BackfillRowProcessor processor = processors.get();
        forEachBatch(
            processor,
            storage,
            sampler(processor, index.number(), sample).andThen(_ -> heartbeat.run()));
        byIndex.put(index.number(), sample.centroids(options, heartbeat));
      }
    }
    return new VectorTraining(byIndex);
  }

  private static Consumer<Batch> sampler(
      BackfillRowProcessor processor, int number, VectorSample sample) {
    VectorIndex index = processor.target().vectorIndex(number);
    EvaluationContext context = processor.target().keyContext(number, processor.context());
    int width = processor.target().table().columns().size();
    BoundExpression condition = index.layout().predicate();
    CompiledExpression predicate =
        condition == null ? null : CompiledExpression.of(condition, width);
    CompiledExpression subject = CompiledExpression.of(index.layout().subjects().getFirst(), width);
    return read -> {
      Batch rows = processor.convert(read);
      BooleanVector has = predicate == null ? null : predicate.test(rows, context);
      Vector values = subject.evaluate(rows, has, context);
      for (int row = 0; row < rows.size(); row++) {
        if ((has == null || Boolean.TRUE.equals(has.get(row)))
            && values.get(row) instanceof DenseVector vector) {
          sample.add(processor.key(read, row), index.point(vector));
        }
      }
    };
  }

  private static void forEachBatch(
      BackfillRowProcessor processor, Storage storage, Consumer<Batch> consumer) {
    SourceScan scan = new SourceScan(processor, Integer.MAX_VALUE);
    for (byte[] next = processor.rows().start(); next != null; ) {
      byte[] from = next;
      int[] count = {0};

      next =
          storage
              .readSnapshot(snapshot ->
                  Optional.ofNullable(
                      scan.read(
                          snapshot,
                          from,
                          () -> count[0] >= ROWS_PER_SNAPSHOT,
                          rows -> count[0] += rows,
                          consumer)))
              .orElse(null);
    }
  }

  /// Writes the centroids to the shadow indexes of `processor`, which must still be empty.
  ///
  /// @param notAfter see {@link Storage#load(LongSupplier)}
  public void store(BackfillRowProcessor processor, Storage storage, LongSupplier notAfter) {
    byIndex.forEach((number, centroids) -> {
      try (KeyLoad load = storage.load(notAfter)) {
        processor.target().vectorIndex(number).store(centroids, load);
        load.finish();
      }
    });
  }

  /// Returns whether a vector index has outgrown its centroids.
  ///
  /// @param tableRows an upper bound on the index's entries, which lets most calls skip counting
  ///   them
  public static boolean isDue(
      TableLayout table,
      int number,
      long tableRows,
      ScanAccess snapshot,
      EvaluationContext context) {
    VectorIndex index = table.vectorIndex(number);
    long limit =
        Math.max(UNTRAINED_VECTORS_MAX, GROWTH * index.centroids(snapshot::peek).trainedOn());
    if (tableRows <= limit) {
      return false;
    }
    List<Integer> key = List.of(table.rows().parts().getFirst().ordinal());
    TableAccess access =
        new TableAccess(table.table().relation(""), key, List.of(), Long.MAX_VALUE, null);
    EntrySource entries =
        new EntrySource(
            snapshot, List.of(index.allLists()), EntrySource.RangeReadOptions.ALL, null);
    long count = 0;
    try (RowSource rows =
        new RowSource(snapshot, table, index.layout().entries(), entries, access, context)
            .withPushdown(PushdownSpec.NONE)) {
      for (Batch batch = rows.next(); batch != null && count <= limit; batch = rows.next()) {
        count += batch.size();
      }
    }
    return count > limit;
  }
}
