package io.halcyon.sql.engine.maintenance;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.statistics.Sample;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.scan.TableReader;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// Draws the sample of a table for `ANALYZE`. A small table is read in full, and a large one by a
/// {@link ClusterSampler}.
///
/// Owned by one thread.
final class TableSampler implements ExpressionMemory {

  /// A table within both limits is read in full.
  private static final long WHOLE_ROWS_MAX = 4L * Sample.ROWS_MAX;

  private static final long WHOLE_BYTES_MAX = 256 << 20;

  private final Storage storage;
  private final EngineTransaction reader;
  private final TableReader tables;
  private final BooleanSupplier cancelled;
  private final EvaluationContext context;

  TableSampler(
      Storage storage,
      EngineTransaction reader,
      SessionContext session,
      BooleanSupplier cancelled) {
    this.storage = storage;
    this.reader = reader;
    this.tables = reader.tables();
    this.cancelled = cancelled;
    // The session's own random numbers must not depend on ANALYZE.
    this.context =
        new EvaluationContext(
            SessionContext.forTexts().with(session.services()),
            List.of(),
            Executor.withoutTables(),
            List.of(),
            this);
  }

  Sample sample(TableDescriptor table, RelationDescriptor relation, List<Integer> columns) {
    ClusterSampler clusters = ClusterSampler.draw(storage, reader, table, context);
    if (clusters.rows() <= WHOLE_ROWS_MAX && clusters.bytes(storage) <= WHOLE_BYTES_MAX) {
      return scan(relation, columns);
    }
    RandomGenerator random = Randomness.seeded(table.id());
    Sample sample = new Sample(random);
    clusters.read(columns, sample, random);
    return sample;
  }

  private Sample scan(RelationDescriptor table, List<Integer> columns) {
    TableAccess access = new TableAccess(table, columns, List.of(), Long.MAX_VALUE, null);
    Sample sample = new Sample(Randomness.seeded(table.id()));
    try (BatchSource rows =
        tables.open(
            access, AccessPathEnumerator.cheapest(tables, access, context.session()), context)) {
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        sample.add(batch);
      }
    }
    return sample;
  }

  @Override
  public void onAllocated(long bytes) {
    // The sample bounds its own memory.
  }

  @Override
  public void onPageRead(long bytes) {
    if (cancelled.getAsBoolean()) {
      throw SqlError.cancelled();
    }
  }
}
