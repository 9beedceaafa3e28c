package io.halcyon.sql.engine.maintenance;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.version.FirstVersion;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.statistics.Sample;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.scan.TableReader;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Draws the sample of a table for `ANALYZE`. A small table is read in full, and a large one by a
/// {@link ClusterSampler}.
///
/// Below cluster version 16 the shards count all rows instead, and then send each with the
/// probability that fills the sample. Owned by one thread.
final class TableSampler implements ExpressionMemory {

  private static final Position NOWHERE = new Position(0);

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
    int level = storage.clusterVersion();
    if (level < FirstVersion.SAMPLE_REQUESTS) {
      return scan(relation, columns, level < FirstVersion.SAMPLED_ROWS ? 0 : count(relation));
    }
    ClusterSampler clusters = ClusterSampler.draw(storage, reader, table, context);
    if (clusters.rows() <= WHOLE_ROWS_MAX && clusters.bytes(storage) <= WHOLE_BYTES_MAX) {
      return scan(relation, columns, 0);
    }
    RandomGenerator random = Randomness.seeded(table.id());
    Sample sample = new Sample(random);
    clusters.read(columns, sample, random);
    return sample;
  }

  /// @param count the number of rows, for the shards to choose among them; 0 to read all
  private Sample scan(RelationDescriptor table, List<Integer> columns, long count) {
    List<BoundExpression> chosen = new ArrayList<>();
    if (count > 2L * Sample.ROWS_MAX) {
      Call random = new Call(NOWHERE, function("random"), Types.FLOAT8, -1, List.of(), false);
      Comparisons.compare(
          random,
          "<",
          new Constant(NOWHERE, Types.FLOAT8, -1, (double) Sample.ROWS_MAX / count),
          chosen);
    }
    TableAccess access = new TableAccess(table, columns, chosen, Long.MAX_VALUE, null);
    Sample sample = new Sample(Randomness.seeded(table.id()));
    drain(tables.openSampled(access, path(access), context), sample::add);
    if (!chosen.isEmpty()) {
      sample.drawnFrom(count);
    }
    return sample;
  }

  private long count(RelationDescriptor table) {
    var rows =
        new BoundExpression.Aggregate(
            NOWHERE,
            function("count"),
            Types.INT8,
            -1,
            List.of(),
            List.of(),
            List.of(),
            false,
            null);
    GroupStates states = new GroupStates(List.of(), List.of(rows), 0, context);
    TableAccess access = new TableAccess(table, List.of(), List.of(), Long.MAX_VALUE, null);
    drain(tables.openGrouped(access, path(access), states, context), states::take);
    return (Long) Objects.requireNonNull(states.results().getFirst()[0]);
  }

  private AccessPath path(TableAccess access) {
    return AccessPathEnumerator.cheapest(tables, access);
  }

  private static Function function(String name) {
    return Objects.requireNonNull(Functions.exact(name, List.of()));
  }

  private static void drain(BatchSource rows, Consumer<Batch> consumer) {
    try (rows) {
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        consumer.accept(batch);
      }
    }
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
