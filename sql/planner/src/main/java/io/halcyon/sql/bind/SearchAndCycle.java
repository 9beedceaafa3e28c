package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds the columns of `SEARCH` and `CYCLE` to a recursive query (PostgreSQL's manual, sections
/// 7.8.2.1 and 7.8.2.2). The recursive term passes these columns through from the row that it
/// reads, and a projection above it computes the new values. One instance per query.
final class SearchAndCycle {
  private static final SqlType PATH = Objects.requireNonNull(Types.arrayOf(Types.RECORD));

  private final BindContext context;
  private final QueryBinder queries;
  private final Query.CommonTable table;
  private final List<OutputColumn> declared;
  private final List<OutputColumn> columns;
  private final Position at;
  // The value that marks a cycle, and the default.
  private List<BoundExpression> marks = List.of();

  /// @param declared the columns of the query without these clauses
  SearchAndCycle(
      BindContext context,
      QueryBinder queries,
      Query.CommonTable table,
      List<OutputColumn> declared) {
    this.context = context;
    this.queries = queries;
    this.table = table;
    this.declared = declared;
    this.columns = new ArrayList<>(declared);
    this.at = table.at();
    Query.Search search = table.search();
    if (search != null) {
      requireKeys("search", search.by(), search.at());
      add(
          "search sequence",
          search.sequenceColumn(),
          search.breadthFirst() ? Types.RECORD : PATH,
          search.at());
    }
    Query.Cycle cycle = table.cycle();
    if (cycle != null) {
      requireKeys("cycle", cycle.columns(), cycle.at());
      List<BoundExpression> written = List.of(mark(cycle.mark(), true), mark(cycle.other(), false));
      SqlType type = context.coercion.commonType(written, "CYCLE");
      marks = context.coercion.allToCommon(written, type, "CYCLE");
      add("cycle mark", cycle.markColumn(), type, cycle.at());
      add("cycle path", cycle.pathColumn(), PATH, cycle.at());
    }
  }

  static boolean areIn(Query.CommonTable table) {
    return table.search() != null || table.cycle() != null;
  }

  private BoundExpression mark(@Nullable Expression written, boolean otherwise) {
    return new ExpressionBinder(context, new Scope(null), Clause.VALUES, queries)
        .bind(written == null ? new Expression.BooleanLiteral(at, otherwise) : written);
  }

  private int place(String name) {
    return Lists.map(columns, OutputColumn::name).indexOf(name);
  }

  private void requireKeys(String clause, List<String> names, Position where) {
    for (String name : names) {
      if (place(name) < 0 || place(name) >= declared.size()) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR,
            "%s column \"%s\" not in WITH query column list".formatted(clause, name),
            where);
      }
      if (names.indexOf(name) != names.lastIndexOf(name)) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN,
            "%s column \"%s\" specified more than once".formatted(clause, name),
            where);
      }
    }
  }

  private void add(String kind, String name, SqlType type, Position where) {
    if (place(name) >= 0) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "%s column name \"%s\" already used in WITH query column list".formatted(kind, name),
          where);
    }
    columns.add(new OutputColumn(name, type, -1));
  }

  List<OutputColumn> columns() {
    return List.copyOf(columns);
  }

  /// Returns the recursive term with the added columns of its input row appended to its select
  /// list.
  Query passingOn(Query term) {
    if (!(term.body() instanceof Query.Select select)) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "with a SEARCH or CYCLE clause, the right side of the UNION must be a SELECT");
    }
    String itself =
        select.from().stream()
            .flatMap(this::references)
            .findFirst()
            .orElseThrow(() ->
                new SqlError(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "with a SEARCH or CYCLE clause, the recursive reference to WITH query \"%s\" must be at the top level of its right-hand SELECT"
                        .formatted(table.name())));
    List<Query.Item> items = new ArrayList<>(select.items());
    for (OutputColumn added : columns.subList(declared.size(), columns.size())) {
      items.add(
          new Query.Item(
              at, new Expression.ColumnRef(at, List.of(itself, added.name()), false), null));
    }
    var wider =
        new Query.Select(
            select.at(),
            select.distinct(),
            items,
            select.into(),
            select.from(),
            select.asOf(),
            select.where(),
            select.groupBy(),
            select.having(),
            select.windows());
    return new Query(term.at(), term.with(), wider, term.orderBy(), term.limit(), term.locking());
  }

  private Stream<String> references(TableRef item) {
    return switch (item) {
      case TableRef.Relation named when named.name().parts().equals(List.of(table.name())) ->
          Stream.of(Objects.requireNonNullElse(FromBinder.aliasName(named.alias()), table.name()));
      case TableRef.Join join when join.alias() == null ->
          Stream.concat(references(join.left()), references(join.right()));
      default -> Stream.empty();
    };
  }

  /// Returns the non-recursive term with the added columns.
  BoundQuery start(BoundQuery term) {
    List<BoundExpression> values = new ArrayList<>(RowFields.columnsOf(term, at));
    Query.Search search = table.search();
    if (search != null) {
      values.add(
          search.breadthFirst()
              ? level(number(0), search, values)
              : path(key(search.by(), values)));
    }
    Query.Cycle cycle = table.cycle();
    if (cycle != null) {
      values.add(marks.getLast());
      values.add(path(key(cycle.columns(), values)));
    }
    return new BoundQuery.Project(term, columns(), List.copyOf(values));
  }

  /// Returns the rows of the next iteration.
  ///
  /// @param term the bound result of {@link #passingOn}
  BoundQuery step(BoundQuery term) {
    List<BoundExpression> read = RowFields.columnsOf(term, at);
    List<BoundExpression> values = new ArrayList<>(read.subList(0, declared.size()));
    Query.Search search = table.search();
    if (search != null && search.breadthFirst()) {
      BoundExpression depth =
          RowFields.select(read.get(values.size()), new TypeDetails.Field("", Types.INT8), 0);
      values.add(level(apply(depth, "+", number(1)), search, read));
    } else if (search != null) {
      values.add(apply(read.get(values.size()), "||", path(key(search.by(), read))));
    }
    BoundQuery rows = term;
    Query.Cycle cycle = table.cycle();
    if (cycle != null) {
      rows = new BoundQuery.Filter(term, apply(read.get(values.size()), "<>", marks.getFirst()));
      BoundExpression here = path(key(cycle.columns(), read));
      var seen = new BoundExpression.When(apply(read.getLast(), "@>", here), marks.getFirst());
      values.add(
          new BoundExpression.Case(
              at,
              marks.getFirst().type(),
              -1,
              null,
              Coercion.SLOT,
              List.of(seen),
              marks.getLast()));
      values.add(apply(read.getLast(), "||", here));
    }
    return new BoundQuery.Project(rows, columns(), List.copyOf(values));
  }

  private List<BoundExpression> key(List<String> names, List<BoundExpression> row) {
    return Lists.map(names, name -> row.get(place(name)));
  }

  private BoundExpression path(List<BoundExpression> key) {
    return new BoundExpression.ArrayConstructor(
        at, PATH, -1, List.of(RowFields.row(key, at)), false);
  }

  private BoundExpression level(
      BoundExpression depth, Query.Search search, List<BoundExpression> row) {
    return new BoundExpression.RowConstructor(
        at,
        Types.RECORD,
        -1,
        Stream.concat(Stream.of(depth), key(search.by(), row).stream()).toList(),
        Stream.concat(Stream.of("*DEPTH*"), search.by().stream()).toList());
  }

  private BoundExpression number(long value) {
    return new BoundExpression.Constant(at, Types.INT8, -1, value);
  }

  private BoundExpression apply(BoundExpression left, String operator, BoundExpression right) {
    return context.operators.call(OperatorName.of(operator), left, right, at);
  }
}
