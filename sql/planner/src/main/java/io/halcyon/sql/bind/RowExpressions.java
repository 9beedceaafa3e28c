package io.halcyon.sql.bind;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Binds expressions over the columns of one table that stand in no query: defaults, checks,
/// generated columns, parts of indexes. Not thread-safe.
public final class RowExpressions {
  private final BindContext context;
  private final Scope scope;
  private final QueryBinder queries;
  private final Clause clause;

  /// @param clause where the expressions stand, for messages
  private RowExpressions(BindContext context, Scope scope, Clause clause) {
    this.context = context;
    this.scope = scope;
    this.queries = new QueryBinder(context);
    this.clause = clause;
  }

  /// Returns the binder of expressions that may name the columns of a table; all of them, in their
  /// order, are the input.
  ///
  /// @param relation null if no columns may be named
  public static RowExpressions over(
      Catalog catalog, SessionContext session, @Nullable RelationDescriptor relation) {
    Scope scope = new Scope(null);
    if (relation != null) {
      scope.add(relation.name(), relation.schema(), relation.outputs());
    }
    return new RowExpressions(
        new BindContext(catalog, session, List.of(), true), scope, Clause.VALUES);
  }

  /// Returns the binder of expressions that give a column of a table its values of another type.
  public static RowExpressions transforming(
      Catalog catalog, SessionContext session, RelationDescriptor relation) {
    Scope scope = new Scope(null);
    scope.add(relation.name(), relation.schema(), relation.outputs());
    return new RowExpressions(
        new BindContext(catalog, session, List.of(), true), scope, Clause.TRANSFORM);
  }

  /// Returns the binder of the conditions of a table's policies.
  public static RowExpressions ofPolicy(
      Catalog catalog, SessionContext session, RelationDescriptor table) {
    return ofPolicy(new BindContext(catalog, session, List.of(), true), table);
  }

  static RowExpressions ofPolicy(BindContext context, RelationDescriptor table) {
    Scope scope = new Scope(null);
    scope.addTable(table.name(), table.schema(), table.outputs(), table.id());
    return new RowExpressions(context, scope, Clause.POLICY);
  }

  /// Returns the binder of the conditions of a table's triggers: its input is all columns of the
  /// `old` row, then those of the `new` one.
  public RowExpressions ofTriggers(RelationDescriptor relation) {
    Scope both = new Scope(null);
    both.add("old", null, relation.outputs());
    both.add("new", null, relation.outputs());
    return new RowExpressions(context, both, clause);
  }

  /// Binds a value and converts it as it is when it is stored; null if it cannot be.
  public @Nullable BoundExpression convertible(Expression expression, SqlType type, int modifier) {
    BoundExpression bound = new ExpressionBinder(context, scope, clause, queries).bind(expression);
    return context.coercion.toTarget(bound, type, modifier, Cast.Context.ASSIGNMENT, bound.at());
  }

  /// Has somebody told of each literal what it is read as.
  public void onLiteral(BiConsumer<String, BoundExpression.Constant> listener) {
    context.coercion.onLiteral(listener);
  }

  /// Returns what the calls and operators of an expression mean.
  public Resolutions resolutions(Expression expression) {
    return Resolutions.of(context, () -> bind(expression));
  }

  /// Binds an expression.
  public BoundExpression bind(Expression expression) {
    BoundExpression bound = new ExpressionBinder(context, scope, clause, queries).bind(expression);
    return bound.type().equals(Types.UNKNOWN)
        ? context.coercion.implicit(bound, Types.TEXT)
        : bound;
  }

  /// Binds a condition.
  public BoundExpression condition(Expression expression) {
    return condition(expression, "CHECK");
  }

  /// @param construct what messages call it
  public BoundExpression condition(Expression expression, String construct) {
    return new ExpressionBinder(context, scope, clause, queries).condition(expression, construct);
  }

  /// Binds the conditions of the domain that a type is declared as, if it is: over rows that are
  /// nothing but the value.
  public List<BoundExpression> conditions(SqlType type) {
    return conditions(type, context.catalog, context.session);
  }

  static List<BoundExpression> conditions(SqlType type, Catalog catalog, SessionContext session) {
    Domain domain = type.domain();
    if (domain != null && domain.element() != null) {
      return conditions(Types.elementOf(type).declaredAs(domain.element()), catalog, session);
    }
    if (domain == null || domain.checks().isEmpty()) {
      return List.of();
    }
    RowExpressions ofValue = ofValue(type.declaredAs(null), domain.modifier(), catalog, session);
    return domain.checks().stream()
        .map(check ->
            ofValue.condition(new Parser(ParserConfig.DEFAULT).expression(check.condition())))
        .toList();
  }

  /// Returns the binder of conditions of a domain.
  public static RowExpressions ofValue(
      SqlType type, int modifier, Catalog catalog, SessionContext session) {
    Scope scope = new Scope(null);
    // As in PostgreSQL, VALUE has the collation of the base type, not that of the domain.
    SqlType base = new Collations(catalog).orDefault(type.collated(null));
    scope.add("", null, List.of(new OutputColumn("value", base, modifier)));
    return new RowExpressions(
        new BindContext(catalog, session, List.of(), true), scope, Clause.VALUES);
  }

  /// Binds a value for a column, converted as it is when it is stored.
  public BoundExpression assigned(
      Expression expression, String column, SqlType type, int modifier) {
    return assigned(
        new ExpressionBinder(context, scope, clause, queries).bind(expression),
        column,
        type,
        modifier,
        context.coercion);
  }

  /// Returns a value made to fit a modifier of its type, as it is when it is stored.
  public static BoundExpression fitted(BoundExpression value, SqlType type, int modifier) {
    return new CastTarget(type, modifier, false, value.at()).sized(value);
  }

  /// Returns a value converted as it is when it is stored, to a type to which there is a way.
  public static BoundExpression converted(
      BoundExpression value, SqlType type, SessionContext session) {
    Coercion coercion =
        new Coercion(Catalog.BUILT_IN, session, new ParameterTypes(List.of(), true));
    return coercion.assignable(value, type.declaredAs(null), "a field");
  }

  /// Converts a value as it is when it is stored in a column.
  static BoundExpression assigned(
      BoundExpression value, String column, SqlType type, int modifier, Coercion coercion) {
    Position at = value.at();
    BoundExpression converted =
        coercion.toTarget(value, type, modifier, Cast.Context.ASSIGNMENT, at);
    if (converted == null) {
      throw new SqlError(
              SqlState.DATATYPE_MISMATCH,
              "column \"%s\" is of type %s but expression is of type %s"
                  .formatted(column, type, value.type()),
              BoundTrees.start(value))
          .withHint("You will need to rewrite or cast the expression.");
    }
    return converted;
  }
}
