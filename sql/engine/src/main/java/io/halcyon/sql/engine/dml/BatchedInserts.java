package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TransactionControl;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Executes a driver's batch of single-row `INSERT`s as one multi-row `INSERT`. The uniqueness
/// checks then need one request per shard instead of one per row
/// (docs/internals/sql-execution.md#batches).
///
/// This is done only if the client cannot observe the difference. If a row is rejected, the whole
/// insert is rolled back and the caller executes the batch one statement at a time.
///
/// @param statement the binding of the last execution
/// @param parameters the parameter values of each execution
public record BatchedInserts(
    TransactionControl control, PreparedStatement statement, List<@Nullable Object[]> parameters) {
  /// A name that no client can use.
  private static final String SAVEPOINT = "\0series";

  /// The SQLSTATE classes of errors that a single row, or the combining of rows, may have caused.
  private static final Set<String> ROW_ERROR_CLASSES = Set.of("0A", "21", "22", "23", "53", "54");

  /// Returns the result of each execution; an empty list if nothing was written.
  ///
  /// @param together runs {@link #combined} with the parameters of all executions
  public List<Rows> run(
      TransactionMode.Isolation isolation, Function<@Nullable Object[], Rows> together) {
    BoundDml.Insert insert = insertOf(statement);
    // READ COMMITTED locks the rows, and a client that sorts its batch expects the locks in that
    // order.
    boolean locks = isolation == TransactionMode.Isolation.READ_COMMITTED;
    if (insert == null || (locks && insert.conflict() != null)) {
      return List.of();
    }
    control.savepoint(SAVEPOINT);
    List<Rows> each;
    try (Rows all = together.apply(parameters.stream().flatMap(Arrays::stream).toArray())) {
      each = splitResults(all);
    } catch (SqlError e) {
      if (!ROW_ERROR_CLASSES.contains(e.sqlState().substring(0, 2))) {
        throw e;
      }
      return rollBackAfter(e);
    }
    if (each.isEmpty()) {
      control.rollbackTo(SAVEPOINT);
    }
    control.release(SAVEPOINT);
    return each;
  }

  /// @throws SqlError the original error, if it has ended the transaction
  private List<Rows> rollBackAfter(SqlError rowError) {
    try {
      control.rollbackTo(SAVEPOINT);
    } catch (SqlError rollbackError) {
      rowError.addSuppressed(rollbackError);
      throw rowError;
    }
    control.release(SAVEPOINT);
    return List.of();
  }

  /// Splits the combined result by execution. Returns an empty list if it is unknown which
  /// executions inserted a row.
  private List<Rows> splitResults(Rows all) {
    String tag = all.tag(0);
    boolean none = tag.equals(DmlRunner.insertTag(0));
    if (!none && !tag.equals(DmlRunner.insertTag(parameters.size()))) {
      return List.of();
    }
    String own = DmlRunner.insertTag(none ? 0 : 1);
    List<Rows> each = new ArrayList<>(parameters.size());
    for (Batch rows = all.next(); rows != null; rows = all.next()) {
      for (int row = 0; row < rows.size(); row++) {
        each.add(Outcome.of(own, all.columns(), List.of(rows.select(new int[] {row}, 1))));
      }
    }
    while (each.size() < parameters.size()) {
      each.add(Outcome.of(own));
    }
    return each;
  }

  /// Returns a statement that inserts the rows of `executions` executions, with consecutively
  /// numbered parameters.
  public static PreparedStatement combined(PreparedStatement statement, int executions) {
    BoundDml.Insert insert = insertOf(statement);
    if (insert == null) {
      throw SqlError.unsupported("a series of a statement whose table has changed");
    }
    BoundQuery.Rows one = (BoundQuery.Rows) insert.source();
    List<List<BoundExpression>> rows = new ArrayList<>(executions);
    for (int run = 0; run < executions; run++) {
      int before = run * statement.parameters().size();
      rows.add(Lists.map(one.rows().getFirst(), cell -> shiftParameters(cell, before)));
    }
    BoundDml all =
        new BoundDml.Insert(
            insert.target(),
            new BoundQuery.Rows(one.columns(), rows),
            insert.values(),
            insert.conflict(),
            insert.returning(),
            insert.reads());
    return statement.bound(new PreparedStatement.OfDml(all, List.of()));
  }

  private static BoundExpression shiftParameters(BoundExpression expression, int before) {
    return expression
            instanceof BoundExpression.Parameter(var at, var type, int modifier, int number)
        ? new BoundExpression.Parameter(at, type, modifier, before + number)
        : BoundTrees.replaceChildren(expression, child -> shiftParameters(child, before));
  }

  /// Returns the statement's insert if its executions can be combined; otherwise null.
  public static BoundDml.@Nullable Insert insertOf(PreparedStatement statement) {
    if (!(statement.bound() instanceof PreparedStatement.OfDml(BoundDml.Insert insert, var beside))
        || !beside.isEmpty()
        || insert.target().isView()
        || !(insert.source() instanceof BoundQuery.Rows(_, var rows))
        || rows.size() != 1) {
      return null;
    }
    TableDescriptor table = statement.catalog().table((int) insert.target().relation().id());
    List<BoundExpression> shared = insert.computed();
    List<BoundExpression> all = new ArrayList<>(shared);
    all.addAll(rows.getFirst());
    boolean independent =
        VolatileCalls.in(all).areIndependent()
            && statement.catalog().partitions().withTriggers(table).isEmpty()
            && UserCalls.in(all).isEmpty()
            && statement.catalog().routines().betweenRows(table).isEmpty()
            && !Lists.any(all, each -> BoundTrees.has(each, BoundExpression.Subquery.class))
            && !Lists.any(shared, each -> BoundTrees.has(each, BoundExpression.Parameter.class))
            // A row could reference a later row of the batch.
            && !statement.catalog().partitions().refersToItself(table)
            && (insert.conflict() == null || upsertsInAnyOrder(insert, insert.conflict(), table));
    return independent ? insert : null;
  }

  /// A multi-row upsert inserts first and updates afterwards, so no row may free a unique key for
  /// another. `RETURNING` rows could not be attributed to their executions.
  private static boolean upsertsInAnyOrder(
      BoundDml.Insert insert, BoundDml.Conflict conflict, TableDescriptor table) {
    BoundExpression predicate = conflict.predicate();
    // With a parameter, each execution may infer another index.
    if (insert.returning().given()
        || table.partitioned()
        || (predicate != null && BoundTrees.has(predicate, BoundExpression.Parameter.class))) {
      return false;
    }
    if (conflict.update() == null) {
      return true;
    }
    Set<Integer> changed = new HashSet<>();
    for (int ordinal = 0; ordinal < table.columns().size(); ordinal++) {
      ColumnDescriptor column = table.columns().get(ordinal);
      if (conflict.update().assignments().containsKey(ordinal)
          || column.generated() == ColumnDescriptor.Generated.STORED) {
        changed.add(column.id());
      }
    }
    return !Lists.any(table.indexes(), index -> index.unique() && mayDependOn(index, changed));
  }

  private static boolean mayDependOn(IndexDescriptor index, Set<Integer> columns) {
    return index.predicate() != null
        || Lists.any(
            index.parts(), part -> part.expression() != null || columns.contains(part.column()));
  }
}
