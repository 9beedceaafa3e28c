package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Resolves the names in a statement of a `RETURN` or `BEGIN ATOMIC` body, for DDL. What it binds
/// cannot be run: the targets of DML have no defaults, since the body does not depend on them.
public record BodyBinder(Catalog catalog, SessionContext session) {
  /// @param query null if the statement is DML
  /// @param changes the statement's DML, including that in `WITH`
  private record Bound(@Nullable BoundQuery query, List<BoundDml> changes) {}

  /// Binds a statement.
  ///
  /// @param visitor receives every node of its expressions
  /// @throws SqlError if it is invalid; 0A000 if it is not a query or DML
  public void bind(
      Statement statement, List<SqlType> parameters, Consumer<BoundExpression> visitor) {
    ExplicitForms forms = ExplicitForms.of(catalog.references());
    if (forms != null) {
      forms.items().nextStatement();
    }
    Bound bound =
        SystemColumns.asNeeded(system -> {
          BindContext context = context(parameters);
          context.systemColumns = system;
          return bind(statement, context);
        });
    if (bound.query() != null) {
      UserCalls.visit(bound.query(), visitor);
    }
    for (BoundDml change : bound.changes()) {
      UserCalls.visit(change.source(), visitor);
      change.computed().forEach(each -> UserCalls.visit(each, visitor));
    }
  }

  /// Returns the functions that a statement in stored form calls.
  public ResolvedFunctions functions(Statement statement, List<SqlType> parameters) {
    BindContext context = context(parameters);
    return ResolvedFunctions.of(context, () -> bind(statement, context));
  }

  private BindContext context(List<SqlType> parameters) {
    BindContext context = new BindContext(catalog, session, parameters, true, BodyBinder::target);
    context.seesVariables = false;
    context.expectsTriggers = true;
    return context;
  }

  private static Bound bind(Statement statement, BindContext context) {
    QueryBinder queries = new QueryBinder(context);
    List<BoundDml> changes = new ArrayList<>();
    BoundQuery rows = null;
    switch (statement) {
      case Query query when query.intoTable() == null -> rows = queries.query(query.ofNow(), null);
      case DataStatement.Insert _,
          DataStatement.Update _,
          DataStatement.Delete _,
          DataStatement.Merge _ ->
          changes.add(
              new DmlBinder(context, queries, BodyBinder::target).bind((DataStatement) statement));
      default ->
          throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "only SELECT, INSERT, UPDATE, DELETE and MERGE are supported in an unquoted SQL function body");
    }
    context.changed.forEach(each -> changes.add(each.dml()));
    return new Bound(rows, changes);
  }

  private static Target target(RelationDescriptor table) {
    int width = table.columns().size();
    return new Target(
        table,
        table.withStoredValues(),
        Collections.nCopies(width, null),
        Collections.nCopies(width, Target.Kind.PLAIN),
        RowChecks.NONE,
        List.of());
  }
}
