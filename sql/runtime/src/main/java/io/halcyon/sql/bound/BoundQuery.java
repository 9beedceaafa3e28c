package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A query whose names and types are resolved: a tree of relational operators.
public sealed interface BoundQuery {
  /// Returns the columns of the rows.
  List<OutputColumn> columns();

  /// A column of a query's result.
  ///
  /// @param origin the table column that it comes from; null if there is none or it has not been
  ///   determined
  record OutputColumn(String name, SqlType type, int modifier, @Nullable Origin origin) {
    public OutputColumn {
      type = type.implicitlyCollated();
    }

    /// A column of a table, by OID and number.
    public record Origin(long table, int column) {}

    /// Returns the fields of a composite type as columns.
    public static List<OutputColumn> fieldsOf(SqlType type) {
      return Lists.map(
          type.fields(), field -> new OutputColumn(field.name(), field.type(), field.modifier()));
    }

    public OutputColumn(String name, SqlType type, int modifier) {
      this(name, type, modifier, null);
    }

    /// Returns this column with an origin.
    public OutputColumn from(@Nullable Origin found) {
      return Objects.equals(found, origin) ? this : new OutputColumn(name, type, modifier, found);
    }
  }

  /// One row without columns.
  record SingleRow() implements BoundQuery {
    @Override
    public List<OutputColumn> columns() {
      return List.of();
    }
  }

  /// `VALUES`.
  record Rows(List<OutputColumn> columns, List<List<BoundExpression>> rows) implements BoundQuery {}

  /// The rows of a table.
  ///
  /// @param lock how the returned rows are locked; null if they are not
  record Scan(RelationDescriptor relation, List<OutputColumn> columns, @Nullable RowLock lock)
      implements BoundQuery {
    /// Returns whether the scan has a locking clause such as `FOR UPDATE`.
    public boolean locks() {
      return lock != null && !lock.namedOnly();
    }
  }

  /// The results of set-returning functions, side by side.
  record FunctionScan(List<OutputColumn> columns, List<BoundExpression> calls, boolean ordinality)
      implements BoundQuery {}

  /// A join of two inputs.
  ///
  /// @param condition a predicate over the columns of both inputs; null for a cross join
  /// @param lateral whether the right input is evaluated for each left row, which is then its
  ///   nearest outer row
  record Join(
      Kind kind,
      BoundQuery left,
      BoundQuery right,
      @Nullable BoundExpression condition,
      boolean lateral,
      List<OutputColumn> columns)
      implements BoundQuery {
    /// Determines which unmatched rows are retained and padded with NULLs.
    public enum Kind {
      INNER,
      LEFT,
      RIGHT,
      FULL
    }

    /// Returns the cross join of two inputs.
    public static Join cross(BoundQuery left, BoundQuery right) {
      return of(Kind.INNER, left, right, null, false);
    }

    public static Join of(
        Kind kind,
        BoundQuery left,
        BoundQuery right,
        @Nullable BoundExpression condition,
        boolean lateral) {
      List<OutputColumn> columns = new ArrayList<>(left.columns());
      columns.addAll(right.columns());
      return new Join(kind, left, right, condition, lateral, List.copyOf(columns));
    }
  }

  /// `UNION`, `INTERSECT` or `EXCEPT`.
  ///
  /// @param all whether duplicates are retained
  record SetOperation(
      Query.SetOperator operator,
      boolean all,
      BoundQuery left,
      BoundQuery right,
      List<OutputColumn> columns)
      implements BoundQuery {}

  /// The rows of a `WITH` query.
  record CommonTable(Definition definition, List<OutputColumn> columns) implements BoundQuery {
    /// A common table expression, shared by all references to it. Owned by the binding of its
    /// statement, then immutable.
    public static final class Definition {
      private final BoundQuery query;
      private final @Nullable Boolean materialized;
      private int references;

      /// @param materialized null if neither `MATERIALIZED` nor `NOT MATERIALIZED` is given
      public Definition(BoundQuery query, @Nullable Boolean materialized) {
        this.query = query;
        this.materialized = materialized;
      }

      public BoundQuery query() {
        return query;
      }

      public void refer() {
        references++;
      }

      /// Returns the same table with another query.
      Definition with(BoundQuery changed) {
        Definition table = new Definition(changed, materialized);
        table.references = references;
        return table;
      }

      /// Returns whether the table is `MATERIALIZED`, so that no predicate is pushed into it.
      public boolean fenced() {
        return Boolean.TRUE.equals(materialized);
      }

      /// Returns whether the query is inlined at each reference.
      public boolean inlined() {
        return !fenced()
            && (references == 1
                || (materialized != null && DeterminismAnalyzer.isDeterministic(query)));
      }

      /// Returns the number of references in the text.
      public int references() {
        return references;
      }
    }
  }

  /// `WITH RECURSIVE`: the rows of `start`, then those of `step` over the previous iteration's
  /// rows, until an iteration returns none.
  ///
  /// @param all whether duplicates of earlier rows are retained
  /// @param working the work table through which `step` reads the previous iteration's rows
  record Recursion(
      BoundQuery start, BoundQuery step, boolean all, WorkTable working, List<OutputColumn> columns)
      implements BoundQuery {}

  /// The rows that a DML statement in `WITH` returns. Compared by identity: each statement runs
  /// once, however often it is read.
  final class DmlCte implements BoundQuery {
    private final String name;
    private final BoundDml dml;

    public DmlCte(String name, BoundDml dml) {
      this.name = name;
      this.dml = dml;
    }

    /// Returns its name in the `WITH` clause.
    public String name() {
      return name;
    }

    public BoundDml dml() {
      return dml;
    }

    @Override
    public List<OutputColumn> columns() {
      return dml.returning().columns();
    }
  }

  /// A work table: the last iteration of a recursion, or the outer rows of a decorrelated subquery.
  /// Compared by identity.
  final class WorkTable implements BoundQuery {
    private final List<OutputColumn> columns;

    private final int declared;

    public WorkTable(List<OutputColumn> columns) {
      this(columns, columns.size());
    }

    public WorkTable(List<OutputColumn> columns, int declared) {
      this.columns = List.copyOf(columns);
      this.declared = declared;
    }

    /// Returns how many columns precede those of `SEARCH` and `CYCLE`.
    public int declared() {
      return declared;
    }

    @Override
    public List<OutputColumn> columns() {
      return columns;
    }
  }

  /// Rows that already exist when a statement is bound: a trigger's transition table.
  record TransitionTable(String name, List<OutputColumn> columns, List<Batch> rows)
      implements BoundQuery {}

  /// The rows for which a condition is true.
  record Filter(BoundQuery input, BoundExpression condition) implements BoundQuery {
    @Override
    public List<OutputColumn> columns() {
      return input.columns();
    }
  }

  /// A security barrier. It returns all rows of its input, which may have filtered out rows that
  /// the user must not see. No expression that could leak those rows may be pushed below it
  /// (docs/internals/catalog-and-ddl.md#row-level-security).
  record Barrier(BoundQuery input) implements BoundQuery {
    @Override
    public List<OutputColumn> columns() {
      return input.columns();
    }
  }

  /// Expressions over each row.
  record Project(BoundQuery input, List<OutputColumn> columns, List<BoundExpression> expressions)
      implements BoundQuery {}

  /// One row for each group: its keys, then the aggregates.
  ///
  /// @param keys if empty, there is exactly one group, even for an empty input
  record Group(
      BoundQuery input,
      List<OutputColumn> columns,
      List<BoundExpression> keys,
      List<BoundExpression.Aggregate> aggregates)
      implements BoundQuery {}

  /// An aggregation by several grouping sets, one set after the other. Keys outside a row's set are
  /// NULL. The columns are the keys, the aggregates and the groupings.
  ///
  /// @param keys the keys of all sets
  /// @param sets the key numbers of each set
  /// @param groupings the key numbers that each `GROUPING` call tests
  record GroupingSets(
      BoundQuery input,
      List<OutputColumn> columns,
      List<BoundExpression> keys,
      List<List<Integer>> sets,
      List<BoundExpression.Aggregate> aggregates,
      List<List<Integer>> groupings)
      implements BoundQuery {}

  /// Each input row, with the results of window functions appended as columns.
  record Windows(
      BoundQuery input, List<OutputColumn> columns, List<BoundExpression.WindowCall> calls)
      implements BoundQuery {}

  /// The sorted input rows, truncated to their leading `columns`.
  record Sort(BoundQuery input, List<SortKey> keys, List<OutputColumn> columns)
      implements BoundQuery {}

  /// The input rows without duplicates.
  record Distinct(BoundQuery input) implements BoundQuery {
    @Override
    public List<OutputColumn> columns() {
      return input.columns();
    }
  }

  /// The first row of each set of rows with equal keys.
  record DistinctOn(BoundQuery input, List<Integer> keys) implements BoundQuery {
    @Override
    public List<OutputColumn> columns() {
      return input.columns();
    }
  }

  /// `LIMIT` and `OFFSET`.
  ///
  /// @param count null for no limit
  /// @param offset null for no offset
  record Limit(BoundQuery input, @Nullable BoundExpression count, @Nullable BoundExpression offset)
      implements BoundQuery {
    @Override
    public List<OutputColumn> columns() {
      return input.columns();
    }
  }
}
