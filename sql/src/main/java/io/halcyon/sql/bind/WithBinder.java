package io.halcyon.sql.bind;

import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Position;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.BoundQuery.CommonTable;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds `WITH`.
final class WithBinder {
  private final QueryBinder queries;
  private final BindContext context;

  WithBinder(QueryBinder queries, BindContext context) {
    this.queries = queries;
    this.context = context;
  }

  /// Returns the tables that are known behind the clause.
  ///
  /// @param outermost whether the clause is that of the statement itself
  CommonTables bind(
      Query.With with, CommonTables around, @Nullable Scope outer, boolean outermost) {
    CommonTables known = around;
    Set<String> names = new HashSet<>();
    for (Query.CommonTable table : with.tables()) {
      if (!names.add(table.name())) {
        throw new SqlError(
            SqlState.DUPLICATE_ALIAS,
            "WITH query name \"%s\" specified more than once".formatted(table.name()),
            table.at());
      }
      if (table.statement() instanceof DataStatement change) {
        requireOutermost(outermost, table);
        BoundQuery.Changed changed = changed(table, change, known);
        List<OutputColumn> columns = named(changed.columns(), table);
        known = known.with(table.name(), new CommonTable.Definition(changed, null), columns, 0);
        continue;
      }
      Query query = (Query) table.statement();
      if (table.search() != null || table.cycle() != null) {
        throw SqlError.unsupported("SEARCH and CYCLE", table.at());
      }
      boolean recursive =
          with.recursive()
              && query.body() instanceof Query.SetOperation union
              && union.operator() == Query.SetOperator.UNION
              && query.with() == null;
      CommonTables before = known;
      CommonTable.Definition bound =
          context.expansion.define(
              table.materialized(),
              () ->
                  recursive
                      ? recursion(table, query, before, outer)
                      : queries.bodyWith(query, before, outer));
      List<OutputColumn> columns = named(bound.query().columns(), table);
      int depth = outer == null ? 0 : outer.depth() + 1;
      known = known.with(table.name(), bound, columns, depth);
    }
    return known;
  }

  private static void requireOutermost(boolean outermost, Query.CommonTable table) {
    if (!outermost) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "WITH clause containing a data-modifying statement must be at the top level",
          table.at());
    }
  }

  private BoundQuery.Changed changed(
      Query.CommonTable table, DataStatement statement, CommonTables known) {
    if (context.targets == null) {
      throw SqlError.unsupported("a WITH query that changes rows, here", table.at());
    }
    if (statement instanceof DataStatement.Merge merge) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "MERGE not supported in WITH query", merge.at());
    }
    ChangeBinder changes = new ChangeBinder(context, queries, context.targets);
    BoundQuery.Changed changed =
        new BoundQuery.Changed(
            table.name(), queries.knowing(known, () -> changes.change(statement)));
    context.changed.add(changed);
    return changed;
  }

  private BoundQuery recursion(
      Query.CommonTable table, Query query, CommonTables known, @Nullable Scope outer) {
    Query.SetOperation union = (Query.SetOperation) query.body();
    BoundQuery start = queries.bodyWith(union.left(), known, outer);
    List<OutputColumn> columns = named(start.columns(), table);
    BoundQuery.Working working = new BoundQuery.Working(columns);
    CommonTables inside = known.recursing(table.name(), working);
    SetBinder sets = new SetBinder(queries, context);
    BoundQuery step = queries.knowing(inside, () -> sets.side(union.right(), outer));
    if (!OuterReferences.toRecursion(step, working)) {
      return queries.bodyWith(query, known, outer);
    }
    if (!query.orderBy().isEmpty() || query.limit() != null) {
      throw SqlError.unsupported("ORDER BY or LIMIT of a recursive query", query.at());
    }
    requireSame(table.name(), columns, sets.common(union, start, step), start);
    BoundQuery converted = sets.converted(sets.typed(step, columns), columns, query.at());
    return new BoundQuery.Recursion(start, converted, union.all(), working, columns);
  }

  /// Requires that what the step gives does not change the types of the start.
  private static void requireSame(
      String table, List<OutputColumn> columns, List<OutputColumn> overall, BoundQuery start) {
    for (int i = 0; i < columns.size(); i++) {
      OutputColumn first = columns.get(i);
      OutputColumn all = overall.get(i);
      if (!first.type().equals(all.type()) || first.modifier() != all.modifier()) {
        throw new SqlError(
                SqlState.DATATYPE_MISMATCH,
                ("recursive query \"%s\" column %d has type %s in non-recursive term"
                        + " but type %s overall")
                    .formatted(
                        table,
                        i + 1,
                        TypeNames.display(first.type(), first.modifier()),
                        TypeNames.display(all.type(), all.modifier())),
                BoundTrees.start(SetBinder.cell(start, i, new Position(0))))
            .withHint("Cast the output of the non-recursive term to the correct type.");
      }
    }
  }

  private static List<OutputColumn> named(List<OutputColumn> columns, Query.CommonTable table) {
    if (table.columns().size() > columns.size()) {
      throw new SqlError(
          SqlState.INVALID_COLUMN_REFERENCE,
          "WITH query \"%s\" has %d columns available but %d columns specified"
              .formatted(table.name(), columns.size(), table.columns().size()),
          table.at());
    }
    List<OutputColumn> named = new ArrayList<>(columns);
    for (int i = 0; i < table.columns().size(); i++) {
      OutputColumn column = columns.get(i);
      named.set(i, new OutputColumn(table.columns().get(i), column.type(), column.modifier()));
    }
    return List.copyOf(named);
  }
}
