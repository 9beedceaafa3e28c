package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the base table of an automatically updatable view (PostgreSQL's manual, `CREATE VIEW`,
/// "Updatable Views"). For one statement; not thread-safe.
public final class UpdatableViews {
  private static final String NOT_ONE_TABLE = "that do not select from a single table or view";
  private static final String NO_COLUMNS = "that have no updatable columns";
  private static final Position NOWHERE = new Position(0);

  private final BindContext context;
  private final QueryBinder queries;
  private final @Nullable Command command;

  /// The result of looking for a relation's base table.
  private sealed interface Finding {}

  private record Found(TargetRelation destination) implements Finding {}

  /// @param view the view that is not updatable
  /// @param kind the reason, as a phrase that follows "Views"
  private record Refusal(RelationDescriptor view, String kind) implements Finding {
    String reason() {
      return "Views %s are not automatically updatable.".formatted(kind);
    }
  }

  /// @param command a view with `INSTEAD OF` triggers for this command counts as a table; null if
  ///   no view does
  UpdatableViews(BindContext context, QueryBinder queries, @Nullable Command command) {
    this.command = command;
    this.context = context;
    this.queries = queries;
  }

  /// Returns the positions of the updatable columns; null if the relation does not even support
  /// `DELETE`.
  public static @Nullable BitSet columns(
      RelationDescriptor relation, Catalog catalog, SessionContext session) {
    return find(relation, catalog, session) instanceof Found(TargetRelation found)
        ? found.updatableColumns()
        : null;
  }

  /// Returns the reason why a view cannot have a `CHECK OPTION`; null if it can. Underlying views
  /// are ignored, because they may be replaced later.
  public static @Nullable String unfitForChecks(
      RelationDescriptor view, Catalog catalog, SessionContext session) {
    return switch (find(view, catalog, session)) {
      case Found(TargetRelation found) ->
          found.updatableColumns().isEmpty() ? new Refusal(view, NO_COLUMNS).reason() : null;
      case Refusal refusal -> refusal.view().id() == view.id() ? refusal.reason() : null;
    };
  }

  private static Finding find(RelationDescriptor relation, Catalog names, SessionContext session) {
    BindContext context = new BindContext(names, session, List.of(), true);
    context.systemColumns = new SystemColumns(true);
    try {
      return new UpdatableViews(context, new QueryBinder(context), null).find(relation);
    } catch (SqlError e) {
      if (!e.sqlState().equals(SqlState.STATEMENT_TOO_COMPLEX)) {
        throw e;
      }
      // One such view must not make the catalog unreadable for all users.
      return new Refusal(relation, "that are too large when expanded");
    }
  }

  /// Resolves a view as the target of a DML statement.
  ///
  /// @param verb the operation, for the error message
  /// @param assigns whether the statement assigns to columns
  /// @throws SqlError 55000 if the view is not updatable
  TargetRelation require(RelationDescriptor view, String verb, boolean assigns) {
    Finding finding = find(view);
    if (finding instanceof Found(TargetRelation found)
        && !(assigns && found.updatableColumns().isEmpty())) {
      return found;
    }
    if (context.expectsTriggers) {
      return TargetRelation.of(view, context.catalog);
    }
    Refusal refusal = finding instanceof Refusal given ? given : new Refusal(view, NO_COLUMNS);
    throw new SqlError(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "cannot %s view \"%s\"".formatted(verb, refusal.view().name()))
        .withDetail(refusal.reason())
        .withHint("Modify the underlying tables, or add an INSTEAD OF trigger.");
  }

  private Finding find(RelationDescriptor relation) {
    Query query = relation.definition();
    if (query == null) {
      return relation.kind() == RelationDescriptor.Kind.TABLE
          ? new Found(TargetRelation.of(relation, context.catalog))
          : new Refusal(relation, NOT_ONE_TABLE);
    }
    if (command != null && context.catalog.isTriggered(relation.id(), command)) {
      return new Found(TargetRelation.of(relation, context.catalog));
    }
    String kind = kindByText(query);
    if (kind != null) {
      return new Refusal(relation, kind);
    }
    Query.Select select =
        query.body() instanceof Query.Table table ? table.asSelect() : (Query.Select) query.body();
    return queries.withinView(relation.id(), () -> simple(relation, query, select));
  }

  private static @Nullable String kindByText(Query query) {
    return switch (query.body()) {
      case Query.Select select when select.distinct().distinct() -> "containing DISTINCT";
      case Query.Select select when select.groupBy() != null -> "containing GROUP BY";
      case Query.Select select when select.having() != null -> "containing HAVING";
      case Query.SetOperation _ -> "containing UNION, INTERSECT, or EXCEPT";
      case Query.Body _ when query.with() != null -> "containing WITH";
      case Query.Body _ when query.limit() != null -> "containing LIMIT or OFFSET";
      case Query.Table _ -> null;
      case Query.Select select
          when select.from().size() == 1
              && select.from().getFirst() instanceof TableRef.Relation from
              && from.sample() != null ->
          "containing TABLESAMPLE";
      case Query.Select select
          when select.from().size() == 1 && select.from().getFirst() instanceof TableRef.Relation ->
          null;
      case Query.Body _ -> NOT_ONE_TABLE;
    };
  }

  private Finding simple(RelationDescriptor view, Query query, Query.Select select) {
    TableRef.Relation from = (TableRef.Relation) select.from().getFirst();
    RelationDescriptor base =
        Objects.requireNonNull(context.catalog.changed(view.id(), from.name().parts()));
    Finding below = find(base);
    List<BoundExpression> computed =
        below instanceof Found(TargetRelation found) ? found.columns() : null;
    Scope scope = scope(from, base, computed);
    scope.reportReads(context.catalog.columnUse(base, view.id(), Command.SELECT));
    SelectBinder.Parts parts =
        new SelectBinder(context, queries, scope, select).parts(query, select);
    parts.columns().forEach(context.expansion::countCopy);
    String kind = kindByMeaning(parts.columns());
    if (kind != null) {
      return new Refusal(view, kind);
    }
    if (!(below instanceof Found(TargetRelation under))) {
      return base.definition() == null ? new Refusal(view, NOT_ONE_TABLE) : below;
    }
    TargetRelation.View own =
        new TargetRelation.View(
            view,
            parts.columns().subList(0, view.columns().size()),
            from.only() && base.partitioned()
                ? new BoundExpression.Constant(NOWHERE, Types.BOOL, -1, false)
                : parts.condition(),
            context.catalog.isBarrier(view.id()),
            context.catalog.checkOption(view.id()));
    return new Found(under.throughView(own));
  }

  private static Scope scope(
      TableRef.Relation from, RelationDescriptor base, @Nullable List<BoundExpression> computed) {
    String alias = FromBinder.aliasName(from.alias());
    String name = alias == null ? from.name().last() : alias;
    String schema = alias == null ? base.schema() : null;
    List<OutputColumn> columns = FromBinder.named(base.outputs(), from.alias(), name);
    Scope scope = new Scope(null);
    if (computed == null) {
      scope.addTable(name, schema, columns, base.id());
      scope.storedValuesOf(base);
    } else {
      // The width does not matter, because no other item follows in this scope.
      scope.addComputed(name, schema, columns, computed, 0);
    }
    return scope;
  }

  private static @Nullable String kindByMeaning(List<BoundExpression> columns) {
    if (Lists.any(columns, BoundTrees::hasAggregates)) {
      return "that return aggregate functions";
    }
    if (Lists.any(columns, each -> BoundTrees.windowCall(each) != null)) {
      return "that return window functions";
    }
    return Lists.any(columns, SetCalls::occurIn) ? "that return set-returning functions" : null;
  }
}
