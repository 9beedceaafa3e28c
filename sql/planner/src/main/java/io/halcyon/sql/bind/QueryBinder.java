package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds queries; the entry point of the package. One binder binds one statement; not thread-safe.
public final class QueryBinder {
  /// The name of the `FROM` item that a sorted `VALUES` list is bound as.
  static final String VALUES_ALIAS = "*VALUES*";

  private final BindContext context;
  private CommonTables commonTables = CommonTables.NONE;
  // Whether the binder is below the top level of the statement.
  private boolean inside;

  QueryBinder(BindContext context) {
    this.context = context;
  }

  /// A bound query.
  ///
  /// @param changes the DML statements in its `WITH` clause, in textual order
  /// @param parameters the types of its parameters
  public record Bound(
      BoundQuery query, List<BoundQuery.DmlCte> changes, List<SqlType> parameters) {}

  /// Binds a query without parameters, as the simple protocol sends it.
  ///
  /// @throws SqlError if the query is semantically invalid
  public static BoundQuery bind(Query query, Catalog catalog, SessionContext session) {

    return SystemColumns.asNeeded(system -> {
      BindContext context = new BindContext(catalog, session, List.of(), true);
      context.systemColumns = system;

      return new QueryBinder(context).query(query, null);
    });
  }

  /// Binds a query with parameters and infers the types of undeclared ones.
  ///
  /// @param targets describes a table as the target of DML in `WITH`; null if such DML is not
  ///   allowed
  /// @param declared the types of the first parameters; `unknown` where they must be inferred
  /// @throws SqlError if the query is semantically invalid
  public static Bound prepare(
      Query query,
      Catalog catalog,
      @Nullable Function<RelationDescriptor, Target> targets,
      SessionContext session,
      List<SqlType> declared) {
    return SystemColumns.asNeeded(system -> {
      BindContext context = new BindContext(catalog, session, declared, false, targets);
      context.systemColumns = system;
      BoundQuery bound = new QueryBinder(context).query(query, null);
      return new Bound(bound, List.copyOf(context.changed), context.parameters.decided());
    });
  }

  /// Binds a nested or top-level query.
  BoundQuery query(Query query, @Nullable Scope outer) {
    return PostponedSelectList.of(with(query.with(), outer, () -> body(query, outer)));
  }

  /// Binds the query of an `INSERT`, or one input of a set operation.
  ///
  /// @param unknowns assigns types to untyped literals and parameters in the select list; with
  ///   `DISTINCT` or a set operation they are text
  BoundQuery typed(Query query, @Nullable Scope outer, SelectBinder.Unknowns unknowns) {
    return with(
        query.with(),
        outer,
        () ->
            query.body() instanceof Query.Select select && !select.distinct().distinct()
                ? new SelectBinder(context, this, new Scope(outer), select, unknowns)
                    .bind(query, select)
                : body(query, outer));
  }

  /// Runs `body` with the common table expressions of a `WITH` clause in scope.
  <T> T with(Query.@Nullable With with, @Nullable Scope outer, Supplier<T> body) {
    CommonTables before = commonTables;
    boolean outermost = !inside;
    inside = true;
    try {
      if (with != null) {
        commonTables = new WithBinder(this, context, outer).bind(with, commonTables, outermost);
      }
      return body.get();
    } finally {
      commonTables = before;
      inside = !outermost;
    }
  }

  /// Runs `body` with the given common table expressions in scope instead of the current ones.
  <T> T withCommonTables(CommonTables tables, Supplier<T> body) {
    CommonTables before = commonTables;
    try {
      commonTables = tables;
      return body.get();
    } finally {
      commonTables = before;
    }
  }

  /// Runs `body` inside a construct in which a recursive query may not refer to itself.
  <T> T enclosed(CommonTables.Enclosure construct, Supplier<T> body) {
    return withCommonTables(commonTables.within(construct), body);
  }

  private BoundQuery body(Query query, @Nullable Scope outer) {
    return switch (query.body()) {
      case Query.Select select -> select(query, select, outer);
      case Query.Table table -> select(query, table.asSelect(), outer);
      case Query.Values values when query.orderBy().isEmpty() || !query.locking().isEmpty() ->
          ordered(query, rows(values, new Scope(outer)), outer);
      case Query.Values values -> {
        Query list = new Query(values.at(), null, values, List.of(), null, List.of());
        TableRef.Alias name = new TableRef.Alias(VALUES_ALIAS, List.of(), List.of());
        TableRef item = new TableRef.Subquery(values.at(), false, list, name);
        yield select(query, allOf(item, values.at()), outer);
      }
      case Query.SetOperation operation ->
          ordered(query, new SetBinder(this, context, outer).bind(operation), outer);
    };
  }

  private BoundQuery select(Query query, Query.Select select, @Nullable Scope outer) {
    return new SelectBinder(context, this, new Scope(outer), select).bind(query, select);
  }

  /// Returns `SELECT * FROM item`.
  private static Query.Select allOf(TableRef item, Position at) {
    Query.Item star = new Query.Item(at, new Expression.ColumnRef(at, List.of(), true), null);
    return new Query.Select(
        at,
        Query.Distinct.NONE,
        List.of(star),
        null,
        List.of(item),
        null,
        null,
        null,
        null,
        List.of());
  }

  /// Returns the common table expression with this name, or null.
  @Nullable BoundQuery commonTable(String name, Position at, Scope scope) {
    return commonTables.find(name, at, scope);
  }

  /// Inlines a view's query. Names of the enclosing query are not visible in it.
  BoundQuery view(long id, Query definition, List<OutputColumn> columns) {
    BoundQuery bound = withinView(id, () -> query(definition, null));
    List<BoundExpression> expressions = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      OutputColumn column = bound.columns().get(i);
      expressions.add(
          // A view keeps the collations that were derived when it was created.
          BoundExpression.Relabel.collatingLike(
              columns.get(i).type(),
              new BoundExpression.Column(
                  definition.at(), column.type(), column.modifier(), 0, i, "", column.name())));
    }
    BoundQuery rows = context.catalog.isBarrier(id) ? new BoundQuery.Barrier(bound) : bound;
    List<OutputColumn> marked =
        IntStream.range(0, columns.size())
            .mapToObj(i -> columns.get(i).from(new OutputColumn.Origin(id, i + 1)))
            .toList();
    return new BoundQuery.Project(rows, marked, expressions);
  }

  /// Binds a part of a view's query.
  <T> T withinView(long id, Supplier<T> part) {
    long around = context.view;
    context.view = id;
    T bound = context.references.inOtherText(() -> withCommonTables(CommonTables.NONE, part));
    context.view = around;
    return bound;
  }

  /// Applies `ORDER BY` and `LIMIT` where only output columns may be referenced.
  BoundQuery ordered(Query query, BoundQuery rows, @Nullable Scope outer) {
    if (!query.locking().isEmpty()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          LockingClauses.words(query.locking().getFirst())
              + (query.body() instanceof Query.Values
                  ? " cannot be applied to VALUES"
                  : " is not allowed with UNION/INTERSECT/EXCEPT"));
    }
    BoundQuery sorted = rows;
    if (!query.orderBy().isEmpty()) {
      Scope scope = new Scope(outer);
      scope.add("", null, rows.columns());
      List<SortKey> keys =
          Lists.map(
              query.orderBy(),
              item -> SortKeys.of(item, orderKey(item.expression(), rows, scope), context));
      sorted = SortKeys.sort(rows, keys, rows.columns());
    }
    return query.limit() == null ? sorted : limit(sorted, query.limit(), new Scope(outer));
  }

  private BoundExpression orderKey(Expression written, BoundQuery rows, Scope scope) {
    List<OutputColumn> columns = rows.columns();
    int index = SelectList.position(written, Clause.ORDER_BY, columns.size());
    if (written instanceof Expression.ColumnRef(Position at, List<String> parts, boolean star)
        && !star
        && parts.size() == 1) {
      List<String> names = Lists.map(columns, OutputColumn::name);
      index = names.indexOf(parts.getFirst());
      if (index != names.lastIndexOf(parts.getFirst()) && !at.stored()) {
        throw SelectList.ambiguous(Clause.ORDER_BY, parts.getFirst(), at);
      }
    }
    if (index < 0) {
      BoundExpression key =
          new ExpressionBinder(context, scope, Clause.ORDER_BY, this).bind(written);
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "invalid UNION/INTERSECT/EXCEPT ORDER BY clause",
              BoundTrees.start(key))
          .withDetail("Only result column names can be used, not expressions or functions.")
          .withHint(
              "Add the expression/function to every SELECT, or move the UNION into a FROM clause.");
    }
    ExplicitForms forms = context.explicitForms();
    if (forms != null) {
      forms.onOutputName(written, index, null);
    }
    OutputColumn column = columns.get(index);
    return new BoundExpression.Column(
        written.at(), column.type(), column.modifier(), 0, index, "", column.name());
  }

  /// Binds the rows of `VALUES` and converts each column to a common type.
  private BoundQuery rows(Query.Values values, Scope scope) {
    ExpressionBinder expressions = new ExpressionBinder(context, scope, Clause.VALUES, this);
    List<List<BoundExpression>> rows = new ArrayList<>();
    List<List<Expression>> written = expressions.spread(values);
    int width = written.getFirst().size();
    Limits.requireSelectList(width, values.at());
    for (List<Expression> row : written) {
      if (row.size() != width) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "VALUES lists must all be the same length", row.getFirst().at());
      }
      rows.add(expressions.bindAll(row));
    }
    List<OutputColumn> columns = new ArrayList<>();
    List<List<BoundExpression>> byColumn = new ArrayList<>();
    for (int column = 0; column < width; column++) {
      List<BoundExpression> cells = new ArrayList<>();
      for (List<BoundExpression> row : rows) {
        cells.add(row.get(column));
      }
      SqlType common = context.coercion.commonType(cells, "VALUES");
      List<BoundExpression> converted = context.coercion.allToCommon(cells, common, "VALUES");
      byColumn.add(converted);
      columns.add(
          new OutputColumn("column" + (column + 1), common, Coercion.commonModifier(converted)));
    }
    List<List<BoundExpression>> converted = new ArrayList<>();
    for (int row = 0; row < rows.size(); row++) {
      int index = row;
      converted.add(byColumn.stream().map(cells -> cells.get(index)).toList());
    }
    return new BoundQuery.Rows(List.copyOf(columns), List.copyOf(converted));
  }

  /// Applies `LIMIT` and `OFFSET`.
  BoundQuery limit(BoundQuery input, Query.Limit limit, Scope scope) {
    @Nullable BoundExpression count = bound(limit.count(), Clause.LIMIT, scope);
    @Nullable BoundExpression offset = bound(limit.offset(), Clause.OFFSET, scope);
    return limit.withTies()
        ? new Ties(context).first(input, Objects.requireNonNull(count), offset)
        : new BoundQuery.Limit(input, count, offset);
  }

  private @Nullable BoundExpression bound(
      @Nullable Expression expression, Clause clause, Scope scope) {
    if (expression == null) {
      return null;
    }
    BoundExpression bound = new ExpressionBinder(context, scope, clause, this).bind(expression);
    if (bound instanceof BoundExpression.Constant(var at, _, _, Integer rows)) {
      // Keep it a constant, so that the planner knows the row limit.
      return new BoundExpression.Constant(at, Types.INT8, -1, rows.longValue());
    }
    BoundExpression converted = context.coercion.assignable(bound, Types.INT8, clause.words());
    if (BoundTrees.hasColumns(converted)) {
      throw new SqlError(
          SqlState.INVALID_COLUMN_REFERENCE,
          "argument of " + clause.words() + " must not contain variables",
          firstColumn(converted));
    }
    return converted;
  }

  static Position firstColumn(BoundExpression expression) {
    if (expression instanceof BoundExpression.Column) {
      return expression.at();
    }
    return BoundTrees.children(expression).stream()
        .filter(BoundTrees::hasColumns)
        .map(QueryBinder::firstColumn)
        .min(Comparator.comparingInt(Position::offset))
        .orElse(expression.at());
  }

  /// Binds a query within an expression.
  BoundQuery subquery(Query query, Scope scope) {
    return enclosed(CommonTables.Enclosure.SUBQUERY, () -> query(query, scope));
  }

  BoundExpression.Subquery scalar(Query query, Scope scope, Position at) {
    BoundQuery bound = subquery(query, scope);
    OutputColumn column = onlyColumn(bound, "subquery must return only one column", at);
    return new BoundExpression.Subquery(
        at, column.type(), column.modifier(), BoundExpression.Subquery.SubqueryKind.SCALAR, bound);
  }

  BoundExpression.Subquery exists(Query query, Scope scope, Position at) {
    return new BoundExpression.Subquery(
        at, Types.BOOL, -1, BoundExpression.Subquery.SubqueryKind.EXISTS, subquery(query, scope));
  }

  /// @param list whether array values stay separate elements, rather than forming a
  ///   multidimensional array
  BoundExpression.Subquery array(Query query, Scope scope, boolean list, Position at) {
    BoundQuery bound = subquery(query, scope);
    OutputColumn column = onlyColumn(bound, "subquery must return only one column", at);
    SqlType element = column.type();
    @Nullable SqlType array =
        !Types.isSubarray(element)
            ? Types.arrayOf(element)
            : list ? Types.listOf(element) : element;
    if (array == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "could not find array type for data type " + element, at);
    }
    return new BoundExpression.Subquery(
        at, array, column.modifier(), BoundExpression.Subquery.SubqueryKind.ARRAY, bound);
  }

  private static OutputColumn onlyColumn(BoundQuery query, String message, Position at) {
    if (query.columns().size() != 1) {
      throw new SqlError(SqlState.SYNTAX_ERROR, message, at);
    }
    return query.columns().getFirst();
  }
}
