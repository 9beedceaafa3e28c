package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Binds expressions over the columns of one table outside any query: defaults, checks, generated
/// columns and index expressions. Not thread-safe.
public final class RowExpressions {
  private final BindContext context;
  private final Scope scope;
  private final QueryBinder queries;
  private final Clause clause;

  /// @param clause the clause that contains the expressions, for error messages
  private RowExpressions(BindContext context, Scope scope, Clause clause) {
    this.context = context;
    this.scope = scope;
    this.queries = new QueryBinder(context);
    this.clause = clause;
  }

  /// Returns a binder whose input is all columns of a table, in order.
  ///
  /// @param relation null if no columns may be referenced
  public static RowExpressions over(
      Catalog catalog, SessionContext session, @Nullable RelationDescriptor relation) {
    BindContext context = new BindContext(catalog, session, List.of(), true);
    Scope scope = new Scope(null);
    if (relation != null) {
      scope.add(relation.name(), relation.schema(), relation.outputs());
      scope.reportReads(catalog.references().columnsOf(relation, ColumnUse.UNCHECKED));
      context.describe(scope, items -> items.ownRow("", relation));
    }
    return new RowExpressions(context, scope, Clause.VALUES);
  }

  /// Returns a binder for the `USING` expression that converts a column to another type.
  public static RowExpressions transforming(
      Catalog catalog, SessionContext session, RelationDescriptor relation) {
    Scope scope = new Scope(null);
    scope.add(relation.name(), relation.schema(), relation.outputs());
    return new RowExpressions(
        new BindContext(catalog, session, List.of(), true), scope, Clause.TRANSFORM);
  }

  /// Returns a binder for the predicates of a table's policies.
  public static RowExpressions ofPolicy(
      Catalog catalog, SessionContext session, RelationDescriptor table) {
    return ofPolicy(new BindContext(catalog, session, List.of(), true), table);
  }

  static RowExpressions ofPolicy(BindContext context, RelationDescriptor table) {
    Scope scope = new Scope(null);
    scope.addTable(table.name(), table.schema(), table.outputs(), table.id());
    scope.reportReads(context.references.columnsOf(table, ColumnUse.UNCHECKED));
    context.describe(scope, items -> items.row(IdName.OWNER, table));
    return new RowExpressions(context, scope, Clause.POLICY);
  }

  /// Returns a binder for the conditions of a table's triggers. Its input is all columns of the
  /// `old` row, then those of the `new` row.
  public RowExpressions ofTriggers(RelationDescriptor relation) {
    Scope both = new Scope(null);
    for (String row : List.of("old", "new")) {
      both.add(row, null, relation.outputs());
      both.reportReads(context.references.columnsOf(relation, ColumnUse.UNCHECKED));
      context.describe(both, items -> items.ownRow(row, relation));
    }
    return new RowExpressions(context, both, clause);
  }

  /// Binds a value and applies an assignment cast; returns null if there is no such cast.
  public @Nullable BoundExpression convertible(Expression expression, SqlType type, int modifier) {
    BoundExpression bound = new ExpressionBinder(context, scope, clause, queries).bind(expression);
    return context.coercion.toTarget(bound, type, modifier, Cast.Context.ASSIGNMENT, bound.at());
  }

  /// Registers a listener that receives each literal's text and the constant that it is parsed as.
  public void onLiteral(BiConsumer<String, BoundExpression.Constant> listener) {
    context.coercion.onLiteral(listener);
  }

  /// Returns the functions that the calls and operators of an expression resolve to.
  public ResolvedFunctions resolutions(Expression expression) {
    return ResolvedFunctions.of(context, () -> bind(expression));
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

  /// @param construct the name of the construct, for error messages
  public BoundExpression condition(Expression expression, String construct) {
    return new ExpressionBinder(context, scope, clause, queries).condition(expression, construct);
  }

  /// Binds the checks of a type's domain, if it has one. Their input row consists of the value
  /// alone.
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
    Parser parser = new Parser(ParserConfig.DEFAULT);
    return catalog
        .references()
        .inOtherText(() ->
            Lists.map(
                domain.checks(),
                check -> {
                  SqlType value = Objects.requireNonNullElse(check.value(), type.declaredAs(null));
                  return ofValue(value, domain.modifier(), catalog, session)
                      .condition(parser.expression(check.condition()));
                }));
  }

  /// Returns a binder for the checks of a domain.
  public static RowExpressions ofValue(
      SqlType type, int modifier, Catalog catalog, SessionContext session) {
    Scope scope = new Scope(null);
    // As in PostgreSQL, VALUE has the collation of the base type, not that of the domain.
    SqlType base =
        new Collations(catalog).orDefault(type.domain() == null ? type.collated(null) : type);
    scope.add("", null, List.of(new OutputColumn("value", base, modifier)));
    return new RowExpressions(
        new BindContext(catalog, session, List.of(), true), scope, Clause.VALUES);
  }

  /// Binds a value for a column and applies an assignment cast.
  public BoundExpression assigned(
      Expression expression, String column, SqlType type, int modifier) {
    return assigned(
        new ExpressionBinder(context, scope, clause, queries).bind(expression),
        column,
        type,
        modifier,
        context.coercion);
  }

  /// Coerces a value to a modifier of its type, as an assignment does.
  public static BoundExpression fitted(BoundExpression value, SqlType type, int modifier) {
    return new CastTarget(type, modifier, false, value.at()).sized(value);
  }

  /// Applies an assignment cast, which must exist.
  public static BoundExpression converted(
      BoundExpression value, SqlType type, SessionContext session) {
    Coercion coercion =
        new Coercion(Catalog.BUILT_IN, session, new ParameterTypes(List.of(), true));
    return coercion.assignable(value, type.declaredAs(null), "a field");
  }

  /// Applies the assignment cast for storing a value in a column.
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
          .from(SqlError.Origin.ASSIGNMENT)
          .withHint("You will need to rewrite or cast the expression.");
    }
    return converted;
  }
}
