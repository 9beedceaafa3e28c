package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs of an `INSERT` of one row, as drivers send a batch, made as one `INSERT` of all their rows:
/// one request to each shard finds their keys free, not one for each row
/// (docs/internals/sql-execution.md#batches).
///
/// That is only done where the client cannot tell. If a row is refused, all is undone, and the runs
/// are left to be made one by one.
///
/// @param statement as it has been run last
/// @param parameters of each run
record InsertSeries(
    EngineSession session, PreparedStatement statement, List<@Nullable Object[]> parameters) {
  /// No client can name it so.
  private static final String SAVEPOINT = "\0series";

  /// Classes of SQLSTATE that one of the rows may be to blame for, or that there are several.
  private static final Set<String> OF_ROWS = Set.of("0A", "21", "22", "23", "53", "54");

  /// Returns the outcome of each run; none if nothing was done.
  ///
  /// @param together runs {@link #repeated} with the parameters of all
  List<Rows> run(TransactionMode.Isolation isolation, Function<@Nullable Object[], Rows> together) {
    BoundChange.Insert insert = insertOf(statement);
    // There rows are locked, which those who sort a batch want done in its order.
    boolean locks = isolation == TransactionMode.Isolation.READ_COMMITTED;
    if (insert == null || (locks && insert.conflict() != null)) {
      return List.of();
    }
    session.savepoint(SAVEPOINT);
    List<Rows> each;
    try (Rows all = together.apply(parameters.stream().flatMap(Arrays::stream).toArray())) {
      each = apart(all);
    } catch (SqlError e) {
      if (!OF_ROWS.contains(e.sqlState().substring(0, 2))) {
        throw e;
      }
      return undone(e);
    }
    if (each.isEmpty()) {
      session.rollbackTo(SAVEPOINT);
    }
    session.release(SAVEPOINT);
    return each;
  }

  /// @throws SqlError the refusal, if it has ended the transaction
  private List<Rows> undone(SqlError refusal) {
    try {
      session.rollbackTo(SAVEPOINT);
    } catch (SqlError over) {
      refusal.addSuppressed(over);
      throw refusal;
    }
    session.release(SAVEPOINT);
    return List.of();
  }

  /// Returns none if it is not known which runs have had a row.
  private List<Rows> apart(Rows all) {
    String tag = all.tag(0);
    boolean none = tag.equals(ChangeRunner.insertTag(0));
    if (!none && !tag.equals(ChangeRunner.insertTag(parameters.size()))) {
      return List.of();
    }
    String own = ChangeRunner.insertTag(none ? 0 : 1);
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

  /// Returns the statement that inserts the rows of so many runs, whose parameters are numbered on.
  static PreparedStatement repeated(PreparedStatement statement, int runs) {
    BoundChange.Insert insert = insertOf(statement);
    if (insert == null) {
      throw SqlError.unsupported("a series of a statement whose table has changed");
    }
    BoundQuery.Rows one = (BoundQuery.Rows) insert.source();
    List<List<BoundExpression>> rows = new ArrayList<>(runs);
    for (int run = 0; run < runs; run++) {
      int before = run * statement.parameters().size();
      rows.add(Lists.map(one.rows().getFirst(), cell -> numberedOn(cell, before)));
    }
    BoundChange all =
        new BoundChange.Insert(
            insert.target(),
            new BoundQuery.Rows(one.columns(), rows),
            insert.values(),
            insert.conflict(),
            insert.returning(),
            insert.reads());
    return statement.meaning(new PreparedStatement.OfChange(all, List.of()));
  }

  private static BoundExpression numberedOn(BoundExpression expression, int before) {
    return expression
            instanceof BoundExpression.Parameter(var at, var type, int modifier, int number)
        ? new BoundExpression.Parameter(at, type, modifier, before + number)
        : BoundTrees.replaceChildren(expression, child -> numberedOn(child, before));
  }

  /// Returns the insert that a statement is, if its runs can be made together; else null.
  static BoundChange.@Nullable Insert insertOf(PreparedStatement statement) {
    if (!(statement.meaning()
            instanceof PreparedStatement.OfChange(BoundChange.Insert insert, var beside))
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
    boolean apart =
        VolatileCalls.in(all).areIndependent()
            && statement.catalog().partitions().withTriggers(table).isEmpty()
            && UserCalls.in(all).isEmpty()
            && !Lists.any(all, each -> BoundTrees.has(each, BoundExpression.Subquery.class))
            && !Lists.any(shared, each -> BoundTrees.has(each, BoundExpression.Parameter.class))
            // A row could refer to a later one.
            && !statement.catalog().partitions().refersToItself(table)
            && (insert.conflict() == null || upsertsInAnyOrder(insert, insert.conflict(), table));
    return apart ? insert : null;
  }

  /// An upsert of many rows inserts first, and then updates: so no row may make a key free for
  /// another. Nor could it be told which runs have returned a row.
  private static boolean upsertsInAnyOrder(
      BoundChange.Insert insert, BoundChange.Conflict conflict, TableDescriptor table) {
    if (insert.returning().given() || table.partitioned()) {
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
