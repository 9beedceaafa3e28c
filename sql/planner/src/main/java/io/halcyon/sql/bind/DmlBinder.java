package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundDml.Returning;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Binds `INSERT`, `UPDATE`, `DELETE` and `MERGE`. One binder binds one statement; not thread-safe.
public final class DmlBinder {
  private final BindContext context;
  private final QueryBinder queries;
  private final Function<RelationDescriptor, Target> targets;

  /// A bound DML statement.
  ///
  /// @param cteChanges the DML statements in its `WITH` clause, in textual order
  /// @param parameters the types of its parameters
  public record Bound(BoundDml dml, List<BoundQuery.DmlCte> cteChanges, List<SqlType> parameters) {}

  DmlBinder(
      BindContext context, QueryBinder queries, Function<RelationDescriptor, Target> targets) {
    this.context = context;
    this.queries = queries;
    this.targets = targets;
  }

  /// Binds a statement and infers the types of undeclared parameters.
  ///
  /// @param targets describes a table as a DML target
  /// @param declared the types of the first parameters; `unknown` where they must be inferred
  /// @throws SqlError if the statement is semantically invalid
  public static Bound prepare(
      DataStatement statement,
      Catalog catalog,
      Function<RelationDescriptor, Target> targets,
      SessionContext session,
      List<SqlType> declared) {
    return SystemColumns.asNeeded(system -> {
      BindContext context = new BindContext(catalog, session, declared, false, targets);
      context.systemColumns = system;
      BoundDml dml = new DmlBinder(context, new QueryBinder(context), targets).bind(statement);
      return new Bound(dml, List.copyOf(context.changed), context.parameters.decided());
    });
  }

  BoundDml bind(DataStatement statement) {
    return switch (statement) {
      case DataStatement.Insert insert ->
          queries.with(insert.with(), null, () -> new InsertBinder(this, queries).bind(insert));
      case DataStatement.Update update -> queries.with(update.with(), null, () -> update(update));
      case DataStatement.Delete delete -> queries.with(delete.with(), null, () -> delete(delete));
      case DataStatement.Merge merge -> {
        MergeBinder.requireNoRecursion(merge.with());
        yield queries.with(
            merge.with(), null, () -> new MergeBinder(context, this, queries).bind(merge));
      }
      case DataStatement.Copy copy -> throw SqlError.unsupported("COPY", copy.at());
      case DataStatement.Truncate _ ->
          throw new IllegalArgumentException("TRUNCATE changes no single rows");
      case DataStatement.Lock _ -> throw new IllegalArgumentException("LOCK changes no rows");
    };
  }

  /// The target of a statement: the relation that it names, and the underlying table.
  record ResolvedTarget(TargetRelation named, Target target) {}

  /// Resolves the target of a statement.
  ///
  /// @param command null for `MERGE`
  ResolvedTarget resolveTarget(QualifiedName name, @Nullable Command command) {
    TargetRelation found = resolveRelation(name, command);
    RelationDescriptor table = found.table();
    Target target = table.definition() == null ? targets.apply(table) : Target.ofTriggers(table);
    ResolvedTarget resolvedTarget = new ResolvedTarget(found, target.through(found.targetViews()));
    if (target.isView() && command != Command.DELETE && resolvedTarget.target().checksViews()) {
      throw SqlError.unsupported("a CHECK OPTION above a view with triggers", name.at());
    }
    return resolvedTarget;
  }

  private TargetRelation resolveRelation(QualifiedName name, @Nullable Command command) {
    if (context.transitionTable(name.parts()) != null) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "relation \"%s\" cannot be the target of a modifying statement".formatted(name.last()));
    }
    RelationDescriptor found = context.catalog.changed(0, name.parts());
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "relation \"" + String.join(".", name.parts()) + "\" does not exist",
          name.at());
    }
    context.references.relation(found, name.at());
    return switch (found.kind()) {
      case TABLE -> TargetRelation.of(found, context.catalog);
      case VIEW -> view(found, command);
      case MATERIALIZED, UNPOPULATED ->
          throw new SqlError(
              SqlState.WRONG_OBJECT_TYPE,
              "cannot change materialized view \"%s\"".formatted(found.name()));
      case SEQUENCE ->
          throw new SqlError(
              SqlState.WRONG_OBJECT_TYPE, "cannot change sequence \"%s\"".formatted(found.name()));
      case VIRTUAL ->
          throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "permission denied: \"" + found.name() + "\" is a system catalog",
              name.at());
    };
  }

  private TargetRelation view(RelationDescriptor view, @Nullable Command command) {
    UpdatableViews views = new UpdatableViews(context, queries, command);
    return switch (command) {
      case INSERT -> views.require(view, "insert into", true);
      case UPDATE -> views.require(view, "update", true);
      case DELETE -> views.require(view, "delete from", false);
      case null, default ->
          throw new SqlError(
                  SqlState.FEATURE_NOT_SUPPORTED,
                  "cannot execute MERGE on relation \"%s\"".formatted(view.name()))
              .withDetail("This operation is not supported for views.");
    };
  }

  private BoundDml update(DataStatement.Update update) {
    Source source = new Source(update.table(), update.from(), update.where(), Command.UPDATE);
    SortedMap<Integer, BoundExpression> assignments =
        assignments(update.assignments(), source.resolvedTarget, source.scope, 0);
    Returning returning = returning(update.returning(), source.scope);
    boolean reads = source.isRead(returning, assignments.values());
    return new BoundDml.Update(
        source.policies.updating(source.target, reads),
        source.rows(reads),
        assignments,
        returning,
        reads);
  }

  private BoundDml delete(DataStatement.Delete delete) {
    Source source = new Source(delete.table(), delete.using(), delete.where(), Command.DELETE);
    Returning returning = returning(delete.returning(), source.scope);
    boolean reads = source.isRead(returning, List.of());
    return new BoundDml.Delete(source.target, source.rows(reads), returning, reads);
  }

  /// The source rows of an `UPDATE` or `DELETE`. Which policies apply to them is known only after
  /// the rest of the statement has been bound.
  private final class Source {
    final Scope scope = new Scope(null);
    final ResolvedTarget resolvedTarget;
    final Target target;
    final PolicyBinder policies;
    private final Command command;
    private final TableRef.Relation written;
    private final @Nullable BoundQuery joined;
    private final @Nullable BoundExpression condition;

    Source(
        TableRef.Relation table, List<TableRef> from, @Nullable Expression where, Command command) {
      this.command = command;
      written = table;
      resolvedTarget = resolveTarget(table.name(), command);
      target = resolvedTarget.target();
      policies = policies(resolvedTarget);
      addTarget(scope, resolvedTarget, table.name(), FromBinder.aliasName(table.alias()));
      joined =
          from.isEmpty()
              ? null
              : new FromBinder(context, queries, scope, null).bind(targetRows(true), from);
      condition = where == null ? null : expressions(scope, Clause.WHERE).condition(where, "WHERE");
    }

    private BoundQuery targetRows(boolean reads) {
      RelationDescriptor table = target.stored();
      Query definition = table.definition();
      if (definition != null) {
        return resolvedTarget
            .named()
            .applyViewFilters(queries.view(table.id(), definition, table.outputs()));
      }
      BoundQuery.Scan all =
          new BoundQuery.Scan(
              table, table.outputs(), command == Command.DELETE ? RowLock.REMOVAL : RowLock.CHANGE);
      return resolvedTarget
          .named()
          .applyViewFilters(
              FromBinder.only(
                  written, resolvedTarget.named().named(), policies.rows(all, command, reads)));
    }

    boolean isRead(Returning returning, Collection<BoundExpression> assigned) {
      int width = target.stored().columns().size();
      return joined != null
          || (condition != null && PolicyBinder.lookAt(List.of(condition), width))
          || PolicyBinder.lookAt(assigned, width)
          || PolicyBinder.lookAt(returning.expressions(), width);
    }

    BoundQuery rows(boolean reads) {
      BoundQuery all = joined == null ? targetRows(reads) : joined;
      return condition == null
          ? all
          : new BoundQuery.Filter(all, ConditionOrder.cheapFirst(condition));
    }
  }

  /// Reports the columns for which an `INSERT` without a column list has values.
  void onImpliedColumns(Object insert, InsertedColumns columns, int values) {
    ExplicitForms forms = context.explicitForms();
    if (forms != null) {
      forms.onColumnList(insert, columns.named().named(), columns.places().subList(0, values));
    }
  }

  /// Makes the columns of a statement's target visible in a scope.
  void addTarget(Scope scope, ResolvedTarget table, QualifiedName name, @Nullable String alias) {
    table.named().addTo(scope, alias, table.target().stored());
    context.describe(scope, items -> items.relation(table.named().named(), name.at(), alias));
  }

  /// Makes a row of the target visible in an `ON CONFLICT` clause.
  ///
  /// @param name null for the row of the conflict target, whose columns take no qualifier
  void addConflictRow(Scope scope, ResolvedTarget table, @Nullable String name) {
    table.named().addTo(scope, name, table.target().relation());
    context.describe(scope, items -> items.row(name == null ? "" : name, table.named().named()));
  }

  /// Returns the name of the constraint of an `ON CONFLICT` clause, or null if it has none.
  @Nullable String constraint(DataStatement.OnConflict conflict, ResolvedTarget table) {
    if (conflict.constraint() == null) {
      return null;
    }
    String constraint = context.ids.name(conflict.constraint(), conflict.at());
    context.references.constraint(table.target().relation(), constraint, conflict.at());
    return constraint;
  }

  /// Returns assigned columns with their names, which stored SQL has by id.
  List<DataStatement.Target> named(List<DataStatement.Target> columns) {
    return context.ids.targets(columns);
  }

  PolicyBinder policies(ResolvedTarget resolvedTarget) {
    return new PolicyBinder(
        context, resolvedTarget.target().relation(), resolvedTarget.named().innermostViewId());
  }

  ExpressionBinder expressions(Scope scope, Clause clause) {
    return new ExpressionBinder(context, scope, clause, queries);
  }

  /// Binds `SET`.
  ///
  /// @param first where the target's columns begin in the scope
  SortedMap<Integer, BoundExpression> assignments(
      List<DataStatement.Assignment> assignments,
      ResolvedTarget resolvedTarget,
      Scope scope,
      int first) {
    return new SetClause(this, resolvedTarget, scope, first)
        .bind(
            Lists.map(
                assignments,
                each ->
                    new DataStatement.Assignment(
                        each.at(), named(each.targets()), each.row(), each.value())));
  }

  static BoundExpression orNull(
      @Nullable BoundExpression value, Target target, int ordinal, Position at) {
    RelationDescriptor.Column column = target.relation().columns().get(ordinal);
    return value == null ? new BoundExpression.Constant(at, column.type(), -1, null) : value;
  }

  BoundExpression assigned(BoundExpression value, ResolvedTarget resolvedTarget, int ordinal) {
    RelationDescriptor.Column column = resolvedTarget.named().column(ordinal);
    return RowExpressions.assigned(
        value, column.name(), column.type(), column.modifier(), context.coercion);
  }

  BoundExpression text(BoundExpression unknown) {
    return context.coercion.implicit(unknown, Types.TEXT);
  }

  /// Binds `RETURNING`.
  Returning returning(List<Query.Item> items, Scope scope) {
    if (items.isEmpty()) {
      return Returning.NONE;
    }
    SelectList list = SelectList.of(items, expressions(scope, Clause.RETURNING), scope);
    list.resolveUnknowns((_, unknown) -> text(unknown));
    return new Returning(true, list.columns(), list.expressions());
  }

  PartAssignment parts(Scope scope, Clause clause) {
    return new PartAssignment(context, expressions(scope, clause));
  }
}
