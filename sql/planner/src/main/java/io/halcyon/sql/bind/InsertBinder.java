package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.DmlBinder.ResolvedTarget;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `INSERT`.
final class InsertBinder {
  private final DmlBinder dmlBinder;
  private final QueryBinder queries;

  InsertBinder(DmlBinder dmlBinder, QueryBinder queries) {
    this.dmlBinder = dmlBinder;
    this.queries = queries;
  }

  BoundDml bind(DataStatement.Insert insert) {
    ResolvedTarget resolvedTarget = dmlBinder.resolveTarget(insert.table(), Command.INSERT);
    Target target = resolvedTarget.target();
    InsertedColumns ordinals =
        InsertedColumns.of(
            PartialColumnInsert.wholeColumns(dmlBinder.named(insert.columns())),
            resolvedTarget.named());
    BoundQuery source = source(insert, resolvedTarget, ordinals);
    if (source.columns().size() > ordinals.size()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "INSERT has more expressions than target columns", insert.at());
    }
    if (source.columns().size() < ordinals.size() && !insert.columns().isEmpty()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "INSERT has more target columns than expressions",
          insert.columns().get(source.columns().size()).at());
    }
    List<@Nullable BoundExpression> values = values(insert, resolvedTarget, ordinals, source);
    resolvedTarget
        .named()
        .reportWrites(Command.INSERT, ordinals.places().subList(0, source.columns().size()));
    if (insert.columns().isEmpty()) {
      dmlBinder.onImpliedColumns(insert, ordinals, source.columns().size());
    }
    if (isPlain(insert.source())
        && !PartialColumnInsert.isUsedBy(insert)
        && source instanceof BoundQuery.Rows one
        && one.rows().size() == 1) {
      List<@Nullable BoundExpression> ordered = new ArrayList<>(values);
      source = inColumnOrder(one, ordered);
      values = Collections.unmodifiableList(ordered);
    }
    BoundDml.Conflict conflict =
        insert.onConflict() == null ? null : conflict(insert, insert.onConflict(), resolvedTarget);
    BoundDml.Returning returning =
        dmlBinder.returning(insert.returning(), scope(insert, resolvedTarget));
    boolean reads =
        (conflict != null && (!conflict.elements().isEmpty() || conflict.constraint() != null))
            || PolicyBinder.lookAt(returning.expressions(), target.stored().columns().size());
    boolean updates = conflict != null && conflict.update() != null;
    Target checked = dmlBinder.policies(resolvedTarget).inserting(target, updates, reads);
    if (updates) {
      checked =
          checked.checking(checked.checks().andUpdating(resolvedTarget.named().conflictChecks()));
    }
    return new BoundDml.Insert(
        checked, PostponedSelectList.of(source), values, conflict, returning, reads);
  }

  /// Moves the volatile expressions of a single `VALUES` row into `values` if evaluation order
  /// matters. The row and the defaults are evaluated together in table column order, so that
  /// `currval` sees the row's own serial value.
  ///
  /// @return the row without the moved expressions
  private static BoundQuery inColumnOrder(
      BoundQuery.Rows row, List<@Nullable BoundExpression> values) {
    if (!VolatileCalls.in(row).and(values).shareState(_ -> true)) {
      return row;
    }
    List<BoundExpression> cells = new ArrayList<>(row.rows().getFirst());
    for (int ordinal = 0; ordinal < values.size(); ordinal++) {
      if (values.get(ordinal) instanceof BoundExpression.Column column) {
        BoundExpression cell = cells.get(column.index());
        if (!DeterminismAnalyzer.isDeterministic(cell)
            && !BoundTrees.has(cell, BoundExpression.Subquery.class)) {
          values.set(ordinal, cell);
          cells.set(column.index(), new BoundExpression.Constant(cell.at(), cell.type(), -1, null));
        }
      }
    }
    return new BoundQuery.Rows(row.columns(), List.of(cells));
  }

  private Scope scope(DataStatement.Insert insert, ResolvedTarget resolvedTarget) {
    Scope scope = new Scope(null);
    dmlBinder.addTarget(scope, resolvedTarget, insert.table(), insert.alias());
    return scope;
  }

  private BoundQuery source(
      DataStatement.Insert insert, ResolvedTarget resolvedTarget, InsertedColumns ordinals) {
    Query query = insert.source();
    if (query == null) {
      return new BoundQuery.SingleRow();
    }
    if (PartialColumnInsert.isUsedBy(insert)) {
      PartAssignment parts = dmlBinder.parts(new Scope(null), Clause.VALUES);
      return new PartialColumnInsert(
              dmlBinder.named(insert.columns()), resolvedTarget.named(), parts)
          .assemble(query, queries);
    }
    return isPlain(query)
        ? rows((Query.Values) query.body(), insert, resolvedTarget, ordinals)
        : queries.typed(
            query,
            null,
            (column, unknown) ->
                column < ordinals.size()
                    ? dmlBinder.assigned(unknown, resolvedTarget, ordinals.get(column))
                    : dmlBinder.text(unknown));
  }

  /// Binds a `VALUES` list. Each cell is coerced to its column's type separately, and may be
  /// `DEFAULT`.
  private BoundQuery rows(
      Query.Values values,
      DataStatement.Insert insert,
      ResolvedTarget resolvedTarget,
      InsertedColumns ordinals) {
    ExpressionBinder expressions =
        dmlBinder.expressions(
            new Scope(null), values.rows().size() == 1 ? Clause.SINGLE_ROW : Clause.VALUES);
    List<List<Expression>> written = expressions.spread(values);
    int width = written.getFirst().size();
    if (width > ordinals.size()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "INSERT has more expressions than target columns",
          written.getFirst().get(ordinals.size()).at());
    }
    List<OutputColumn> columns = new ArrayList<>();
    for (int i = 0; i < width; i++) {
      RelationDescriptor.Column column = resolvedTarget.named().column(ordinals.get(i));
      columns.add(new OutputColumn(column.name(), column.type(), column.modifier()));
    }
    List<List<BoundExpression>> rows = new ArrayList<>();
    for (List<Expression> row : written) {
      if (row.size() != width) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "VALUES lists must all be the same length", row.getFirst().at());
      }
      List<BoundExpression> cells = new ArrayList<>(width);
      for (int i = 0; i < width; i++) {
        int ordinal = ordinals.get(i);
        BoundExpression cell =
            cell(row.get(i), expressions, insert.overriding(), resolvedTarget, ordinal);
        boolean overridden =
            insert.overriding() == DataStatement.Overriding.USER
                && resolvedTarget.target().kinds().get(ordinal).isIdentity();
        // The column takes its default in any case. PostgreSQL evaluates the unused expressions
        // only in a list of several rows.
        boolean unused =
            overridden && (written.size() == 1 || row.get(i) instanceof Expression.Default);
        cells.add(
            unused && !SetCalls.occurIn(cell)
                ? new BoundExpression.Constant(cell.at(), cell.type(), -1, null)
                : cell);
      }
      rows.add(cells);
    }
    return Lists.any(rows.getFirst(), SetCalls::occurIn)
        ? new SetCalls(new BoundQuery.SingleRow()).project(List.copyOf(columns), rows.getFirst())
        : new BoundQuery.Rows(List.copyOf(columns), rows);
  }

  private BoundExpression cell(
      Expression cell,
      ExpressionBinder expressions,
      DataStatement.Overriding overriding,
      ResolvedTarget resolvedTarget,
      int ordinal) {
    Target target = resolvedTarget.target();
    if (cell instanceof Expression.Default) {
      boolean generated = target.kinds().get(ordinal) == Target.Kind.GENERATED;
      return DmlBinder.orNull(
          generated ? null : target.defaults().get(ordinal), target, ordinal, cell.at());
    }
    requireAllowed(overriding, target, ordinal, cell.at());
    return dmlBinder.assigned(
        expressions.bindFor(cell, resolvedTarget.named().column(ordinal).type()),
        resolvedTarget,
        ordinal);
  }

  /// Rejects an explicit value for a system-generated column.
  private static void requireAllowed(
      DataStatement.Overriding overriding, Target target, int ordinal, Position at) {
    Target.Kind kind = target.kinds().get(ordinal);
    boolean identity = kind == Target.Kind.IDENTITY_ALWAYS;
    if (kind.takesValues() || (identity && overriding != DataStatement.Overriding.NONE)) {
      return;
    }
    String name = target.relation().columns().get(ordinal).name();
    SqlError error =
        new SqlError(
                SqlState.GENERATED_ALWAYS,
                "cannot insert a non-DEFAULT value into column \"%s\"".formatted(name),
                at)
            .withDetail(kind.detail(name));
    throw identity ? error.withHint("Use OVERRIDING SYSTEM VALUE to override.") : error;
  }

  /// Binds the values of an `INSERT` within a `MERGE`.
  ///
  /// @param scope the columns that the values may reference
  /// @return the value for each column of the table; null for a system-generated value
  List<@Nullable BoundExpression> values(
      DataStatement.MergeInsert insert, ResolvedTarget resolvedTarget, Scope scope) {
    Target target = resolvedTarget.target();
    InsertedColumns named =
        InsertedColumns.of(dmlBinder.named(insert.columns()), resolvedTarget.named());
    List<Integer> ordinals = named.first(named.size());
    List<Expression> given = insert.values();
    if (given.size() > ordinals.size()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "INSERT has more expressions than target columns",
          given.get(ordinals.size()).at());
    }
    if (given.size() < ordinals.size() && !insert.columns().isEmpty()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "INSERT has more target columns than expressions",
          insert.columns().get(given.size()).at());
    }
    resolvedTarget.named().reportWrites(Command.INSERT, named.places().subList(0, given.size()));
    if (insert.columns().isEmpty()) {
      dmlBinder.onImpliedColumns(insert, named, given.size());
    }
    ExpressionBinder expressions = dmlBinder.expressions(scope, Clause.VALUES);
    boolean user = insert.overriding() == DataStatement.Overriding.USER;
    List<@Nullable BoundExpression> values = new ArrayList<>();
    for (int ordinal = 0; ordinal < target.relation().columns().size(); ordinal++) {
      int at = ordinals.indexOf(ordinal);
      Target.Kind kind = target.kinds().get(ordinal);
      BoundExpression value =
          at >= 0 && at < given.size()
              ? cell(given.get(at), expressions, insert.overriding(), resolvedTarget, ordinal)
              : target.defaults().get(ordinal);
      if (user && kind.isIdentity()) {
        value = target.defaults().get(ordinal);
      }
      values.add(kind == Target.Kind.GENERATED ? null : value);
    }
    return Collections.unmodifiableList(values);
  }

  private List<@Nullable BoundExpression> values(
      DataStatement.Insert insert,
      ResolvedTarget resolvedTarget,
      InsertedColumns named,
      BoundQuery source) {
    Target target = resolvedTarget.target();
    List<Integer> ordinals = named.first(source.columns().size());
    int width = target.relation().columns().size();
    List<@Nullable BoundExpression> values = new ArrayList<>(width);
    boolean user = insert.overriding() == DataStatement.Overriding.USER;
    boolean bound = isPlain(insert.source()) && !PartialColumnInsert.isUsedBy(insert);
    for (int ordinal = 0; ordinal < width; ordinal++) {
      int at = ordinals.indexOf(ordinal);
      boolean given = at >= 0;
      if (user && target.kinds().get(ordinal).isIdentity()) {
        given = false;
      }
      if (target.kinds().get(ordinal) == Target.Kind.GENERATED) {
        if (given && !bound) {
          requireAllowed(insert.overriding(), target, ordinal, insert.at());
        }
        values.add(null);
      } else if (given) {
        OutputColumn column = source.columns().get(at);
        BoundExpression value =
            new BoundExpression.Column(
                insert.at(), column.type(), column.modifier(), 0, at, "", column.name());
        if (!bound) {
          requireAllowed(insert.overriding(), target, ordinal, insert.at());
          value = dmlBinder.assigned(value, resolvedTarget, ordinal);
        }
        values.add(value);
      } else {
        values.add(target.defaults().get(ordinal));
      }
    }
    return Collections.unmodifiableList(values);
  }

  private BoundDml.Conflict conflict(
      DataStatement.Insert insert,
      DataStatement.OnConflict conflict,
      ResolvedTarget resolvedTarget) {
    if (resolvedTarget.target().isView()
        && (!conflict.elements().isEmpty() || conflict.constraint() != null)) {
      throw new SqlError(
          SqlState.INVALID_COLUMN_REFERENCE,
          "there is no unique or exclusion constraint matching the ON CONFLICT specification");
    }
    Scope own = new Scope(null);

    // Index expressions refer to the table by its real name.
    dmlBinder.addConflictRow(own, resolvedTarget, null);
    if (insert.alias() != null && !own.hasSource(insert.alias())) {
      own.alias(insert.alias());
    }
    ExpressionBinder ofTable = dmlBinder.expressions(own, Clause.WHERE);
    List<BoundExpression> elements = new ArrayList<>();
    for (IndexElement element : conflict.elements()) {
      elements.add(ofTable.bind(element.collated()));
    }
    Expression elementsWhere = conflict.elementsWhere();
    BoundDml.ConflictUpdate update = null;
    if (!conflict.assignments().isEmpty()) {
      if (conflict.elements().isEmpty() && conflict.constraint() == null) {
        throw new SqlError(
                SqlState.SYNTAX_ERROR,
                "ON CONFLICT DO UPDATE requires inference specification or constraint name",
                conflict.at())
            .withHint("For example, ON CONFLICT (column_name).");
      }
      update = update(insert, conflict, resolvedTarget);
    }
    return new BoundDml.Conflict(
        conflict.at(),
        List.copyOf(elements),
        elementsWhere == null ? null : ofTable.condition(elementsWhere, "WHERE"),
        dmlBinder.constraint(conflict, resolvedTarget),
        update);
  }

  private BoundDml.ConflictUpdate update(
      DataStatement.Insert insert,
      DataStatement.OnConflict conflict,
      ResolvedTarget resolvedTarget) {
    Scope scope = scope(insert, resolvedTarget);
    dmlBinder.addConflictRow(scope, resolvedTarget, "excluded");
    Expression where = conflict.where();
    return new BoundDml.ConflictUpdate(
        dmlBinder.assignments(conflict.assignments(), resolvedTarget, scope, 0),
        where == null
            ? null
            : dmlBinder.expressions(scope, Clause.WHERE).condition(where, "WHERE"));
  }

  /// Returns whether the source is a plain `VALUES` list, whose cells are bound directly to their
  /// columns' types.
  static boolean isPlain(@Nullable Query query) {
    return query != null
        && query.body() instanceof Query.Values
        && query.with() == null
        && query.orderBy().isEmpty()
        && query.limit() == null;
  }
}
